package io.lynse.model.attachment;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import java.util.List;
import java.util.stream.IntStream;

/**
 * The document frequencies of the indices of one sparse query. The statistics of shard groups add
 * up to those of the collection. A search's filter does not affect them.
 *
 * @param rows the number of live rows in which the searched sparse vector is not empty
 * @param frequencies for each component of the query, the number of those rows that have its index
 */
public record SparseStatistics(long rows, List<Long> frequencies) {

    public SparseStatistics {
        frequencies = List.copyOf(frequencies);
        for (long frequency : frequencies) {
            if (frequency < 0 || frequency > rows) {
                throw new IllegalArgumentException(
                        "a frequency must be between 0 and " + rows + ": " + frequency);
            }
        }
    }

    /** Adds the statistics of other rows for the same query. */
    public SparseStatistics plus(SparseStatistics other) {
        requireComponents(other.frequencies.size());
        return new SparseStatistics(
                rows + other.rows,
                IntStream.range(0, frequencies.size())
                        .mapToObj(i -> frequencies.get(i) + other.frequencies.get(i))
                        .toList());
    }

    /**
     * Multiplies each value of the query by {@code ln((rows - df + 0.5) / (df + 0.5) + 1)}, where
     * df is the frequency of its index. The factor is always positive.
     *
     * @throws LynseException InvalidArgument if a product exceeds the range of float32
     */
    public SparseVector applyIdf(SparseVector query) {
        requireComponents(query.size());
        var indices = new long[query.size()];
        var values = new float[query.size()];
        for (int i = 0; i < values.length; i++) {
            long frequency = frequencies.get(i);
            double idf = StrictMath.log1p((rows - frequency + 0.5) / (frequency + 0.5));
            indices[i] = query.index(i);
            values[i] = (float) (query.value(i) * idf);
            if (!Float.isFinite(values[i])) {
                throw new LynseException(
                        LynseError.invalid(
                                "vector",
                                "vector: the value at index "
                                        + indices[i]
                                        + " exceeds the range of float32 after IDF weighting;"
                                        + " use smaller values"));
            }
        }
        return SparseVector.keepingZeros(indices, values);
    }

    private void requireComponents(int components) {
        if (components != frequencies.size()) {
            throw new IllegalArgumentException(
                    "expected " + frequencies.size() + " components, got " + components);
        }
    }
}
