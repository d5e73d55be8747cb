package io.lynse.engine.multivector;

import static io.lynse.engine.multivector.CrossPolytopeHash.PROBES_PER_TABLE;
import static io.lynse.engine.multivector.CrossPolytopeHash.TABLES;

import io.lynse.engine.inverted.postings.InvertedIndex;
import io.lynse.engine.inverted.postings.TermDictionary;
import io.lynse.engine.inverted.postings.WorkTimer;
import io.lynse.engine.multivector.CrossPolytopeHash.Probe;
import io.lynse.memory.RequestMemory;
import io.lynse.model.row.Vectors;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/**
 * Orders rows by their probable MaxSim to one query, without reading their vectors. For each query
 * vector and table, a row gets the weight of the closest probed bucket that contains it. The sums
 * are comparable across segments, but are not scores.
 */
final class MaxSimEstimator {

    // Rough costs, in products of a scan kernel.
    private static final int POSTING_COST = 48;
    private static final int LOOKUP_COST = 4_096;

    /** Scoring the closest pair of a row in float64 costs about as much as this many vectors. */
    private static final int ROW_COST_VECTORS = 32;

    private static final int PROBE_STEPS = 128;
    private static final long PROBE_BYTES = 40;

    private final List<Probe> probes = new ArrayList<>();
    private final Vectors query;
    private final WorkTimer timer;
    private final RequestMemory memory;

    MaxSimEstimator(Vectors query, WorkTimer timer, RequestMemory memory) {
        this.query = query;
        this.timer = timer;
        this.memory = memory;
        memory.countHeap(PROBE_BYTES * TABLES * PROBES_PER_TABLE * query.count());
        var hash = new CrossPolytopeHash(query.dimension());
        for (int i = 0; i < query.count(); i++) {
            timer.spend(PROBE_STEPS * TABLES * PROBES_PER_TABLE);
            probes.addAll(hash.probes(query.row(i)));
        }
    }

    /**
     * Returns an estimate for each row, which is 0 if no probed bucket contains the row.
     *
     * @param selectedRows the number of rows that a scan would score
     * @return null if the estimates would cost more than half of a scan, as when most vectors point
     *     in one direction
     */
    float @Nullable [] estimate(InvertedIndex index, int selectedRows) {
        double vectorsPerRow = (double) index.start(index.termCount()) / TABLES / index.size();
        double scanCost =
                (vectorsPerRow + ROW_COST_VECTORS)
                        * selectedRows
                        * query.count()
                        * query.dimension();
        double budget = scanCost / 2 - (double) LOOKUP_COST * probes.size();
        var terms = new int[probes.size()];
        for (int i = 0; i < terms.length && budget > 0; i++) {
            timer.spend(PROBE_STEPS);
            terms[i] = index.find(MultivectorIndexKey.term(probes.get(i).bucket()));
            if (terms[i] != TermDictionary.ABSENT)
                budget -= (double) POSTING_COST * index.count(terms[i]);
        }
        return budget > 0 ? sumWeights(index, terms) : null;
    }

    private float[] sumWeights(InvertedIndex index, int[] terms) {
        memory.countHeap((long) Float.BYTES * index.size() + index.size() / Byte.SIZE);
        var estimates = new float[index.size()];
        var seenInTable = new FixedBitSet(index.size());
        for (int i = 0; i < terms.length; i++) {
            if (i % PROBES_PER_TABLE == 0) seenInTable.clear();
            if (terms[i] == TermDictionary.ABSENT) continue;
            timer.spend(index.count(terms[i]));
            float weight = probes.get(i).weight();
            long end = index.end(terms[i]);
            for (long position = index.start(terms[i]); position < end; position++) {
                int row = index.row(position);
                if (!seenInTable.getAndSet(row)) estimates[row] += weight;
            }
        }
        return estimates;
    }
}
