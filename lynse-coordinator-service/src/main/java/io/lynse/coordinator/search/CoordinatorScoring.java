package io.lynse.coordinator.search;

import io.lynse.compute.TimeSlice;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;
import io.lynse.model.score.Candidates;
import io.lynse.model.score.QueryVector;
import io.lynse.model.score.ScoreRequest;
import io.lynse.model.score.Scorer;
import io.lynse.model.score.VectorScorer;
import io.lynse.model.search.Hits;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;
import java.util.stream.IntStream;

/**
 * Scores the rows of one shard group on the coordinator, in pages. This slow path keeps
 * recommendations, rescoring and random samples available during a rolling upgrade, while a member
 * of the group lacks {@link FormatLevel#SCORERS}.
 */
final class CoordinatorScoring {

    private static final int PAGE_ROWS = 256;
    private static final long HIT_BYTES = 160;

    /** Reads one page from a member, and charges it to the given memory. */
    interface Pages {
        List<WholeRow> read(WholeRowRequest page, RequestMemory memory);
    }

    private record Hit(RowId id, float score, Fields fields) {
        static final Comparator<Hit> BEST_FIRST =
                Comparator.comparingDouble(Hit::score)
                        .reversed()
                        .thenComparing(Hit::id, RowId.ORDER);

        long heapBytes() {
            return HIT_BYTES + fields.encoded().length;
        }
    }

    private final ScoreRequest request;
    private final Pages pages;
    private final RequestMemory memory;
    private final Deadline deadline;
    private final TimeSlice slice = new TimeSlice(System::nanoTime);
    private final TreeSet<Hit> best = new TreeSet<>(Hit.BEST_FIRST);

    private CoordinatorScoring(
            ScoreRequest request, Pages pages, RequestMemory memory, Deadline deadline) {
        this.request = request;
        this.pages = pages;
        this.memory = memory;
        this.deadline = deadline;
    }

    /** Returns whether the reads of an older member are enough for a request. */
    static boolean supports(ScoreRequest request) {
        Condition where = request.where();
        if (where != null
                && (request.candidates() != null
                        || where.formatLevel().isAtLeast(FormatLevel.SCORERS))) return false;
        return request.scorer() instanceof Scorer.Shuffle
                || (request.scorer() instanceof VectorScorer scorer
                        && !(scorer.vectors().getFirst() instanceof QueryVector.Multi));
    }

    /** Runs a {@linkplain #supports supported} request, and charges its hits to the memory. */
    static Hits run(ScoreRequest request, Pages pages, RequestMemory memory, Deadline deadline) {
        var scoring = new CoordinatorScoring(request, pages, memory, deadline);
        Candidates candidates = request.candidates();
        if (candidates == null) {
            scoring.scoreAll();
        } else {
            scoring.scoreCandidates(candidates.ids());
        }
        return scoring.hits();
    }

    private void scoreAll() {
        RowId from = null;
        while (true) {
            List<RowId> ids = scorePage(new WholeRowRequest.Scan(from, request.where(), PAGE_ROWS));
            if (ids.size() < PAGE_ROWS) return;
            from = ids.getLast();
        }
    }

    private void scoreCandidates(Ids ids) {
        for (int from = 0; from < ids.size(); from += PAGE_ROWS) {
            int[] page = IntStream.range(from, Math.min(ids.size(), from + PAGE_ROWS)).toArray();
            List<RowId> _ = scorePage(new WholeRowRequest.ById(ids.pick(page)));
        }
    }

    /** Scores the rows of a page, and returns their ids. */
    private List<RowId> scorePage(WholeRowRequest.Selection selection) {
        boolean withVectors = request.scorer() instanceof VectorScorer;
        // A scan includes its first id, which ended the previous page.
        RowId repeated = selection instanceof WholeRowRequest.Scan scan ? scan.from() : null;
        var ids = new ArrayList<RowId>();
        try (RequestMemory pageMemory = memory.sibling()) {
            var page = new WholeRowRequest(selection, request.withFields(), withVectors);
            for (WholeRow row : pages.read(page, pageMemory)) {
                ids.add(row.id());
                if (!row.id().equals(repeated)) offer(new Hit(row.id(), score(row), row.fields()));
            }
        }
        return ids;
    }

    private float score(WholeRow row) {
        if (deadline.passed()) {
            throw new LynseException(
                    new LynseError.DeadlineExceeded(
                            "the search timed out: add a filter or increase the timeout"));
        }
        slice.pauseIfExpired();
        return request.scorer() instanceof VectorScorer scorer
                ? scorer.score(row, _ -> slice.pauseIfExpired())
                : ((Scorer.Shuffle) request.scorer()).score(row.id());
    }

    private void offer(Hit hit) {
        if (Float.isNaN(hit.score()) || !best.add(hit)) return;
        memory.countHeap(hit.heapBytes());
        if (best.size() > request.k()) memory.uncountHeap(best.removeLast().heapBytes());
    }

    private Hits hits() {
        List<Hit> hits = List.copyOf(best);
        var scores = new float[hits.size()];
        for (int i = 0; i < scores.length; i++) scores[i] = hits.get(i).score();
        return new Hits(
                Ids.of(hits.stream().map(Hit::id).toList()),
                scores,
                request.withFields()
                        ? FieldBlock.of(hits.stream().<@Nullable Fields>map(Hit::fields).toList())
                        : FieldBlock.NONE);
    }
}
