package io.lynse.engine.sparse;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.indexcache.SegmentIndexCache;
import io.lynse.engine.inverted.postings.InvertedIndex;
import io.lynse.engine.inverted.postings.MemtablePostings;
import io.lynse.engine.inverted.postings.PostingScorer;
import io.lynse.engine.inverted.postings.TermCounter;
import io.lynse.engine.inverted.postings.TermDictionary;
import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.search.PartRanking;
import io.lynse.engine.search.RankedRows;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.MemtableView;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.ViewPart;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.index.Metric;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.SearchProfile;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * Ranks rows by the inner product of their sparse vector with a query. Rows without an inverted
 * index are scanned. Both ways add the products in float64 by ascending index, so they give the
 * same score. Thread-safe.
 */
public final class SparseSearcher {
    private static final int COMPONENTS_MAX = 65_536;
    private static final long COMPONENT_BYTES = 128;

    /** A search skips most postings of frequent terms, so this many take about a millisecond. */
    private static final long SHORT_POSTINGS_MAX = 500_000;

    private static final int SHORT_COMPONENTS_MAX = 64;
    private static final int SHORT_HITS_MAX = 256;

    private final SegmentIndexCache cache;

    public SparseSearcher(SegmentIndexCache cache) {
        this.cache = cache;
    }

    /**
     * Returns whether a search may run on its caller's thread. It then builds no index for a
     * segment, and can be repeated on the pool.
     */
    public boolean isShort(FilteredRows scope, @Nullable String name, SparseVector query, int k) {
        if (k > SHORT_HITS_MAX || query.size() > SHORT_COMPONENTS_MAX) return false;
        var key = new SparseIndexKey(new SparseField(name));
        List<ViewPart> parts = scope.view().parts();
        long postings = 0;
        for (int i = 0; i < parts.size(); i++) {
            if (!(parts.get(i) instanceof SegmentView segment)
                    || !mayHaveVectors(segment, scope.selected(i))) continue;
            InvertedIndex index = cache.find(segment, key);
            if (index == null) return false;
            for (PostingScorer.Term term : lookUp(query, index))
                postings += index.count(term.number());
        }
        return postings <= SHORT_POSTINGS_MAX;
    }

    /**
     * Returns the best rows that share an index with the query. For the unnamed vector, rows that
     * score 0 are omitted. Ties go to the smaller id. The work is CPU-bound, so call this on a
     * compute thread, with the view retained.
     *
     * @param scope the rows that pass the query's filter
     * @param name the sparse vector's name, or null for the unnamed one
     * @throws LynseException InvalidArgument if the query has too many components,
     *     DeadlineExceeded, or an error of the request's memory
     */
    public Hits search(
            FilteredRows scope,
            @Nullable String name,
            SparseVector query,
            Query.Options options,
            RequestMemory memory,
            Deadline deadline)
            throws IOException {
        checkSize(query);
        var field = new SparseField(name);
        if (options.k() == 0 || query.size() == 0) return Hits.NONE;
        ReadView view = scope.view();
        memory.countHeap(
                PostingScorer.BYTES
                        + COMPONENT_BYTES * query.size()
                        + PartRanking.HIT_BYTES * Math.min(options.k(), view.counts().live()));
        var ranked = new RankedRows(view, Metric.IP, options.k(), options.threshold());
        var timer = new WorkTimer(deadline);
        var scorer = new PostingScorer(timer, field.keepsZeroScores());
        for (int partIndex = 0; partIndex < view.parts().size(); partIndex++) {
            ViewPart part = view.parts().get(partIndex);
            if (!mayHaveVectors(part, scope.selected(partIndex))) continue;
            var ranking = new PartRanking(ranked, scope, partIndex);
            int covered = 0;
            for (InvertedIndex index : indexes(scope, partIndex, field, deadline)) {
                scorer.score(
                        index, lookUp(query, index), (weight, _, value) -> weight * value, ranking);
                covered += index.size();
            }
            SearchProfile profile = timer.profile();
            String target = name == null ? "" : name;
            if (profile != null)
                profile.record(
                        "sparse",
                        target,
                        SearchProfile.INVERTED_INDEX,
                        covered,
                        scorer.takeRowsRead());
            if (covered == part.size()) continue;
            if (part instanceof MemtableView) view.recordScan(1);
            int scanned = scan(part, covered, field, query, ranking, timer);
            if (profile != null)
                profile.record(
                        "sparse", target, SearchProfile.SCAN, part.size() - covered, scanned);
        }
        return ranked.hits(options.withFields(), memory);
    }

    /**
     * Returns the document frequencies of the query's indices among the live rows of a corpus. It
     * has the same requirements and errors as {@link #search}.
     */
    public SparseStatistics statistics(
            FilteredRows corpus,
            @Nullable String name,
            SparseVector query,
            RequestMemory memory,
            Deadline deadline)
            throws IOException {
        checkSize(query);
        var field = new SparseField(name);
        memory.countHeap(COMPONENT_BYTES * query.size());
        var counter = new FrequencyCounter(query, new WorkTimer(deadline));
        List<ViewPart> parts = corpus.view().parts();
        for (int i = 0; i < parts.size(); i++) {
            ViewPart part = parts.get(i);
            if (!mayHaveVectors(part, corpus.selected(i))) continue;
            int covered = 0;
            for (InvertedIndex index : indexes(corpus, i, field, deadline)) {
                counter.addIndexed(index, TermCounter.of(index, part, corpus.selected(i)));
                covered += index.size();
            }
            if (covered < part.size()) counter.addScanned(part, covered, corpus.selected(i), field);
        }
        return counter.statistics();
    }

    private static boolean mayHaveVectors(ViewPart part, @Nullable FixedBitSet selected) {
        return part.mayHoldAttachments() && (selected == null || !selected.scanIsEmpty());
    }

    /** Returns indexes for the first rows of a part. The caller scans any remaining rows. */
    private List<InvertedIndex> indexes(
            FilteredRows scope, int part, SparseField field, Deadline deadline) throws IOException {
        var key = new SparseIndexKey(field);
        return switch (scope.view().parts().get(part)) {
            case SegmentView segment -> {
                InvertedIndex index = cache.getOrScan(segment, key, scope.size(part), deadline);
                yield index == null ? List.of() : List.of(index);
            }
            case MemtableView memtable ->
                    MemtablePostings.of(memtable, key).cover(memtable, new WorkTimer(deadline));
        };
    }

    private static void checkSize(SparseVector query) {
        if (query.size() > COMPONENTS_MAX) {
            throw new LynseException(
                    LynseError.invalid(
                            "vector",
                            "the sparse query has %d components, but the limit is %d"
                                    .formatted(query.size(), COMPONENTS_MAX)));
        }
    }

    private static List<PostingScorer.Term> lookUp(SparseVector query, InvertedIndex index) {
        var terms = new ArrayList<PostingScorer.Term>();
        for (int i = 0; i < query.size(); i++) {
            int number = index.find(SparseIndexKey.term(query.index(i)));
            if (number == TermDictionary.ABSENT) continue;
            double weight = query.value(i);
            double scoreMax =
                    weight > 0 ? weight * index.valueBound(number) : Double.POSITIVE_INFINITY;
            terms.add(new PostingScorer.Term(number, weight, scoreMax));
        }
        return terms;
    }

    /** Returns the number of rows that were read. */
    private static int scan(
            ViewPart part,
            int from,
            SparseField field,
            SparseVector query,
            PartRanking ranking,
            WorkTimer timer)
            throws IOException {
        var indices = new long[query.size()];
        Arrays.setAll(indices, query::index);
        PartRows rows = part.rows();
        int scanned = 0;
        for (int row = from; row < part.size(); row++) {
            if (!ranking.accepts(row)) continue;
            scanned++;
            SparseVector vector = field.of(rows.attachments(row));
            timer.spend(1 + vector.size());
            double sum = 0;
            boolean shared = false;
            for (int i = 0; i < vector.size(); i++) {
                int match = Arrays.binarySearch(indices, vector.index(i));
                if (match < 0) continue;
                shared = true;
                sum += (double) query.value(match) * vector.value(i);
            }
            float score = PostingScorer.round(sum);
            if (score != 0 || (shared && field.keepsZeroScores())) ranking.offer(row, score);
        }
        return scanned;
    }
}
