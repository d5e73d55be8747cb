package io.lynse.engine.filter.evaluation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.analysis.Analysis;
import io.lynse.analysis.Analyzer;
import io.lynse.engine.ScratchRows;
import io.lynse.engine.filter.Filter;
import io.lynse.engine.filter.FilterCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.filter.SegmentFilter;
import io.lynse.engine.filter.plan.IndexPlan;
import io.lynse.engine.filter.plan.TextLookup;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.inverted.field.MatchIndexKey;
import io.lynse.engine.inverted.postings.InvertedIndex;
import io.lynse.engine.inverted.postings.MemtablePostings;
import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Text matches select the same rows as a naive model, with and without indexes. The model has the
 * analyzer's terms, and expands the prefixes. Reproduce a failure with {@code -Dlynse.seed=N}.
 */
class TextMatchPropertyIT {
    private static final Deadline DEADLINE = Deadline.after(Duration.ofHours(1));

    // Includes words that share a truncated index term.
    private static final List<String> WORDS =
            List.of(
                    "a",
                    "the",
                    "The",
                    "theory",
                    "run",
                    "running",
                    "Café",
                    "cafe",
                    "caf",
                    "b2b",
                    "42",
                    "北京",
                    "北京开会",
                    "京",
                    "テスト",
                    "счёт",
                    "𝒳y",
                    "x".repeat(47),
                    "x".repeat(48),
                    "x".repeat(48) + "a",
                    "x".repeat(48) + "b",
                    "x".repeat(47) + "é",
                    "x".repeat(47) + "è");
    private static final List<String> OPTIONS =
            List.of(
                    "case_sensitive",
                    "ascii_folding",
                    "stopwords=english",
                    "stopword=Run",
                    "stemmer=english",
                    "min_token_len=2",
                    "max_token_len=4");
    private static final List<String> PATHS = List.of("t", "m.t", "n[].t");

    /** A row's fields, and the strings at each path. */
    private record Row(Fields fields, Map<String, List<String>> strings) {}

    private record Query(String where, Predicate<Row> model) {}

    @TempDir Path directory;
    private Random random = new Random(0);

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 0);
        return LongStream.range(first, first + Integer.getInteger("lynse.engine.seeds", 2));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void matchesAgreeWithTheModel(long seed) throws IOException {
        random = new Random(seed);
        var model = new HashMap<RowId, Row>();
        // With an odd seed, only some of the indexes fit.
        var indexes = new SegmentIndexCache(seed % 2 == 0 ? 64 << 20 : 80 << 10);
        try (var rows = new ScratchRows(directory)) {
            var filters = new FilterCache(indexes);
            // These queries recur, so the indexes of a memtable are extended.
            List<Query> recurring = Stream.generate(this::match).limit(4).toList();
            for (int step = 0; step < 7; step++) {
                int first = random.nextInt(150);
                List<Row> written = Stream.generate(this::row).limit(80).toList();
                rows.upsert(first, written.stream().map(Row::fields).toList(), step + 1);
                for (int i = 0; i < written.size(); i++)
                    model.put(RowId.of(first + i), written.get(i));
                if (step % 3 == 2) rows.flush();
                try (ReadView view = rows.view()) {
                    for (Query query : recurring) compare(filters, view, model, query);
                    for (int i = 0; i < 40; i++) compare(filters, view, model, query(2));
                    for (Query query : recurring) compare(filters, view, model, query);
                }
            }
            assertThat(indexes.bytes()).isPositive();
        }
    }

    @Test
    void theIndexDecidesAWordWithoutReadingRows() throws IOException {
        var indexes = new SegmentIndexCache(64 << 20);
        try (var rows = new ScratchRows(directory)) {
            List<Fields> fields =
                    IntStream.range(0, 5_000)
                            .mapToObj(n -> Fields.of(Map.of("t", "common w" + n + "x")))
                            .toList();
            rows.upsert(0, fields, 1);
            rows.flush();
            rows.upsert(5_000, fields, 2);
            try (ReadView view = rows.view()) {
                for (String where :
                        List.of(
                                "any_text('t', 'all', 'common w17x')",
                                "text_match('t', 'any', 'w4999', 'tokenizer=prefix')")) {
                    Filter filter = Filter.of(new Condition(where));
                    var segment =
                            new SegmentFilter(
                                    filter, view.segments().getFirst(), indexes, DEADLINE);
                    assertThat(segment.matches().cardinality()).isOne();
                    assertThat(segment.isSelective()).isTrue();

                    var memtable = (MemtableView) view.parts().getLast();
                    var any = (Expression.AnyElement) filter.condition();
                    var match = (TextMatch) any.test();
                    List<InvertedIndex> runs =
                            MemtablePostings.of(
                                            memtable,
                                            new MatchIndexKey(any.path(), match.splitter()))
                                    .cover(memtable, new WorkTimer(DEADLINE));
                    var bounds =
                            new TextLookup(runs, match)
                                    .run(memtable.size(), new DeadlineChecker(DEADLINE));
                    assertThat(bounds.certain().cardinality()).isOne();
                    assertThat(bounds.possible()).isEqualTo(bounds.certain());

                    // The evaluator must decide the rows that did not fit into the index.
                    var partial =
                            new IndexPlan.Complement(
                                            new TextLookup(runs.subList(0, 1), match),
                                            memtable.size())
                                    .run(memtable.size(), new DeadlineChecker(DEADLINE));
                    assertThat(partial.possible().get(4_999)).isTrue();
                    assertThat(partial.certain().get(4_999)).isFalse();
                }
            }
        }
    }

    private static void compare(
            FilterCache filters, ReadView view, Map<RowId, Row> model, Query query)
            throws IOException {
        var condition = new Condition(query.where());
        FilteredRows selected = filters.select(view, condition, DEADLINE);
        var indexed = new ArrayList<RowId>();
        for (int p = 0; p < view.parts().size(); p++) {
            ViewPart part = view.parts().get(p);
            for (int row = 0; row < part.size(); row++) {
                if (Objects.requireNonNull(selected.selected(p)).get(row) && part.isStored(row))
                    indexed.add(RowKey.id(part.rows().key(row)));
            }
        }
        indexed.sort(RowId.ORDER);
        var evaluator = Filter.of(condition).rowTest();
        assertThat(indexed)
                .as("%s", query.where())
                .isEqualTo(ids(model, query.model()))
                .isEqualTo(ids(model, row -> evaluator.test(RowId.of(1), row.fields().encoded())));
    }

    private static List<RowId> ids(Map<RowId, Row> model, Predicate<Row> test) {
        return model.entrySet().stream()
                .filter(row -> test.test(row.getValue()))
                .map(Map.Entry::getKey)
                .sorted(RowId.ORDER)
                .toList();
    }

    private Row row() {
        var strings = new HashMap<String, List<String>>();
        for (String path : PATHS) strings.put(path, new ArrayList<>());
        var objects = new ArrayList<Map<String, Object>>();
        for (int left = random.nextInt(3); left > 0; left--)
            objects.add(Map.of("t", value(strings, "n[].t")));
        var fields = new HashMap<String, Object>();
        if (random.nextInt(8) > 0) fields.put("t", value(strings, "t"));
        fields.put("m", Map.of("t", value(strings, "m.t")));
        fields.put("n", objects);
        return new Row(Fields.of(fields), strings);
    }

    private Object value(Map<String, List<String>> strings, String path) {
        String first = text(6);
        String second = text(3);
        List<String> visible = Objects.requireNonNull(strings.get(path));
        return switch (random.nextInt(6)) {
            case 0 -> 42L;
            case 1, 2 -> {
                visible.addAll(List.of(first, second));
                yield Arrays.<@Nullable Object>asList(first, null, List.of(text(3)), second);
            }
            default -> {
                visible.add(first);
                yield first;
            }
        };
    }

    private String text(int wordsMax) {
        return Stream.generate(() -> pick(WORDS) + pick(List.of(" ", " ", "-")))
                .limit(random.nextInt(wordsMax + 1))
                .collect(Collectors.joining());
    }

    private Query query(int depth) {
        if (depth == 0 || random.nextBoolean()) return match();
        Query a = query(depth - 1);
        Query b = query(depth - 1);
        return switch (random.nextInt(4)) {
            case 0 -> new Query("NOT (" + a.where + ")", a.model.negate());
            case 1 -> new Query("(%s) AND (%s)".formatted(a.where, b.where), a.model.and(b.model));
            case 2 -> new Query("(%s) OR (%s)".formatted(a.where, b.where), a.model.or(b.model));
            default ->
                    new Query(
                            "(%s) AND any_substring('t', 'e')".formatted(a.where),
                            a.model.and(row ->
                                    strings(row, "t").stream()
                                            .anyMatch(text -> text.contains("e"))));
        };
    }

    private Query match() {
        String path = pick(PATHS);
        String text = text(3);
        var options = new ArrayList<String>();
        String mode = pick(List.of("all", "any", "phrase"));
        boolean isAnyText = random.nextInt(5) == 0;
        if (!isAnyText) {
            if (random.nextInt(4) == 0) mode = "all_combined";
            options.add(
                    "tokenizer=" + pick(List.of("word", "whitespace", "prefix", "multilingual")));
            OPTIONS.stream().filter(_ -> random.nextInt(4) == 0).forEach(options::add);
        }
        String where =
                Stream.concat(Stream.of(path, mode, text), options.stream())
                        .collect(
                                Collectors.joining(
                                        "','", isAnyText ? "any_text('" : "text_match('", "')"));
        return new Query(where, model(new Analyzer(Analysis.parse(options)), path, mode, text));
    }

    private static Predicate<Row> model(Analyzer analyzer, String path, String mode, String text) {
        var query = new ArrayList<String>();
        if (mode.equals("phrase")) {
            query.addAll(terms(analyzer, text));
        } else {
            analyzer.anyQueryTerm(text, _ -> {}, term -> !query.add(term));
        }
        return row -> {
            if (query.isEmpty()) return false;
            Stream<List<String>> stored =
                    strings(row, path).stream().map(string -> terms(analyzer, string));
            return switch (mode) {
                case "all" -> stored.anyMatch(terms -> terms.containsAll(query));
                case "all_combined" -> stored.flatMap(List::stream).toList().containsAll(query);
                case "any" -> stored.flatMap(List::stream).anyMatch(query::contains);
                default -> stored.anyMatch(terms -> Collections.indexOfSubList(terms, query) >= 0);
            };
        };
    }

    private static List<String> terms(Analyzer analyzer, String text) {
        var terms = new ArrayList<String>();
        analyzer.anyTerm(
                text,
                _ -> {},
                term -> {
                    int[] characters = term.codePoints().toArray();
                    int shortest =
                            analyzer.matchesPrefixes()
                                    ? analyzer.analysis().lengthMin()
                                    : characters.length;
                    for (int length = shortest; length <= characters.length; length++)
                        terms.add(new String(characters, 0, length));
                    return false;
                });
        return terms;
    }

    private static List<String> strings(Row row, String path) {
        return Objects.requireNonNull(row.strings().get(path));
    }

    private <T> T pick(List<T> values) {
        return values.get(random.nextInt(values.size()));
    }
}
