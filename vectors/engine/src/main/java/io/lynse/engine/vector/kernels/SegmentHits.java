package io.lynse.engine.vector.kernels;

/**
 * The results from one segment, best first.
 *
 * @param rows the row ordinals
 * @param scores the score of each row, in the metric's own direction
 */
public record SegmentHits(int[] rows, float[] scores) {

    public static final SegmentHits NONE = new SegmentHits(new int[0], new float[0]);

    public SegmentHits {
        if (rows.length != scores.length) {
            throw new IllegalArgumentException(rows.length + " rows, " + scores.length + " scores");
        }
    }

    public int size() {
        return rows.length;
    }
}
