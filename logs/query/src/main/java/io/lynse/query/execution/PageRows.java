package io.lynse.query.execution;

import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.expression.Row;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.transform.EventSelection;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;

/**
 * Reads and encodes the fields of the rows that a scan selected. Rows are read chunk by chunk, so
 * each chunk is decoded once. Whenever the encoded rows exceed the size of a page, the last rows in
 * page order are dropped.
 */
final class PageRows {
    private final EventSelection selection;
    private final @Nullable List<String> projection;
    private final List<PageCandidates.Candidate> selected;
    private final int bytesMax;
    private final QueryBudget budget;
    private final Map<Integer, ResultPage.EncodedRow> encoded = new HashMap<>();

    /** For each chunk that is not read yet, the indexes of its selected rows. */
    private final List<List<Integer>> unread = new ArrayList<>();

    private long bytes;
    private long reservedBytes;
    private int rowCount;

    PageRows(
            EventSelection selection,
            @Nullable List<String> projection,
            List<PageCandidates.Candidate> selected,
            int bytesMax,
            QueryBudget budget) {
        this.selection = selection;
        // A search on the coordinator asks for the line, but also reads the other fields.
        this.projection =
                projection == null || projection.contains(LogEvent.RAW) ? null : projection;
        this.selected = selected;
        this.bytesMax = bytesMax;
        this.budget = budget;
        rowCount = selected.size();
        var indexesByChunk = new IdentityHashMap<StreamChunk, List<Integer>>();
        for (int i = 0; i < selected.size(); i++) {
            List<Integer> indexes =
                    indexesByChunk.computeIfAbsent(
                            selected.get(i).source(), _ -> new ArrayList<>());
            if (indexes.isEmpty()) unread.add(indexes);
            indexes.add(i);
        }
    }

    int selectedCount() {
        return selected.size();
    }

    /**
     * Returns the first selected rows that fit into the page, and at least one if any is selected.
     */
    List<ResultPage.EncodedRow> read(ScanThreads threads) {
        if (selected.isEmpty()) return List.of();
        var tasks = new ArrayList<ScanTask<PageRows>>();
        for (List<Integer> indexes : unread) {
            EventChunk chunk = selected.get(indexes.getFirst()).source().chunk();
            tasks.add(new ScanTask<>(List.of(chunk), _ -> readChunk(indexes)));
        }
        new ChunkReadAhead(Integer.MAX_VALUE, () -> false, null, _ -> true)
                .run(tasks, new ScanWorkers<>(threads, budget, () -> this));
        return IntStream.range(0, rowCount)
                .mapToObj(index -> Objects.requireNonNull(encoded.get(index)))
                .toList();
    }

    private void readChunk(List<Integer> indexes) {
        if (!fits(indexes.getFirst())) return;
        StreamChunk source = selected.get(indexes.getFirst()).source();
        try (ChunkReader reader = source.chunk().open()) {
            readRows(source, reader, indexes);
        }
    }

    private void readRows(StreamChunk source, ChunkReader reader, List<Integer> indexes) {
        var row = new Row();
        var buffer = ValueOutput.forRows();
        for (int index : indexes) {
            if (!fits(index)) return;
            budget.checkDeadline(index);
            PageCandidates.Candidate candidate = selected.get(index);
            selection.transform(row.reset(source.stream(), reader, candidate.row()));
            if (projection != null) row.retain(projection);
            add(
                    index,
                    ResultPage.encodeRow(
                            candidate.position(), row.toMap(), selection.sharedField(), buffer));
        }
    }

    private synchronized boolean fits(int index) {
        return index < rowCount;
    }

    private synchronized void add(int index, ResultPage.EncodedRow row) {
        if (index >= rowCount) return;
        encoded.put(index, row);
        bytes += row.size();
        while (bytes > bytesMax && rowCount > 1) {
            ResultPage.EncodedRow dropped = encoded.remove(--rowCount);
            if (dropped != null) bytes -= dropped.size();
        }
        if (bytes <= reservedBytes) return;
        // The response is a second copy of the rows.
        budget.reserve(2 * (bytes - reservedBytes));
        reservedBytes = bytes;
    }
}
