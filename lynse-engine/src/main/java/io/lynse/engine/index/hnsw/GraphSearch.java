package io.lynse.engine.index.hnsw;

import io.lynse.engine.row.RowDocument;
import io.lynse.model.Metric;
import java.io.IOException;
import java.util.Arrays;
import java.util.Objects;
import java.util.stream.IntStream;
import org.apache.lucene.index.CodecReader;
import org.apache.lucene.index.LeafReader;
import org.apache.lucene.index.SegmentReader;
import org.apache.lucene.search.AcceptDocs;
import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.search.ScoreDoc;
import org.apache.lucene.search.TopKnnCollector;
import org.apache.lucene.util.Bits;
import org.jspecify.annotations.Nullable;

/**
 * Finds neighbours through the graph of a segment, by Lucene's own search. Rows that are not live are walked over and not found. What
 * it finds are candidates: their scores are the caller's to compute. Pure, but for what it reads.
 */
public final class GraphSearch {

    /** Rows that the walk looks at per candidate that it keeps, about. With fewer live rows a scan is the shorter way. */
    private static final int VISITS_PER_CANDIDATE = 16;

    /** Below one live row in so many the walk passes mostly over others. */
    private static final int LIVE_SHARE = 16;

    /**
     * A filter that selects mostly duplicates accepts few nodes, and the search would visit the whole graph to fill its
     * beam. The search gives way to a scan after this multiple of the usual number of visits.
     */
    private static final int VISIT_LIMIT_FACTOR = 4 * LIVE_SHARE;

    private GraphSearch() {}

    /** Rows that a walk looks at where all may be found, about. */
    public static long visits(int beam) {
        return (long) beam * VISITS_PER_CANDIDATE;
    }

    /** Whether the segment has a graph of this metric. */
    public static boolean serves(LeafReader reader, Metric metric) {
        return reader instanceof SegmentReader segment && metric == GraphSpec.metricOf(segment.getSegmentInfo().info);
    }

    /**
     * @param reader    of a segment that has a graph of the wanted metric
     * @param query     finite
     * @param beam      candidates that the walk keeps
     * @param k         fewer than this, although there are more, are no answer
     * @param live      which rows may be found; null: all
     * @param liveCount how many these are
     * @return documents in ascending order; null: scan the segment, it is shorter or the graph does not reach enough.
     *         Each document also represents its {@link #duplicatesOf duplicates}, and may itself not be live.
     */
    public static int @Nullable [] candidates(LeafReader reader, float[] query, int beam, int k, @Nullable Bits live, int liveCount)
            throws IOException {
        if (liveCount <= visits(beam) || liveCount < reader.maxDoc() / LIVE_SHARE) return null;
        Duplicates duplicates = duplicates(reader);
        long visitLimit = duplicates.isEmpty() ? Integer.MAX_VALUE : visits(beam) * VISIT_LIMIT_FACTOR;
        var collector = new TopKnnCollector(beam, (int) Math.min(visitLimit, Integer.MAX_VALUE));
        Bits accepted = duplicates.isEmpty() ? live : new LiveGroups(duplicates, live, reader.maxDoc());
        reader.searchNearestVectors(RowDocument.VECTOR, query, collector, new Live(accepted, liveCount));
        if (collector.earlyTerminated()) return null;
        ScoreDoc[] found = collector.topDocs().scoreDocs;
        // If all scores are equal, as for a zero query, the candidates are arbitrary. A scan orders the ties by id.
        if (found.length > 1 && found[0].score == found[found.length - 1].score) return null;
        int[] documents = Arrays.stream(found).mapToInt(hit -> hit.doc).toArray();
        if (!hasLiveRows(documents, duplicates, live, Math.min(k, liveCount))) return null;
        return IntStream.concat(Arrays.stream(documents), duplicates.unlinkedRepresentatives()).sorted().toArray();
    }

    /** Returns the other rows that a candidate represents, live or not, in ascending order; null if there are none. */
    public static @Nullable IntStream duplicatesOf(LeafReader reader, int candidate) throws IOException {
        Duplicates duplicates = duplicates(reader);
        return duplicates.hasDuplicates(candidate) ? duplicates.of(candidate) : null;
    }

    /** Returns an upper bound for the difference between the score of a candidate and the scores of its duplicates. */
    public static double duplicateTolerance(Metric metric, int dimension) {
        return DuplicateFinder.scoreTolerance(metric, dimension);
    }

    private static Duplicates duplicates(LeafReader reader) throws IOException {
        return Objects.requireNonNull(GraphReader.of(((CodecReader) reader).getVectorReader())).duplicates();
    }

    private static boolean hasLiveRows(int[] documents, Duplicates duplicates, @Nullable Bits live, int wanted) {
        if (documents.length >= wanted) return true;
        IntStream rows = IntStream.concat(Arrays.stream(documents), Arrays.stream(documents).flatMap(duplicates::of));
        return rows.filter(row -> live == null || live.get(row)).limit(wanted).count() == wanted;
    }

    /** Accepts the linked rows whose group has a live row. */
    private record LiveGroups(Duplicates duplicates, @Nullable Bits live, int length) implements Bits {

        @Override
        public boolean get(int row) {
            if (!duplicates.isLinked(row)) return false;
            if (live == null || live.get(row)) return true;
            return duplicates.hasDuplicates(row) && duplicates.of(row).anyMatch(live::get);
        }
    }

    private static final class Live extends AcceptDocs {

        private final @Nullable Bits live;
        private final int count;

        Live(@Nullable Bits live, int count) {
            this.live = live;
            this.count = count;
        }

        @Override
        public @Nullable Bits bits() {
            return live;
        }

        @Override
        public DocIdSetIterator iterator() {
            throw new UnsupportedOperationException("vectors are asked for one by one");
        }

        @Override
        public int cost() {
            return count;
        }
    }
}
