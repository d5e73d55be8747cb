package io.lynse.engine.text;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.engine.TestIndexing;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.filter.Filter;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.flush.FlushThresholds;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.inverted.postings.MemtablePostings;
import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.sparse.SparseSearcher;
import io.lynse.engine.text.NaiveCorpus.Document;
import io.lynse.engine.text.NaiveCorpus.Scored;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.ViewPart;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.AttachmentBatch;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.Language;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;

import org.apache.lucene.util.FixedBitSet;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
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
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.LongStream;

/**
 * BM25 and sparse search match {@link NaiveCorpus}, whether the rows are indexed or scanned, in one
 * group or in several, and in the current view or an old one. Reproduce a failure with {@code
 * -Dlynse.seed=N}. {@code -Dlynse.engine.seeds=N} sets the number of seeds (default 2).
 */
class InvertedSearchPropertyTest {
    private static final Deadline LATER = Deadline.after(Duration.ofDays(1));
    private static final RequestMemory MEMORY = RequestMemory.unbounded();
    private static final List<List<String>> FIELD_SETS =
            List.of(
                    List.of(),
                    List.of(),
                    List.of("title"),
                    List.of("tags", "more", "tags"),
                    List.of("more.note", "note", "n"));

    private record Capture(List<ReadView> views, NaiveCorpus model) {}

    @TempDir Path directory;
    private final SegmentIndexCache cache = new SegmentIndexCache(64 << 20);
    private final SegmentIndexCache noCache = new SegmentIndexCache(0);
    private final FlushScheduler flushes =
            new FlushScheduler(
                    new FlushThresholds(20_000, 64 << 20, Long.MAX_VALUE, Duration.ofHours(1)),
                    1L << 30,
                    1,
                    FlushObserver.NONE);
    private final List<Collection> groups = new ArrayList<>();
    private final List<Capture> captures = new ArrayList<>();
    private final NaiveCorpus model = new NaiveCorpus();
    private Random random = new Random(1);
    private long lsn;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + seedCount());
    }

    private static int seedCount() {
        return Integer.getInteger("lynse.engine.seeds", 2);
    }

    @AfterEach
    void close() throws IOException {
        for (Capture capture : captures) {
            for (ReadView view : capture.views()) view.close();
        }
        groups.forEach(Collection::close);
        flushes.close();
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void matchesTheModelWhileRowsChange(long seed) throws IOException {
        random = new Random(seed);
        open(seed % 2 == 0 ? 3 : 1);
        for (int step = 0; step < 60; step++) {
            long[] ids = random.longs(1 + random.nextInt(15), 0, 90).distinct().toArray();
            switch (random.nextInt(12)) {
                case 0, 1, 2, 3, 4 -> upsert(ids);
                case 5, 6, 7 -> attach(ids);
                case 8, 9 -> mark(ids, random.nextInt(3) > 0);
                case 10 -> groups.get(random.nextInt(groups.size())).flush();
                default -> {
                    for (Collection group : groups) group.compact(new Lsn(++lsn));
                    model.rows.values().removeIf(Document::deleted);
                }
            }
            compare(capture());
            compare(captures.get(Math.max(0, step - random.nextInt(6))));
        }
        assertThat(cache.bytes()).isPositive();
    }

    /** The corpus spans several scoring windows, memtable runs and scan blocks. */
    @Test
    void pruningDoesNotChangeTheResults() throws IOException {
        open(1);
        long[] ids = LongStream.range(0, 4_500).map(i -> i * 7 % 4_500).toArray();
        upsert(ids);
        attach(ids);
        Capture inMemtable = capture();
        groups.getFirst().flush();
        Capture allLive = capture();
        mark(random.longs(500, 0, 4_500).distinct().toArray(), true);
        for (Capture capture : List.of(inMemtable, allLive, capture())) {
            compare(capture);
            FilteredRows all = FilteredRows.all(capture.views().getFirst());
            for (int i = 0; i < 5 * seedCount(); i++) {
                String words = words(12);
                int k = 1 + random.nextInt(20);
                // Nothing is pruned if k exceeds the number of rows.
                assertThat(search(all, words, k))
                        .as(words)
                        .isEqualTo(search(all, words, 10_000).stream().limit(k).toList());
            }
        }
    }

    @Test
    void statisticsFollowSmallChangesOfASegmentWithManyDeletions() throws IOException {
        open(1);
        long[] ids = LongStream.range(0, 1_000).toArray();
        upsert(ids);
        attach(ids);
        groups.getFirst().flush();
        mark(random.longs(400, 0, ids.length).distinct().toArray(), true);
        for (int step = 0; step < 20; step++) {
            mark(random.longs(4, 0, ids.length).distinct().toArray(), random.nextBoolean());
            upsert(random.nextInt(ids.length));
            compare(capture());
            compare(captures.get(Math.max(0, step - 2)));
        }
    }

    @Test
    void memtableRowsAreNotIndexedAgainForEachSearch() throws IOException {
        open(1);
        var index = new MemtablePostings<>(new TextIndexKey(List.of(), Language.NONE));
        upsert(LongStream.range(0, 500).toArray());
        TextIndex first = cover(index).getFirst();
        for (int id = 500; id < 600; id++) {
            upsert(id);
            List<TextIndex> runs = cover(index);
            assertThat(runs).startsWith(first).hasSizeLessThan(9).isEqualTo(cover(index));
            assertThat(runs.getLast().endRow()).isEqualTo(id + 1);
        }
    }

    @Test
    void aSparseSearchIsShortOnlyIfItBuildsNoIndexAndWantsFewHits() throws IOException {
        open(1);
        upsert(1, 2, 3);
        attach(1, 2, 3);
        groups.getFirst().flush();
        FilteredRows all = FilteredRows.all(capture().views().getFirst());
        var sparse = new SparseSearcher(cache);
        var query = SparseVector.of(new long[] {0}, new float[] {1});
        assertThat(sparse.isShort(all, null, query, 10)).isFalse();

        sparse.search(all, null, query, new Query.Options(10, false, 0), MEMORY, LATER);

        assertThat(sparse.isShort(all, null, query, 10)).isTrue();
        assertThat(sparse.isShort(all, null, query, 1_000)).isFalse();
    }

    @Test
    void refusesOversizedAndExpiredQueries() {
        open(1);
        upsert(1, 2, 3);
        attach(1, 2, 3);
        FilteredRows all = FilteredRows.all(capture().views().getFirst());
        var text = new TextSearcher(cache);
        var sparse = new SparseSearcher(cache);
        String manyTerms =
                IntStream.rangeClosed(0, QueryTerms.TERMS_MAX)
                        .mapToObj(i -> "t" + i)
                        .collect(Collectors.joining(" "));
        for (TextQuery query :
                List.of(
                        new TextQuery(manyTerms, List.of(), 1, false, null),
                        new TextQuery(
                                "a".repeat(QueryTerms.CHARS_MAX + 1), List.of(), 1, false, null),
                        new TextQuery(
                                "a",
                                Collections.nCopies(TextIndexKey.FIELDS_MAX + 1, "f"),
                                1,
                                false,
                                null))) {
            assertFails(
                    () -> text.search(all, query, null, MEMORY, LATER),
                    LynseError.InvalidArgument.class);
        }
        Deadline expired = Deadline.after(Duration.ZERO);
        assertFails(
                () ->
                        text.search(
                                all,
                                new TextQuery("w0", List.of(), 1, false, null),
                                null,
                                MEMORY,
                                expired),
                LynseError.DeadlineExceeded.class);
        assertFails(
                () ->
                        sparse.search(
                                all,
                                null,
                                SparseVector.of(new long[] {0}, new float[] {1}),
                                new Query.Options(1, false, 0),
                                MEMORY,
                                expired),
                LynseError.DeadlineExceeded.class);
    }

    private static void assertFails(ThrowingCallable call, Class<? extends LynseError> error) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown -> assertThat(thrown.error()).isInstanceOf(error));
    }

    private List<Scored> search(FilteredRows scope, String words, int k) throws IOException {
        var query = new TextQuery(words, List.of(), k, false, null);
        return scored(new TextSearcher(cache).search(scope, query, null, MEMORY, LATER), k);
    }

    private List<TextIndex> cover(MemtablePostings<TextIndex> index) throws IOException {
        MemtableView memtable = capture().views().getFirst().memtables().getFirst();
        return index.cover(memtable, new WorkTimer(LATER));
    }

    private void compare(Capture capture) throws IOException {
        int k = random.nextInt(4) == 0 ? 10_000 : random.nextInt(12);
        Condition where = random.nextInt(3) == 0 ? new Condition(NaiveCorpus.FILTER) : null;
        var scopes = new ArrayList<FilteredRows>();
        for (ReadView view : capture.views()) scopes.add(scope(view, where));
        var query =
                new TextQuery(
                        words(8),
                        FIELD_SETS.get(random.nextInt(FIELD_SETS.size())),
                        k,
                        false,
                        where);
        TextStatistics expectedStatistics = capture.model().statistics(query);
        List<Scored> expectedText = capture.model().searchText(query);
        SparseVector vector = sparseVector();
        List<Scored> expectedSparse = capture.model().searchSparse(vector, k, where != null);
        for (SegmentIndexCache indexes : List.of(cache, noCache)) {
            var text = new TextSearcher(indexes);
            TextStatistics global = TextStatistics.EMPTY;
            for (FilteredRows scope : scopes)
                global = global.plus(text.statistics(scope, query, MEMORY, LATER));
            assertThat(global).as("%s", query).isEqualTo(expectedStatistics);
            var frequencies = new long[vector.size()];
            for (FilteredRows scope : scopes) {
                List<Long> counted =
                        new SparseSearcher(indexes)
                                .statistics(scope, null, vector, MEMORY, LATER)
                                .frequencies();
                Arrays.setAll(frequencies, i -> frequencies[i] + counted.get(i));
            }
            for (int i = 0; i < vector.size(); i++) {
                var single = SparseVector.of(new long[] {vector.index(i)}, new float[] {1});
                assertThat(frequencies[i])
                        .isEqualTo(
                                capture.model().searchSparse(single, 10_000, where != null).size());
            }

            var textHits = new ArrayList<Scored>();
            var sparseHits = new ArrayList<Scored>();
            for (FilteredRows scope : scopes) {
                textHits.addAll(
                        scored(
                                text.search(
                                        scope,
                                        query,
                                        scopes.size() == 1 ? null : global,
                                        MEMORY,
                                        LATER),
                                k));
                sparseHits.addAll(
                        scored(
                                new SparseSearcher(indexes)
                                        .search(
                                                scope,
                                                null,
                                                vector,
                                                new Query.Options(k, false, 0),
                                                MEMORY,
                                                LATER),
                                k));
            }
            // Both sides round a float64 sum once, so the float32 scores are equal.
            assertThat(NaiveCorpus.best(textHits, k)).as("%s", query).isEqualTo(expectedText);
            assertThat(NaiveCorpus.best(sparseHits, k)).isEqualTo(expectedSparse);
        }
    }

    private static List<Scored> scored(Hits hits, int k) {
        List<Scored> scored =
                IntStream.range(0, hits.size())
                        .mapToObj(i -> new Scored(hits.ids().intAt(i), hits.scores()[i]))
                        .toList();
        assertThat(scored).isEqualTo(NaiveCorpus.best(scored, k));
        return scored;
    }

    private static FilteredRows scope(ReadView view, @Nullable Condition where) throws IOException {
        if (where == null) return FilteredRows.all(view);
        var matches = Filter.of(where).rowTest();
        var selected = new ArrayList<FixedBitSet>();
        for (ViewPart part : view.parts()) {
            var bits = new FixedBitSet(Math.max(1, part.size()));
            PartRows rows = part.rows();
            for (int row = 0; row < part.size(); row++) {
                if (matches.test(RowId.of(1), rows.fields(row))) bits.set(row);
            }
            selected.add(bits);
        }
        return new FilteredRows(view, selected);
    }

    private void open(int count) {
        for (int i = 1; i <= count; i++) {
            groups.add(
                    TestIndexing.openCollection(
                            directory.resolve("group" + i), new CollectionId(i), flushes));
        }
    }

    private Capture capture() {
        captures.add(new Capture(groups.stream().map(Collection::view).toList(), model.copy()));
        return captures.getLast();
    }

    private interface GroupChange {
        void apply(Collection group, long[] ids);
    }

    private void route(LongStream ids, GroupChange change) {
        long[] all = ids.toArray();
        for (int i = 0; i < groups.size(); i++) {
            int group = i;
            long[] own = LongStream.of(all).filter(id -> id % groups.size() == group).toArray();
            if (own.length > 0) change.apply(groups.get(group), own);
        }
    }

    private void upsert(long... all) {
        route(
                LongStream.of(all),
                (group, ids) -> {
                    var fields = new ArrayList<@Nullable Fields>();
                    for (long id : ids) {
                        Document old = model.rows.get(id);
                        var row =
                                new Document(
                                        fields(),
                                        old == null ? SparseVector.EMPTY : old.sparse(),
                                        false);
                        model.rows.put(id, row);
                        fields.add(Fields.of(row.fields()));
                    }
                    var batch =
                            new RowBatch(
                                    WriteKind.UPSERT,
                                    Vectors.of(new float[ids.length][1]),
                                    Ids.of(ids),
                                    FieldBlock.of(fields));
                    group.write(new Lsn(++lsn), batch, lsn);
                });
    }

    private void attach(long... all) {
        route(
                LongStream.of(all).filter(model.rows::containsKey),
                (group, ids) -> {
                    var vectors = new ArrayList<SparseVector>();
                    for (long id : ids) {
                        Document old = Objects.requireNonNull(model.rows.get(id));
                        vectors.add(sparseVector());
                        model.rows.put(
                                id, new Document(old.fields(), vectors.getLast(), old.deleted()));
                    }
                    group.attach(
                            new Lsn(++lsn),
                            new AttachmentBatch.Sparse(Ids.of(ids), vectors),
                            ElementType.FLOAT32);
                });
    }

    private void mark(long[] all, boolean deleted) {
        route(
                LongStream.of(all),
                (group, ids) -> group.setTombstones(new Lsn(++lsn), Ids.of(ids), deleted));
        for (long id : all) {
            model.rows.computeIfPresent(
                    id, (_, old) -> new Document(old.fields(), old.sparse(), deleted));
        }
    }

    private Map<String, Object> fields() {
        var fields = new HashMap<String, Object>();
        fields.put("n", random.nextLong(6));
        if (random.nextInt(5) > 0) fields.put("title", words(9));
        if (random.nextInt(3) == 0) fields.put("tags", List.of(words(2), 7L, List.of(words(2))));
        if (random.nextInt(3) == 0) fields.put("more", Map.of("note", words(4), "w0", true));
        return fields;
    }

    /** Returns words with a skewed distribution, so that some are common and many scores tie. */
    private String words(int countMax) {
        var text = new StringBuilder();
        for (int left = random.nextInt(countMax + 1); left > 0; left--) {
            text.append("wWÉ".charAt(random.nextInt(3)));
            text.append((int) Math.pow(60, random.nextDouble()) - 1);
            text.append(" _,".charAt(random.nextInt(3)));
        }
        return text.toString();
    }

    /** Small integers make products cancel and tie. Other values make the order of sums matter. */
    private SparseVector sparseVector() {
        var indices = new long[random.nextInt(6)];
        var values = new float[indices.length];
        for (int i = 0; i < indices.length; i++) {
            indices[i] =
                    random.nextBoolean()
                            ? random.nextInt(6)
                            : SparseVector.INDEX_MAX - random.nextInt(6);
            values[i] =
                    random.nextInt(4) > 0
                            ? random.nextInt(-2, 3)
                            : (float) Math.scalb(random.nextGaussian(), random.nextInt(-40, 40));
        }
        return SparseVector.of(indices, values);
    }
}
