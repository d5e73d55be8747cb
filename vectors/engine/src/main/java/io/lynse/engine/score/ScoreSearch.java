package io.lynse.engine.score;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.search.BatchPlan;
import io.lynse.engine.search.RankedRows;
import io.lynse.engine.view.RowFinder;
import io.lynse.engine.view.ViewPart;
import io.lynse.memory.RequestMemory;
import io.lynse.model.index.Metric;
import io.lynse.model.request.SearchProfile;
import io.lynse.model.row.Ids;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.search.Hits;

import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.apache.lucene.util.FixedBitSet;

import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.OptionalDouble;
import java.util.stream.LongStream;

/**
 * Passes the selected live rows of a view to a {@link RowScorer}, and keeps the best ones. Call it
 * on a compute thread, with the view retained.
 */
public final class ScoreSearch {

    /** The cost of finding or opening a row, in steps of the {@link WorkTimer}. */
    private static final int ROW_STEPS = 256;

    /** A candidate's location, in a growing buffer and in a sorted array. */
    private static final long CANDIDATE_BYTES = 3 * Long.BYTES;

    private final FilteredRows matching;
    private final List<ViewPart> parts;
    private final RowScorer scorer;
    private final WorkTimer timer;
    private final RankedRows ranked;
    private long rowsRead;

    private ScoreSearch(FilteredRows matching, RowScorer scorer, int k, WorkTimer timer) {
        this.matching = matching;
        this.parts = matching.view().parts();
        this.scorer = scorer;
        this.timer = timer;
        this.ranked = new RankedRows(matching.view(), Metric.IP, k, OptionalDouble.empty());
    }

    /**
     * Returns the best rows, and charges them to {@code memory}.
     *
     * @param matching the rows that match the request's filter
     * @param source narrows the rows of each part, unless the request has its own candidates
     */
    public static Hits run(
            FilteredRows matching,
            ScoreRequest request,
            RowScorer scorer,
            CandidateSource source,
            WorkTimer timer,
            RequestMemory memory)
            throws IOException {
        Candidates candidates = request.candidates();
        long rows = candidates == null ? matching.view().counts().live() : candidates.ids().size();
        var plan = new BatchPlan(1, Math.min(request.k(), rows));
        if (plan.hits() == 0) return Hits.NONE;
        long scratchBytes = plan.scratchBytes() + (candidates == null ? 0 : rows * CANDIDATE_BYTES);
        memory.countHeap(plan.resultBytes() + scratchBytes);
        var search = new ScoreSearch(matching, scorer, request.k(), timer);
        if (candidates == null) {
            search.scoreParts(source);
        } else {
            search.scoreCandidates(candidates.ids());
        }
        Hits hits = search.ranked.hits(request.withFields(), memory);
        memory.uncountHeap(scratchBytes);
        return hits;
    }

    private void scoreParts(CandidateSource source) throws IOException {
        for (int index = 0; index < parts.size(); index++) {
            ViewPart part = parts.get(index);
            FixedBitSet selected = matching.selected(index);
            if (part.size() == 0 || (selected != null && selected.scanIsEmpty())) continue;
            int[] narrowed = source.candidates(part, selected);
            if (narrowed != null) {
                scoreRows(index, narrowed);
                record(SearchProfile.INVERTED_INDEX, part.size());
                continue;
            }
            DocIdSetIterator rows =
                    selected == null
                            ? DocIdSetIterator.all(part.size())
                            : new BitSetIterator(selected, 0);
            RowScorer.PartScorer partScorer = scorer.open(index, part);
            for (int row = rows.nextDoc(); row < part.size(); row = rows.nextDoc()) {
                timer.spend(ROW_STEPS);
                if (part.isLive(row)) offer(index, row, partScorer.score(row, -1));
            }
            record(SearchProfile.SCAN, part.size());
        }
    }

    private void scoreRows(int index, int[] rows) throws IOException {
        ViewPart part = parts.get(index);
        FixedBitSet selected = matching.selected(index);
        RowScorer.PartScorer partScorer = scorer.open(index, part);
        for (int row : rows) {
            timer.spend(ROW_STEPS);
            if (part.isLive(row) && (selected == null || selected.get(row)))
                offer(index, row, partScorer.score(row, -1));
        }
    }

    private void scoreCandidates(Ids ids) throws IOException {
        LongStream.Builder[] locations = locate(ids);
        for (int index = 0; index < parts.size(); index++) {
            long[] sorted = locations[index].build().toArray();
            if (sorted.length == 0) continue;
            Arrays.sort(sorted);
            RowScorer.PartScorer partScorer = scorer.open(index, parts.get(index));
            int previous = -1;
            for (long location : sorted) {
                timer.spend(ROW_STEPS);
                int row = (int) (location >>> Integer.SIZE);
                if (row != previous) offer(index, row, partScorer.score(row, (int) location));
                previous = row;
            }
            record("ids", sorted.length);
        }
    }

    /**
     * Returns the live, matching candidates of each part. A location has the row number in its high
     * half, and the candidate's position in its low half.
     */
    private LongStream.Builder[] locate(Ids ids) throws IOException {
        var locations = new LongStream.Builder[parts.size()];
        Arrays.setAll(locations, _ -> LongStream.builder());
        var finder = new RowFinder(matching.view());
        for (int candidate = 0; candidate < ids.size(); candidate++) {
            timer.spend(ROW_STEPS);
            if (!finder.find(ids.get(candidate))) continue;
            int row = finder.row();
            FixedBitSet selected = matching.selected(finder.part());
            if (parts.get(finder.part()).isLive(row) && (selected == null || selected.get(row))) {
                locations[finder.part()].add((long) row << Integer.SIZE | candidate);
            }
        }
        return locations;
    }

    private void offer(int part, int row, float score) throws IOException {
        rowsRead++;
        if (!Float.isNaN(score)) ranked.offer(part, row, score);
    }

    private void record(String method, int rows) {
        if (timer.profile() instanceof SearchProfile profile)
            profile.record("score", "", method, rows, rowsRead);
        rowsRead = 0;
    }
}
