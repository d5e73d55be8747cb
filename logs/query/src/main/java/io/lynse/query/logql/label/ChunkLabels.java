package io.lynse.query.logql.label;

import io.lynse.events.model.PushedLabels;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.LabelColumns;
import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.FieldColumn;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Finds the {@link LabelScheme} of each event of a chunk. The lists of pushed names are parsed once
 * for each pair of dictionary codes. Not thread-safe.
 */
final class ChunkLabels {
    /** Bounds the heap of the cached schemes, since every event can have its own names. */
    private static final int CACHED_NAMES_MAX = 8_192;

    /** The heap of a scheme without pushed names, in units of one name. */
    private static final int SCHEME_NAMES = 8;

    /**
     * The schemes of the events with the same lists of names.
     *
     * @param otlp applies if the event has each label as a resource attribute too; null if no event
     *     of the chunk can
     */
    private record Schemes(
            LabelScheme usual, @Nullable LabelScheme otlp, List<FieldColumn> resourceAttributes) {
        LabelScheme of(int row) {
            if (otlp == null) return usual;
            for (FieldColumn column : resourceAttributes) {
                if (column.code(row) == FieldColumn.ABSENT) return usual;
            }
            return otlp;
        }
    }

    private final String stream;
    private final ChunkReader reader;
    private final LabelColumns columns;
    private final @Nullable FieldColumn labelLists;
    private final @Nullable FieldColumn metadataLists;
    private final Map<Long, Schemes> cache = new HashMap<>();
    private int cachedNames;
    private long lastCodes;
    private @Nullable Schemes last;

    ChunkLabels(String stream, ChunkReader reader) {
        this.stream = stream;
        this.reader = reader;
        columns = new LabelColumns(reader);
        labelLists = storedColumn(PushedLabels.LABELS);
        metadataLists = storedColumn(PushedLabels.METADATA);
    }

    /** Returns the instance for the chunk of a stored event. */
    static ChunkLabels of(Row row) {
        return row.chunkView(ChunkLabels.class, ChunkLabels::new);
    }

    private @Nullable FieldColumn storedColumn(String field) {
        return columns.isStored(field) ? reader.column(field) : null;
    }

    ChunkReader reader() {
        return reader;
    }

    LabelScheme scheme(int row) {
        int labels = labelLists == null ? FieldColumn.ABSENT : labelLists.code(row);
        int metadata = metadataLists == null ? FieldColumn.ABSENT : metadataLists.code(row);
        long codes = (long) labels << Integer.SIZE | metadata;
        Schemes schemes = codes == lastCodes && last != null ? last : cache.get(codes);
        if (schemes == null) {
            schemes = parse(names(labelLists, labels), names(metadataLists, metadata));
            cache.put(codes, schemes);
        }
        lastCodes = codes;
        last = schemes;
        return schemes.of(row);
    }

    private static List<String> names(@Nullable FieldColumn lists, int code) {
        return lists != null && lists.value(code) instanceof String list
                ? PushedLabels.names(list)
                : List.of();
    }

    private Schemes parse(List<String> labels, List<String> metadata) {
        int names = SCHEME_NAMES + labels.size() + metadata.size();
        QueryWork.count((long) QueryWork.ITEM_STEPS * names);
        if (cachedNames + names > CACHED_NAMES_MAX) {
            cache.clear();
            cachedNames = 0;
        }
        cachedNames += names;
        LabelScheme.Kind kind = labels.isEmpty() ? LabelScheme.Kind.OTHER : LabelScheme.Kind.PUSHED;
        List<FieldColumn> attributes = metadata.isEmpty() ? resourceAttributes(labels) : List.of();
        return new Schemes(
                new LabelScheme(kind, labels, metadata, stream, columns),
                attributes.isEmpty()
                        ? null
                        : new LabelScheme(LabelScheme.Kind.OTLP, labels, metadata, stream, columns),
                attributes);
    }

    /**
     * Returns the attribute that Loki's OTLP path copies to each label, or none if one is absent.
     */
    private List<FieldColumn> resourceAttributes(List<String> labels) {
        var attributes = new ArrayList<FieldColumn>();
        for (String label : labels) {
            String field = PushedLabels.resourceField(label);
            FieldColumn column = field == null ? null : storedColumn(field);
            if (column == null) return List.of();
            attributes.add(column);
        }
        return attributes;
    }

    /** Splits rows by a property of their schemes. The returned sets are new, and not empty. */
    @SuppressWarnings("ReferenceEquality") // A run of rows shares one instance.
    <T> Map<T, BitSet> partition(BitSet rows, Function<LabelScheme, T> property) {
        var parts = new HashMap<T, BitSet>();
        if (rows.isEmpty()) return parts;
        if (labelLists == null && metadataLists == null) {
            parts.put(property.apply(scheme(0)), (BitSet) rows.clone());
            return parts;
        }
        for (int from = rows.nextSetBit(0); from >= 0; ) {
            LabelScheme scheme = scheme(from);
            int end = rows.nextClearBit(from);
            int to = from + 1;
            while (to < end && scheme(to) == scheme) to++;
            parts.computeIfAbsent(property.apply(scheme), _ -> new BitSet()).set(from, to);
            from = rows.nextSetBit(to);
        }
        return parts;
    }
}
