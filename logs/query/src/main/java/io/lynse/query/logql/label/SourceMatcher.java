package io.lynse.query.logql.label;

import io.lynse.events.extract.LineParser;
import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;
import io.lynse.query.transform.ChunkFilter;

import java.nio.charset.StandardCharsets;
import java.time.ZoneOffset;
import java.util.BitSet;

/**
 * Lets a selector find pushed events by the source or source type of their request, such as the
 * header {@code X-Source}. These are not labels of such events, because a query that was written
 * for Loki does not expect them. A value that was extracted from the line does not count.
 */
final class SourceMatcher {
    private SourceMatcher() {}

    static boolean isNamedBy(String label) {
        return !Row.resolveAlias(label).equals(label);
    }

    static ChunkFilter filter(String label, String value) {
        String field = Row.resolveAlias(label);
        return ChunkFilter.ofChunks((stream, reader, rows) -> {
            FieldColumn column = reader.column(field);
            if (column == null) rows.clear();
            else column.retain(rows, code -> value.equals(column.value(code)));
            rows.and(
                    new ChunkLabels(stream, reader)
                            .partition(rows, scheme -> isOfRequest(scheme, label))
                            .getOrDefault(true, new BitSet()));
            clearExtracted(reader, label, value, rows);
        });
    }

    private static boolean isOfRequest(LabelScheme scheme, String label) {
        return scheme.isPushed()
                && !scheme.wasSent(label)
                && !scheme.metadataNames().contains(label);
    }

    private static void clearExtracted(
            ChunkReader reader, String label, String value, BitSet rows) {
        if (rows.isEmpty()) return;
        var suspects = (BitSet) rows.clone();
        reader.retainContaining(label, suspects);
        var parser = new LineParser(0, ZoneOffset.UTC);
        var event = new LogEvent();
        for (int row = suspects.nextSetBit(0); row >= 0; row = suspects.nextSetBit(row + 1)) {
            byte[] line = reader.raw(row).getBytes(StandardCharsets.UTF_8);
            QueryWork.nextEvent();
            QueryWork.count(line.length);
            event.reset(line, 0, line.length);
            parser.parse(event);
            LogEvent.Field extracted = event.find(Row.resolveAlias(label));
            if (extracted != null && extracted.value().equals(value)) rows.clear(row);
        }
    }
}
