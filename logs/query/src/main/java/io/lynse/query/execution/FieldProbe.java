package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.ChunkTree;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.FieldSummary;
import io.lynse.query.source.RemoteChunks;
import io.lynse.query.source.StreamSummary;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Looks for field names on one shard, and stops as soon as it has seen all of them. It takes chunks
 * from each stream in turn, newest first, because the newest chunks are rarely remote.
 */
final class FieldProbe {

    private static final Comparator<ChunkTree> NEWEST_FIRST =
            Comparator.comparingLong((ChunkTree node) -> node.extent().lastSequence()).reversed();

    /** A hint is not worth more round trips to the object store. */
    private static final int FETCHED_CHUNKS_MAX = 8;

    private FieldProbe() {}

    /**
     * Returns the response: whether every chunk was read, the number of events in the chunks that
     * were read, and their {@link FieldCounts}.
     */
    static byte[] run(ShardRequest.FindFields request, EventView view, QueryBudget budget) {
        ArrayDeque<StreamCursor> streams = streams(request.scope(), view);
        var missing = new HashSet<>(request.names());
        var counts = new FieldCounts(budget);
        long events = 0;
        int read = 0;
        int fetched = 0;
        Predicate<EventChunk> addFields =
                chunk -> {
                    try (ChunkReader reader = chunk.open()) {
                        List<FieldSummary> fields = reader.fieldSummaries();
                        fields.forEach(field -> missing.remove(field.name()));
                        counts.addAll(fields);
                        return true;
                    }
                };
        while (read < request.chunksMax()
                && fetched < FETCHED_CHUNKS_MAX
                && !streams.isEmpty()
                && !missing.isEmpty()) {
            budget.checkDeadline();
            StreamCursor stream = streams.remove();
            EventChunk chunk = stream.next();
            if (chunk == null) continue;
            read++;
            streams.add(stream);
            RemoteChunks remote = chunk.remote();
            // The index still has the fields of deleted events.
            if (remote == null
                    || chunk.segmentKey() == null
                    || !remote.testIndex(chunk, addFields)) {
                boolean _ = addFields.test(chunk);
                if (remote != null) fetched++;
            }
            events += chunk.size();
        }
        ValueOutput out =
                ShardResponse.success()
                        .writeBoolean(streams.stream().allMatch(each -> each.next() == null))
                        .writeLong(events);
        return counts.write(out).take();
    }

    private static ArrayDeque<StreamCursor> streams(ShardRequest.Scope scope, EventView view) {
        var cursors = new ArrayList<StreamCursor>();
        QueryPlan plan = scope.plan();
        for (StreamSummary stream : plan.streams().select(view)) {
            if (scope.minTimeNanos() > scope.maxTimeNanos()) continue;
            var cursor = new StreamCursor();
            if (cursor.nodes.addAll(
                    view.chunkTrees(stream.name(), scope.minTimeNanos(), scope.maxTimeNanos(), 0)))
                cursors.add(cursor);
        }
        cursors.sort(Comparator.comparing(cursor -> cursor.nodes.element(), NEWEST_FIRST));
        return new ArrayDeque<>(cursors);
    }

    /** Lists the chunks of a stream newest first, one segment at a time. */
    private static final class StreamCursor {
        final PriorityQueue<ChunkTree> nodes = new PriorityQueue<>(NEWEST_FIRST);
        private final PriorityQueue<EventChunk> chunks =
                new PriorityQueue<>(Comparator.comparingLong(EventChunk::lastSequence).reversed());

        @Nullable EventChunk next() {
            while (chunks.isEmpty() && !nodes.isEmpty()) {
                switch (nodes.remove()) {
                    case ChunkTree.Branch branch -> nodes.addAll(branch.children().get());
                    case ChunkTree.Block block -> nodes.addAll(block.children().get());
                    case ChunkTree.Leaf leaf -> chunks.addAll(ChunkTree.listAll(List.of(leaf)));
                }
            }
            return chunks.poll();
        }
    }
}
