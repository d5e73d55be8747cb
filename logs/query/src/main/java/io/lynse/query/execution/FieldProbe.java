package io.lynse.query.execution;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueOutput;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.query.source.EventView;
import io.lynse.query.source.FieldSummary;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;

/**
 * Looks for field names on one shard, and stops as soon as it has seen all of them. It takes chunks
 * from each stream in turn, newest first, because the newest chunks are rarely remote.
 */
final class FieldProbe {
    private record Ranked(int rankInStream, EventChunk chunk) {}

    private FieldProbe() {}

    /**
     * Returns the response: whether every chunk was read, the number of events in the chunks that
     * were read, and their {@link FieldCounts}.
     */
    static byte[] run(ShardRequest.FindFields request, EventView view, QueryBudget budget) {
        List<EventChunk> chunks = chunks(request.scope(), view);
        var missing = new HashSet<>(request.names());
        var counts = new FieldCounts(budget);
        long events = 0;
        int read = 0;
        while (read < Math.min(chunks.size(), request.chunksMax()) && !missing.isEmpty()) {
            budget.checkDeadline();
            EventChunk chunk = chunks.get(read++);
            try (ChunkReader reader = chunk.open()) {
                List<FieldSummary> fields = reader.fieldSummaries();
                fields.forEach(field -> missing.remove(field.name()));
                counts.addAll(fields);
            }
            events += chunk.size();
        }
        ValueOutput out =
                ShardResponse.success().writeBoolean(read == chunks.size()).writeLong(events);
        return counts.write(out).take();
    }

    private static List<EventChunk> chunks(ShardRequest.Scope scope, EventView view) {
        var newestFirst =
                new ArrayList<>(
                        EventRange.of(scope, Long.MAX_VALUE)
                                .chunks(view, scope.plan()::readsStream));
        newestFirst.sort(
                Comparator.comparingLong((StreamChunk each) -> each.chunk().lastSequence())
                        .reversed());
        var ranks = new HashMap<String, Integer>();
        var ranked = new ArrayList<Ranked>();
        for (StreamChunk each : newestFirst)
            ranked.add(new Ranked(ranks.merge(each.stream(), 1, Integer::sum), each.chunk()));
        ranked.sort(Comparator.comparingInt(Ranked::rankInStream));
        return ranked.stream().map(Ranked::chunk).toList();
    }
}
