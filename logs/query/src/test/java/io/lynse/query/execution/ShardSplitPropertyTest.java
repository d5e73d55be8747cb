package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.aggregate.ChunkAggregator;
import io.lynse.query.api.DeletionOutcome;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryOutcome;
import io.lynse.query.api.QueryShard;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.codec.ValueInput;
import io.lynse.query.command.Commands;
import io.lynse.query.command.Filter;
import io.lynse.query.command.QueryParser;
import io.lynse.query.execution.NaiveAggregates.Rounded;
import io.lynse.query.execution.NaiveTable.Ranked;
import io.lynse.query.execution.NaiveValues.UnspecifiedResult;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.stage.Stage;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * Any split of the events over shards gives the result of a naive evaluator. The evaluator follows
 * the language reference and shares no code with the product. {@code -Dlynse.seed=S} sets the first
 * seed, and {@code -Dlynse.seeds=N} sets the number of consecutive seeds.
 */
class ShardSplitPropertyTest {
    private static final int QUERIES_PER_SEED = 40;
    private static final long MEMORY_BYTES = 256 << 20;

    /** Replaces the page size of each request, so that few events need many pages. */
    private record LocalShard(
            String name, RandomShard events, ShardQueryExecutor executor, int pageBytes)
            implements QueryShard {
        @Override
        public byte[] execute(byte[] request, Deadline deadline) {
            ShardRequest limited = ShardRequest.read(new ValueInput(request));
            if (limited instanceof ShardRequest.Page page) {
                var size = new ShardRequest.PageSize(page.size().rowsMax(), pageBytes);
                limited =
                        new ShardRequest.Page(
                                page.scope(),
                                page.catchUp(),
                                size,
                                page.countMax(),
                                page.after(),
                                page.lastSequence());
            }
            return executor.execute(limited.encode(), events, deadline);
        }
    }

    @Test
    void anySplitGivesTheResultOfTheNaiveEvaluator() {
        long first = Long.getLong("lynse.seed", 1);
        int seeds = Integer.getInteger("lynse.seeds", 10);
        System.out.println("ShardSplitPropertyTest: -Dlynse.seed=" + first);
        int compared = 0;
        var failures = new ArrayList<String>();
        try (var executor =
                new ShardQueryExecutor(new ShardQuerySettings(2, 64, MEMORY_BYTES, 1 << 20))) {
            for (long seed = first; seed < first + seeds; seed++) {
                var random = new Random(seed);
                List<Map<String, Object>> events = RandomEvents.generate(random);
                var clusters =
                        List.of(split(events, executor, random), split(events, executor, random));
                for (int i = 0; i < QUERIES_PER_SEED; i++) {
                    RandomQuery query = RandomQuery.any(random);
                    try {
                        check(query, events, clusters, random);
                        compared++;
                    } catch (UnspecifiedResult _) {
                        // The last assertion limits the share of these queries.
                    } catch (AssertionError | RuntimeException failure) {
                        failures.add("seed %d: %s%n%s".formatted(seed, query.text(), failure));
                    }
                }
            }
        }
        System.out.println("ShardSplitPropertyTest: compared " + compared + " queries");
        failures.sort(Comparator.comparingInt(failure -> failure.indexOf('\n')));
        assertThat(failures)
                .withFailMessage(() ->
                        failures.size()
                                + " queries failed. The shortest:\n"
                                + String.join("\n", failures.stream().limit(10).toList()))
                .isEmpty();
        assertThat(compared).isGreaterThan(seeds * QUERIES_PER_SEED / 3);
    }

    @Test
    void deleteSelectsTheEventsOfTheNaiveEvaluator() {
        int compared = 0;
        try (var executor =
                new ShardQueryExecutor(new ShardQuerySettings(2, 64, MEMORY_BYTES, 1 << 20))) {
            for (long seed = 0; compared < 20 && seed < 200; seed++) {
                var random = new Random(seed);
                List<Map<String, Object>> events = RandomEvents.generate(random);
                DistributedQueries cluster = split(events, executor, random);
                for (int i = 0; i < QUERIES_PER_SEED; i++) {
                    RandomQuery query = RandomQuery.any(random);
                    List<Stage> stages = QueryParser.parse(query.text()).stages();
                    if (stages.isEmpty() || !stages.stream().allMatch(Filter.class::isInstance))
                        continue;
                    try {
                        var expected = new TreeMap<String, Long>();
                        for (Ranked each : query.evaluate(events).rows())
                            expected.merge(
                                    String.valueOf(each.fields().get("index")), 1L, Long::sum);
                        var deletion =
                                new LogQuery(
                                        query.text() + " | delete",
                                        Long.MIN_VALUE,
                                        Long.MAX_VALUE,
                                        false,
                                        Instant.EPOCH,
                                        false,
                                        query.zone);
                        assertThat(cluster.delete(deletion, null, TwoShards.minute()))
                                .as(query.text())
                                .returns(null, DeletionOutcome::failure)
                                .returns(expected, DeletionOutcome::eventsByStream);
                        compared++;
                    } catch (UnspecifiedResult _) {
                        // The last assertion limits the share of these queries.
                    }
                }
            }
        }
        assertThat(compared).isGreaterThanOrEqualTo(20);
    }

    /** The queries share the cached counts of segments, and each run has another time range. */
    @Test
    void repeatedCountsGiveTheResultOfTheNaiveEvaluator() {
        var random = new Random(Long.getLong("lynse.seed", 1));
        List<RandomQuery> counts =
                Stream.generate(() -> RandomQuery.any(random))
                        .filter(ShardSplitPropertyTest::countsByFields)
                        .limit(8)
                        .toList();
        int compared = 0;
        try (var executor =
                new ShardQueryExecutor(new ShardQuerySettings(2, 64, MEMORY_BYTES, 0))) {
            for (int left = Integer.getInteger("lynse.seeds", 3); left > 0; left--) {
                List<Map<String, Object>> events = RandomEvents.generate(random);
                var clusters = List.of(split(events, executor, random));
                for (int i = 0; i < QUERIES_PER_SEED; i++) {
                    try {
                        check(RandomEvents.pick(random, counts), events, clusters, random);
                        compared++;
                    } catch (UnspecifiedResult _) {
                        // The last assertion limits the share of these queries.
                    }
                }
            }
        }
        assertThat(compared).isGreaterThan(QUERIES_PER_SEED);
    }

    private static boolean countsByFields(RandomQuery query) {
        if (!query.text().matches("[^|]*\\| (stats|top|rare) .*")) return false;
        QueryPlan plan = QueryPlanner.plan(query.text());
        try (var budget = new QueryBudget(MemoryBudget.unlimited(), TwoShards.minute())) {
            return plan.shardStep() instanceof ShardStep.Aggregate(var aggregation)
                    && new ChunkAggregator(aggregation, plan.selection(), budget).countedFields()
                            != null;
        }
    }

    @Test
    void everyCommandHasAModel() {
        assertThat(CommandModels.coveredCommands()).containsAll(Commands.all().keySet());
    }

    static List<CommandModels.Model> models() {
        return CommandModels.all();
    }

    /** The seeds are fixed, so the number of comparisons does not depend on chance. */
    @ParameterizedTest
    @MethodSource("models")
    void eachModelAgreesWithAnySplit(CommandModels.Model model) {
        int wanted = Integer.getInteger("lynse.comparisons", 8);
        int compared = 0;
        try (var executor =
                new ShardQueryExecutor(new ShardQuerySettings(2, 64, MEMORY_BYTES, 1 << 20))) {
            for (long seed = 0; compared < wanted && seed < 10L * wanted; seed++) {
                var random = new Random(seed * 1_000_003 + model.command().hashCode());
                List<Map<String, Object>> events = RandomEvents.generate(random);
                var clusters = List.of(split(events, executor, random));
                for (int i = 0; i < 4; i++) {
                    RandomQuery query = RandomQuery.with(model, random);
                    try {
                        check(query, events, clusters, random);
                        if (query.text().contains(model.command())) compared++;
                    } catch (UnspecifiedResult _) {
                        // The last assertion limits the share of these queries.
                    } catch (AssertionError | RuntimeException failure) {
                        throw new AssertionError(query.text(), failure);
                    }
                }
            }
        }
        assertThat(compared).isGreaterThanOrEqualTo(wanted);
    }

    private static DistributedQueries split(
            List<Map<String, Object>> events, ShardQueryExecutor executor, Random random) {
        var arrivals = new ArrayList<>(events);
        if (random.nextBoolean()) Collections.shuffle(arrivals, random);
        else arrivals.sort(Comparator.comparingLong(RandomShard::nanos));
        var parts = new ArrayList<List<Map<String, Object>>>();
        for (int i = random.nextInt(5); i >= 0; i--) parts.add(new ArrayList<>());
        // Long runs on one shard give shards with disjoint time ranges, and empty shards.
        int runLength = RandomEvents.pick(random, List.of(1, 1, 40));
        List<Map<String, Object>> part = parts.getFirst();
        for (var event : arrivals) {
            if (random.nextInt(runLength) == 0) part = RandomEvents.pick(random, parts);
            part.add(event);
        }
        var shards = new ArrayList<QueryShard>();
        int pageBytes = RandomEvents.pick(random, List.of(1, 500, 5_000, 1 << 20));
        for (var shard : parts)
            shards.add(
                    new LocalShard(
                            "sg" + shards.size(),
                            new RandomShard(shard, random),
                            executor,
                            pageBytes));
        return new DistributedQueries(
                () -> shards, MEMORY_BYTES, LookupModels.tables(), new KeywordEmbedder());
    }

    private static void check(
            RandomQuery query,
            List<Map<String, Object>> events,
            List<DistributedQueries> clusters,
            Random random) {
        long a = bound(events, random, Long.MIN_VALUE);
        long b = bound(events, random, Long.MAX_VALUE);
        long from = Math.min(a, b);
        long to = Math.max(a, b);
        int offset = random.nextInt(3) == 0 ? random.nextInt(20) : 0;
        long limit = random.nextInt(3) == 0 ? random.nextInt(1, 30) : Long.MAX_VALUE;
        var inRange =
                events.stream()
                        .filter(event ->
                                RandomShard.nanos(event) >= from && RandomShard.nanos(event) < to);
        List<Ranked> expected = query.evaluate(inRange.toList()).rows();
        String request = "range [%d, %d), offset %d, limit %d".formatted(from, to, offset, limit);
        for (DistributedQueries cluster : clusters) {
            var rows = new ArrayList<Map<String, Object>>();
            QueryOutcome outcome =
                    cluster.runAndWrite(
                            new LogQuery(
                                    query.text(),
                                    from,
                                    to,
                                    false,
                                    Instant.EPOCH,
                                    false,
                                    query.zone),
                            offset,
                            limit,
                            row -> rows.add(new HashMap<>(row)),
                            Deadline.after(Duration.ofMinutes(5)));
            assertThat(outcome.type()).isEqualTo(query.type());
            if (query.columns() != null) assertThat(outcome.columns()).isEqualTo(query.columns());
            assertThat(outcome.approximate()).isFalse();
            assertThat(outcome.total()).as("total; %s", request).isEqualTo(expected.size());
            assertThat(rows.size())
                    .as("rows; %s", request)
                    .isEqualTo(Math.clamp(expected.size() - offset, 0, limit));
            checkRows(rows, expected, offset);
            if (query.text().endsWith("| outputlookup result"))
                checkWrittenTable(cluster, expected);
        }
    }

    private static void checkWrittenTable(DistributedQueries cluster, List<Ranked> expected) {
        var rows = new ArrayList<Map<String, Object>>();
        cluster.run(
                LogQuery.of("| inputlookup result"),
                0,
                Long.MAX_VALUE,
                row -> rows.add(new HashMap<>(row)),
                TwoShards.minute());
        assertThat(rows).hasSameSizeAs(expected);
        checkRows(rows, expected, 0);
    }

    /** Returns an open bound, the time of an event, or the nanosecond after it. */
    private static long bound(List<Map<String, Object>> events, Random random, long open) {
        if (events.isEmpty() || random.nextInt(4) > 0) return open;
        return RandomShard.nanos(RandomEvents.pick(random, events)) + random.nextInt(2);
    }

    /** Each row must equal a different expected row with the rank of its position. */
    private static void checkRows(
            List<Map<String, Object>> rows, List<Ranked> expected, int offset) {
        var matching = new RowMatching(rows, expected, offset, new HashMap<>());
        for (int i = 0; i < rows.size(); i++) {
            rows.get(i).values().removeIf(Objects::isNull);
            if (matching.assign(i, new BitSet())) continue;
            long rank = expected.get(offset + i).rank();
            List<Ranked> allowed = expected.stream().filter(row -> row.rank() == rank).toList();
            throw new AssertionError(
                    "got " + rows.get(i) + "\nbut expected an unused one of " + allowed);
        }
    }

    /**
     * A bipartite matching of actual and expected rows. An expected row with a tolerance or with
     * any type accepts several rows, so the first fit can take the only fit of a later row.
     *
     * @param assigned the index of the actual row for each expected row that is in use
     */
    private record RowMatching(
            List<Map<String, Object>> rows,
            List<Ranked> expected,
            int offset,
            Map<Integer, Integer> assigned) {

        /** Takes an unused expected row, or else moves an earlier row to another one. */
        boolean assign(int row, BitSet visited) {
            for (int i = 0; i < expected.size(); i++) {
                if (assigned.containsKey(i) || !fits(row, i)) continue;
                assigned.put(i, row);
                return true;
            }
            for (int i = 0; i < expected.size(); i++) {
                Integer earlier = assigned.get(i);
                if (earlier == null || visited.get(i) || !fits(row, i)) continue;
                visited.set(i);
                if (!assign(earlier, visited)) continue;
                assigned.put(i, row);
                return true;
            }
            return false;
        }

        private boolean fits(int row, int candidate) {
            return expected.get(candidate).rank() == expected.get(offset + row).rank()
                    && sameRow(expected.get(candidate).fields(), rows.get(row));
        }
    }

    @Test
    void aWideToleranceDoesNotTakeTheOnlyFitOfALaterRow() {
        var expected =
                List.of(
                        new Ranked(0, Map.of("p", new Rounded(200, 1e6))),
                        new Ranked(0, Map.of("p", new Rounded(7, 1e-9))));

        checkRows(rowsWithP(7, 200), expected, 0);
        assertThatThrownBy(() -> checkRows(rowsWithP(200, 200), expected, 0))
                .isInstanceOf(AssertionError.class);
    }

    private static List<Map<String, Object>> rowsWithP(double first, double second) {
        return List.of(new HashMap<>(Map.of("p", first)), new HashMap<>(Map.of("p", second)));
    }

    private static boolean sameRow(Map<String, Object> expected, Map<String, Object> actual) {
        return expected.keySet().equals(actual.keySet())
                && expected.entrySet().stream()
                        .allMatch(field -> same(field.getValue(), actual.get(field.getKey())));
    }

    private static boolean same(Object expected, @Nullable Object actual) {
        if (expected instanceof Rounded(double value, double tolerance))
            return actual instanceof Number number
                    && Math.abs(number.doubleValue() - value) <= tolerance;
        if (expected instanceof List<?> a && actual instanceof List<?> b)
            return a.size() == b.size()
                    && IntStream.range(0, a.size()).allMatch(i -> same(a.get(i), b.get(i)));
        if (expected instanceof Number a && actual instanceof Number b)
            return NaiveValues.exact(a).compareTo(NaiveValues.exact(b)) == 0;
        if (expected instanceof NaiveValues.AnyType(String text))
            return actual != null && text.equals(NaiveValues.text(actual));
        return expected.equals(actual);
    }
}
