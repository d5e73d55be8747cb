package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.FieldSummary;
import io.lynse.query.source.StreamFilter;
import io.lynse.query.transform.EventSelection;

import java.util.List;
import java.util.Set;

/** Counts the stored fields of all events of a shard. */
final class FieldScan extends IncrementalScan<FieldCounts> {
    private final FieldCounts result;
    private final QueryBudget budget;

    FieldScan(FieldCounts result, PartialResultCache cache, QueryBudget budget) {
        super(cache, new ReusableQuery.FieldList(), EventRange.ALL, budget);
        this.result = result;
        this.budget = budget;
    }

    byte[] run(EventView view, ScanThreads threads) {
        scan(view, StreamFilter.ALL, new EventSelection(List.of()), threads);
        return result.write(ShardResponse.success()).take();
    }

    @Override
    public Set<String> columns() {
        return Set.of();
    }

    @Override
    public List<ScanTask<Object>> plan(
            Object worker, String stream, ChunkTree.Leaf leaf, List<EventChunk> chunks) {
        Part part = partOf(leaf);
        return chunks.stream()
                .map(chunk -> new ScanTask<>(List.of(chunk), _ -> read(chunk, part)))
                .toList();
    }

    private void read(EventChunk chunk, Part part) {
        try (ChunkReader reader = chunk.open()) {
            List<FieldSummary> fields = reader.fieldSummaries();
            // Only the result can evict rare names.
            if (fields.size() > SMALL_TABLE_GROUPS) part.markTooLarge();
            part.update(counts -> counts.addAll(fields));
        }
    }

    @Override
    FieldCounts newTable(boolean isReusable) {
        return isReusable ? new FieldCounts(budget) : result;
    }

    @Override
    boolean exceeds(FieldCounts counts, long groups, long heapBytes) {
        return counts.heapBytes() > heapBytes;
    }

    @Override
    byte[] drain(FieldCounts counts) {
        byte[] encoded = counts.write(new ValueOutput()).take();
        budget.release(counts.heapBytes());
        return encoded;
    }

    @Override
    void merge(FieldCounts counts, ValueInput encoded, EventRange range) {
        counts.merge(encoded);
    }
}
