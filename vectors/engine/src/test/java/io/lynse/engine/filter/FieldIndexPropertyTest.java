package io.lynse.engine.filter;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.ScratchRows;
import io.lynse.engine.filter.evaluation.DeadlineChecker;
import io.lynse.engine.filter.plan.IndexPlan;
import io.lynse.engine.filter.plan.IndexPlanner;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Filters select the same rows with field indexes as with the evaluator alone. Reproduce a failure
 * with {@code -Dlynse.seed=N}. {@code -Dlynse.engine.seeds=N} sets the number of seeds.
 */
class FieldIndexPropertyTest {

    private static final Deadline DEADLINE = Deadline.after(Duration.ofHours(1));

    // Includes values that share an index term: large integers, and strings with a long prefix.
    private static final List<Object> SCALARS =
            List.of(
                    true,
                    false,
                    0L,
                    -0.0,
                    1L,
                    1.0,
                    2.5,
                    -3L,
                    5L,
                    1e300,
                    (1L << 53) - 1,
                    1L << 53,
                    (1L << 53) + 1,
                    0x1p53,
                    -(1L << 53),
                    -(1L << 53) - 1,
                    Long.MAX_VALUE,
                    Long.MIN_VALUE,
                    new BigInteger("18446744073709551615"),
                    0x1p64,
                    "",
                    "a",
                    "ab",
                    "b",
                    "5",
                    "1.0",
                    "9007199254740993",
                    "é",
                    "！",
                    "😀",
                    "?",
                    "a\0",
                    "a b",
                    "a%",
                    "x".repeat(256) + "ab",
                    "x".repeat(300),
                    "x".repeat(255),
                    "x".repeat(256),
                    "x".repeat(256) + "a",
                    "x".repeat(256) + "b",
                    "x".repeat(255) + "😀",
                    "x".repeat(255) + "😁",
                    "x".repeat(256) + "😀",
                    "2026-04-01",
                    "2026-04-01T02:00:00+02:00",
                    "2026-04-01T00:00:00.000000001Z",
                    "2026-03-31 23:59:60.5");

    private static final List<String> PATHS =
            List.of(
                    "a", "b", "dense", "no", "m.k", "\"m.k\"", "a[]", "a[0]", "a[].k", "m.n[].k",
                    "a[][]", "o[].k", "o[].k[]");
    private static final List<String> INNER_PATHS = List.of("k", "k", "j", "k[]", "k.k", "no");
    private static final List<String> PREFIXES =
            List.of(
                    "",
                    "a",
                    "a\\%",
                    "2026-04",
                    "😀",
                    "x",
                    "x".repeat(255),
                    "x".repeat(256),
                    "x".repeat(255) + "😀",
                    "x".repeat(256) + "a");
    private static final List<String> TIMES =
            List.of("'2026-04-01'", "'2026-04-01T00:00:00.000000001'", "'2026-03-31T23:59:60Z'");
    private static final List<String> FIELDS =
            List.of("a", "b", "dense", "rare", "m", "m.k", "\"m\".\"k\"", "\"m.k\"", "m.n.k", "no");
    private static final List<String> OPERATORS = List.of("=", "<>", "<", "<=", ">", ">=");

    @TempDir Path directory;

    private Random random = new Random(0);

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("lynse.engine.seeds", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void indexesAgreeWithEvaluator(long seed) throws IOException {
        random = new Random(seed);
        var model = new HashMap<RowId, Fields>();
        // With an odd seed, only some of the indexes fit.
        var indexes = new SegmentIndexCache(seed % 2 == 0 ? 64 << 20 : 80 << 10);
        try (var rows = new ScratchRows(directory)) {
            var filters = new FilterCache(indexes);
            for (int step = 0; step < 5; step++) {
                int first = random.nextInt(400);
                List<Fields> fields = Stream.generate(this::fields).limit(300).toList();
                rows.upsert(first, fields, step + 1);
                for (int i = 0; i < 300; i++) model.put(RowId.of(first + i), fields.get(i));
                Ids deleted = Ids.range(first + random.nextInt(280), 20);
                rows.setTombstones(deleted, true);
                if (step <= 2) {
                    rows.compact();
                    deleted.toList().forEach(model::remove);
                }
                if (step != 3) rows.flush();
                try (ReadView view = rows.view()) {
                    for (int i = 0; i < 120; i++) compare(filters, view, model, condition(3));
                    for (int i = 0; i < 240; i++) compare(filters, view, model, typedPredicate());
                    assertThat(indexes.bytes()).isPositive();
                }
            }
        }
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void geoIndexesAgreeWithEvaluator(long seed) throws IOException {
        random = new Random(seed);
        var model = new HashMap<RowId, Fields>();
        var fields = new ArrayList<Fields>();
        for (int row = 0; row < 2_000; row++) {
            fields.add(
                    Fields.of(
                            Map.of(
                                    "g",
                                    random.nextInt(4) > 0 ? point() : List.of(point(), point()))));
            model.put(RowId.of(row), fields.getLast());
        }
        var indexes = new SegmentIndexCache(64 << 20);
        try (var rows = new ScratchRows(directory)) {
            rows.upsert(0, fields, 1);
            rows.flush();
            var filters = new FilterCache(indexes);
            try (ReadView view = rows.view()) {
                for (int i = 0; i < 100; i++)
                    compare(filters, view, model, (random.nextBoolean() ? "NOT " : "") + region());
            }
            assertThat(filters.evaluatedRows()).isLessThan(100L * fields.size() / 2);
        }
    }

    @Test
    void selectiveFiltersLeaveOnlyTheirMatchesAsCandidates() throws IOException {
        var indexes = new SegmentIndexCache(64 << 20);
        try (var rows = new ScratchRows(directory)) {
            rows.upsert(
                    0,
                    IntStream.range(0, 1_000)
                            .mapToObj(n ->
                                    Map.of(
                                            "n",
                                            n,
                                            "m",
                                            Map.of("k", "v" + n),
                                            "t",
                                            List.of(n),
                                            "d",
                                            (1000 + n) + "-01-01"))
                            .map(Fields::of)
                            .toList(),
                    1);
            rows.flush();
            try (ReadView view = rows.view()) {
                SegmentView segment = view.segments().getFirst();
                for (String where :
                        List.of(
                                "n IN (17, 18, -1)",
                                "n BETWEEN 500 AND 501",
                                "any_in('n', 17, 18, '19')",
                                "any_in('t', 17) OR any_in('m.k', 'v1')",
                                "any_range('t[0]', '>', 499, '<=', 501)",
                                "any_datetime('d', '>=', '1500-01-01', '<', '1501-06-01')",
                                "at_least(2, any_in('n', 1), (n = 2), (n >= 0))",
                                "NOT (n < 500 OR 501 < n)",
                                "m.k = 'v1' OR t CONTAINS 2",
                                "n < 2 AND m.k LIKE 'v%'")) {
                    Filter filter = Filter.of(new Condition(where));
                    IndexPlan plan =
                            IndexPlanner.plan(
                                    filter.condition(),
                                    filter.paths(),
                                    segment,
                                    (key, _) -> indexes.getOrBuild(segment, key, DEADLINE),
                                    new DeadlineChecker(DEADLINE));
                    assertThat(plan.rowsMax()).as(where).isEqualTo(2);
                    assertThat(new SegmentFilter(filter, segment, indexes, DEADLINE).isSelective())
                            .isTrue();
                }
            }
        }
    }

    private static void compare(
            FilterCache filters, ReadView view, Map<RowId, Fields> model, String where)
            throws IOException {
        var condition = new Condition(where);
        FilteredRows selected = filters.select(view, condition, DEADLINE);
        var actual = new ArrayList<RowId>();
        for (int p = 0; p < view.parts().size(); p++) {
            ViewPart part = view.parts().get(p);
            PartRows rows = part.rows();
            for (int row = 0; row < part.size(); row++) {
                if (Objects.requireNonNull(selected.selected(p)).get(row) && part.isStored(row)) {
                    actual.add(RowKey.id(rows.key(row)));
                }
            }
        }
        actual.sort(RowId.ORDER);
        BiPredicate<RowId, byte[]> evaluator = Filter.of(condition).rowTest();
        assertThat(actual)
                .as("%s", where)
                .isEqualTo(
                        model.entrySet().stream()
                                .filter(row ->
                                        evaluator.test(row.getKey(), row.getValue().encoded()))
                                .map(Map.Entry::getKey)
                                .sorted(RowId.ORDER)
                                .toList());
    }

    private Object point() {
        return switch (random.nextInt(40)) {
            case 0 -> Map.of("lat", pick(SCALARS), "lon", pick(SCALARS));
            case 1 -> Map.of("lat", degrees(180), "lon", degrees(360));
            case 2 -> pick(SCALARS);
            default -> Map.of("lat", degrees(90), "lon", degrees(180));
        };
    }

    /** Prefers the poles, the antimeridian and the edges of large cells, at every scale. */
    private double degrees(double max) {
        double offset = pick(List.of(0.0, 1e-14, 1e-6, 1e-4, 1.0, 50.0)) * random.nextGaussian();
        return Math.clamp(max * pick(List.of(-1.0, 0.0, 0.3, 1.0)) + offset, -max, max);
    }

    private String region() {
        return switch (random.nextInt(3)) {
            case 0 ->
                    "any_geo_radius('g', %s, %s, %s)"
                            .formatted(
                                    degrees(90),
                                    degrees(180),
                                    pick(
                                            List.of(
                                                    -1.0,
                                                    0.0,
                                                    0.1,
                                                    10.0,
                                                    1e5,
                                                    5e6,
                                                    10_007_557.2,
                                                    2e7,
                                                    20_015_114.4,
                                                    3e7)));
            case 1 ->
                    "any_geo_box('g', %s, %s, %s, %s)"
                            .formatted(degrees(90), degrees(180), degrees(90), degrees(180));
            default -> "any_geo_polygon('g', " + ring() + arguments(2, this::ring) + ")";
        };
    }

    private String ring() {
        return Stream.generate(() -> degrees(90) + " " + degrees(180))
                .limit(random.nextInt(3, 7))
                .collect(Collectors.joining(", ", "'", "'"));
    }

    private Fields fields() {
        var fields = new HashMap<String, @Nullable Object>();
        fields.put("a", value());
        fields.put("dense", pick(SCALARS));
        if (random.nextBoolean()) fields.put("b", value());
        if (random.nextInt(100) == 0) fields.put("rare", value());
        if (random.nextInt(5) == 0) fields.put("m.k", value());
        var nested = new HashMap<String, @Nullable Object>();
        nested.put("k", value());
        nested.put("n", value());
        fields.put("m", random.nextInt(4) == 0 ? value() : nested);
        fields.put("o", Stream.generate(this::object).limit(random.nextInt(4)).toList());
        return Fields.of(fields);
    }

    private Map<String, @Nullable Object> object() {
        var object = new HashMap<String, @Nullable Object>();
        if (random.nextInt(4) > 0) object.put("k", value());
        if (random.nextBoolean()) object.put("j", value());
        return object;
    }

    private @Nullable Object value() {
        return switch (random.nextInt(10)) {
            case 0 -> null;
            case 1 -> Map.of("k", pick(SCALARS));
            case 2, 3, 4 -> {
                var elements = new ArrayList<@Nullable Object>();
                for (int left = random.nextInt(4); left > 0; left--) elements.add(value());
                yield elements;
            }
            default -> pick(SCALARS);
        };
    }

    private String condition(int depth) {
        return switch (random.nextInt(depth == 0 ? 2 : 6)) {
            case 0 -> predicate(pick(FIELDS));
            case 1 -> typedPredicate();
            case 5 ->
                    "at_least(%d, (%s), (%s))"
                            .formatted(
                                    random.nextInt(3), condition(depth - 1), condition(depth - 1));
            case 2 -> "NOT (" + condition(depth - 1) + ")";
            default -> {
                String operator = random.nextBoolean() ? " AND " : " OR ";
                String field = pick(FIELDS);
                yield random.nextBoolean()
                        ? "(" + predicate(field) + operator + predicate(field) + ")"
                        : "(" + condition(depth - 1) + operator + condition(depth - 1) + ")";
            }
        };
    }

    private String predicate(String field) {
        String not = random.nextBoolean() ? " NOT" : "";
        return switch (random.nextInt(15)) {
            case 0, 1, 2 -> field + " " + pick(OPERATORS) + " " + literal();
            case 3 -> literal() + " " + pick(OPERATORS) + " " + field;
            case 4 -> field + not + " BETWEEN " + literal() + " AND " + literal();
            case 5, 6 ->
                    Stream.generate(this::literal)
                            .limit(random.nextInt(6))
                            .collect(Collectors.joining(", ", field + not + " IN (", ")"));
            case 7, 8 -> not + " " + field + " CONTAINS " + literal();
            case 9 -> field + " IS" + not + " NULL";
            case 11, 12 ->
                    field
                            + not
                            + " LIKE '"
                            + pick(PREFIXES)
                            + pick(List.of("%'", "%%'", "'", "_'", "%b'"));
            case 13 -> not + pick(List.of(" true", " false", " null", " 1 = 1.0", " 2 < 1"));
            case 10 -> not + " " + field;
            default -> field + pick(List.of(" LIKE 'x%'", " + 1 > 2", " = dense"));
        };
    }

    private String atLeast(Supplier<String> condition) {
        return "at_least("
                + random.nextInt(6)
                + arguments(7, () -> "(" + condition.get() + ")")
                + ")";
    }

    private String innerCondition(int depth) {
        Supplier<String> inner = () -> innerCondition(depth - 1);
        return switch (depth == 0 ? 0 : random.nextInt(8)) {
            case 0, 1 -> pathPredicate(INNER_PATHS);
            case 2 -> "NOT (" + inner.get() + ")";
            case 3 -> atLeast(inner);
            case 4 -> "any_object('k', (" + inner.get() + "))";
            case 5 -> pick(List.of("true", "false", "null"));
            default -> "(" + inner.get() + pick(List.of(" AND ", " OR ")) + inner.get() + ")";
        };
    }

    private String typedPredicate() {
        String not = random.nextBoolean() ? "NOT " : "";
        return switch (random.nextInt(12)) {
            case 0 ->
                    not
                            + "has_id(7"
                            + arguments(50, () -> String.valueOf(random.nextInt(700)))
                            + ")";
            case 1 -> not + atLeast(() -> predicate(pick(FIELDS)));
            case 2, 3, 4, 5 ->
                    not
                            + "any_object('%s', (%s))"
                                    .formatted(
                                            pick(List.of("o", "o[]", "a", "m", "m.n")),
                                            innerCondition(2));
            default -> pathPredicate(PATHS);
        };
    }

    private String pathPredicate(List<String> paths) {
        String path = "('" + pick(paths) + "'";
        String call =
                switch (random.nextInt(16)) {
                    case 0, 1, 2, 3 ->
                            pick(List.of("any_in", "any_not_in"))
                                    + path
                                    + arguments(
                                            5, () -> scalar(value -> !(value instanceof Double)));
                    case 4, 5 ->
                            "any_range"
                                    + path
                                    + arguments(2, () -> bound(scalar(Number.class::isInstance)));
                    case 6, 7 -> "any_datetime" + path + arguments(2, () -> bound(pick(TIMES)));
                    case 8, 9 -> "any_prefix" + path + ", '" + pick(PREFIXES) + "'";
                    case 10, 11 ->
                            "value_count"
                                    + path
                                    + arguments(
                                            2,
                                            () ->
                                                    bound(
                                                            pick(
                                                                    List.of(
                                                                            "-1e300", "-0.0", "0",
                                                                            "1", "1.5", "2",
                                                                            "1e300"))));
                    case 12 ->
                            "text_match"
                                    + path
                                    + ", '%s', 'a b'"
                                            .formatted(
                                                    pick(
                                                            List.of(
                                                                    "all",
                                                                    "all_combined",
                                                                    "any",
                                                                    "phrase")));
                    default -> pick(List.of("is_empty", "is_null")) + path;
                };
        return (random.nextBoolean() ? "NOT " : "") + call + ")";
    }

    private String arguments(int max, Supplier<String> argument) {
        return Stream.generate(() -> ", " + argument.get())
                .limit(random.nextInt(max + 1))
                .collect(Collectors.joining());
    }

    private String bound(String limit) {
        return pick(List.of("'<', ", "'<=', ", "'>', ", "'>=', ")) + limit;
    }

    private String scalar(Predicate<Object> allowed) {
        Object value = pick(SCALARS.stream().filter(allowed).toList());
        return value instanceof String ? "'" + value + "'" : value.toString();
    }

    private String literal() {
        if (random.nextInt(15) == 0) return pick(List.of("null", "3", "'c'"));
        Object value = pick(SCALARS);
        return value instanceof String ? "'" + value + "'" : value.toString();
    }

    private <T> T pick(List<T> options) {
        return options.get(random.nextInt(options.size()));
    }
}
