package io.lynse.qdrant.query;

import io.lynse.backend.Backend;
import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.qdrant.filter.FilterTranslator;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Computations;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Runs a query repeatedly until it has found the best groups and the best hits of each. */
final class GroupRunner {
    /** The factors by which successive attempts widen a query whose scores depend on its filter. */
    private static final List<Integer> WIDENINGS = List.of(1, 4, 16);

    /** The hits of one run. It is the last one if the query has no further hits. */
    private record Round(List<Grouping.Member> members, boolean isLast) {}

    private final Backend backend;
    private final Limits limits;
    private final Schema schema;
    private final Call call;
    private final Grouping grouping;
    private long roundBytes;

    GroupRunner(Backend backend, Limits limits, Schema schema, Call call, Grouping grouping) {
        this.backend = backend;
        this.limits = limits;
        this.schema = schema;
        this.call = call;
        this.grouping = grouping;
    }

    /** Returns the hits by key, with the best group first. */
    Map<Object, List<Hit>> run(Stage query) {
        // The first round skips hits without a key, and the filters of later rounds imply a value.
        if (query.prefetches().isEmpty() && !(query.scoring() instanceof Scoring.Diverse))
            return byNarrowing(query);
        Stage stage = query.and(FilterTranslator.translate(grouping.hasValue(), schema));
        call.memory().countHeap(Conditions.heapBytes(stage.where()));
        return byWidening(stage);
    }

    /** Gives the groups of the whole ranking: first finds their keys, and then fills them. */
    private Map<Object, List<Hit>> byNarrowing(Stage stage) {
        int hits = capped(2L * grouping.limit() * grouping.size());
        var groups = new LinkedHashMap<Object, List<Hit>>();
        if (firstRound(stage, hits, groups)) return groups;
        findKeys(stage, hits, groups);
        fill(stage, hits, groups);
        return groups;
    }

    /** Adds the groups of the first round, and returns whether it was the last round. */
    private boolean firstRound(Stage stage, int hits, Map<Object, List<Hit>> groups) {
        Round first = round(stage, hits);
        groups.putAll(collect(first.members(), _ -> true));
        return first.isLast();
    }

    private Map<Object, List<Hit>> collect(
            List<Grouping.Member> ranking, Predicate<Object> wanted) {
        return Computations.run(call, () -> grouping.collect(ranking, wanted));
    }

    private void findKeys(Stage stage, int firstHits, Map<Object, List<Hit>> groups) {
        int hits = firstHits;
        while (groups.size() < grouping.limit()) {
            int before = groups.size();
            Round round = round(withOtherKey(stage, groups.keySet()), hits);
            for (Object key :
                    collect(round.members(), other -> !groups.containsKey(other)).keySet()) {
                if (groups.size() < grouping.limit()) groups.put(key, List.of());
            }
            if (round.isLast()) return;
            if (groups.size() == before) hits = doubled(hits);
        }
    }

    private void fill(Stage stage, int firstHits, Map<Object, List<Hit>> groups) {
        int hits = firstHits;
        Predicate<Object> isFull =
                key -> groups.getOrDefault(key, List.of()).size() == grouping.size();
        Set<Object> open =
                groups.keySet().stream()
                        .filter(isFull.negate())
                        .collect(Collectors.toCollection(HashSet::new));
        while (!open.isEmpty()) {
            Round round = round(stage.and(FilterTranslator.anyIn(grouping.field(), open)), hits);
            groups.putAll(collect(round.members(), open::contains));
            if (round.isLast()) return;
            if (!open.removeIf(isFull)) hits = doubled(hits);
        }
    }

    /**
     * Gives the groups of one run. A further filter would change fused and diversified scores, so
     * the scores of several runs could not be compared.
     */
    private Map<Object, List<Hit>> byWidening(Stage stage) {
        Map<Object, List<Hit>> groups = Map.of();
        int previous = -1;
        for (int widening : WIDENINGS) {
            int factor = QueryLimits.saturate((long) widening * grouping.size());
            int hits =
                    stage.scoring() instanceof Scoring.Diverse
                            ? capped((long) factor * grouping.limit())
                            : capped(Integer.MAX_VALUE);
            List<Grouping.Member> members =
                    round(
                                    stage.withPrefetchLimits(limit ->
                                            Math.max(limit, capped((long) limit * factor))),
                                    hits)
                            .members();
            groups = collect(members, _ -> true);
            if (grouping.isComplete(groups) || members.size() == previous) break;
            previous = members.size();
        }
        return groups;
    }

    /** Runs the query once, and releases the memory of the previous round. */
    private Round round(Stage stage, int limit) {
        call.memory().uncountHeap(roundBytes);
        roundBytes = 0;
        Round round = read(stage, limit);
        long bytes = round.members().stream().mapToLong(Grouping.Member::heapBytes).sum();
        call.memory().countHeap(bytes);
        roundBytes = bytes;
        return round;
    }

    private Round read(Stage stage, int limit) {
        try (RequestMemory memory = call.memory().sibling()) {
            // A round adds its keys to a copy of the filter.
            memory.countHeap(Conditions.heapBytes(stage.where()));
            Call step = call.with(memory);
            List<Hit> hits =
                    new StageRunner(backend, limits, schema, step)
                            .run(stage.withLimit(limit), true);
            List<Grouping.Member> members = new ArrayList<>(hits.size());
            new PointReader(backend, schema, step)
                    .withFields(
                            hits,
                            (hit, fields) -> {
                                var member =
                                        new Grouping.Member(
                                                hit.withoutFields(), grouping.keysOf(fields));
                                memory.countHeap(member.heapBytes());
                                members.add(member);
                            });
            return new Round(members, hits.size() < limit);
        }
    }

    /** Restricts a stage to the points that have a value other than these keys. */
    private Stage withOtherKey(Stage stage, Set<Object> keys) {
        return stage.and(FilterTranslator.anyNotIn(grouping.field(), keys));
    }

    /** Returns the size of the next round after a round whose hits were of no use. */
    private int doubled(int hits) {
        int next = capped(2L * hits);
        if (next == hits) {
            throw QdrantErrors.badRequest(
                    "group_by: the best "
                            + hits
                            + " remaining points do not complete a group. Lower group_size, or add"
                            + " a filter for the points that have only strings and integers at '"
                            + grouping.field()
                            + "'");
        }
        return next;
    }

    private int capped(long hits) {
        return Math.min(
                QueryLimits.saturate(hits),
                limits.topKMax() > 0 ? limits.topKMax() : Integer.MAX_VALUE);
    }
}
