package io.lynse.engine.multivector;

import io.lynse.engine.vector.codes.RandomRotation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;

/**
 * A locality-sensitive hash of a vector's direction. It needs no training, so a bucket means the
 * same in every segment. Not thread-safe.
 *
 * <p>The vector is padded, rotated and split into blocks. A block's hash is the closest vertex of
 * the cross-polytope: the position and sign of its largest component. Two blocks give the bucket in
 * one table. Buckets are numbered across all tables, in 16 bits.
 */
final class CrossPolytopeHash {

    static final int TABLES = 16;
    static final int PROBES_PER_TABLE = 16;

    private static final int BLOCK = 32;
    private static final int VERTICES = 2 * BLOCK;

    /** The weight of a bucket that is barely probed, in standard deviations of a component. */
    private static final float WEIGHT_MIN = 0.3f;

    /** Allows for rounding to float16 or bfloat16. */
    private static final double LENGTH_TOLERANCE = 0.01;

    /** A bucket near a query vector. A closer bucket has a higher weight. */
    record Probe(int bucket, float weight) {}

    private final RandomRotation rotation;
    private final float[] rotated;

    CrossPolytopeHash(int dimension) {
        rotated = new float[Math.max(2 * TABLES, Math.ceilDiv(dimension, BLOCK)) * BLOCK];
        rotation = new RandomRotation(rotated.length);
    }

    /** Returns whether the length is 1 or 0, so that it does not affect an inner product. */
    static boolean isNormalized(float[] vector) {
        double length = length(vector);
        return length == 0 || Math.abs(length - 1) <= LENGTH_TOLERANCE;
    }

    /** Returns the vector's bucket in each table. A zero vector has none. */
    int[] buckets(float[] vector) {
        if (!rotate(vector)) return new int[0];
        var buckets = new int[TABLES];
        for (int table = 0; table < TABLES; table++)
            buckets[table] = bucket(table, largest(2 * table), largest(2 * table + 1));
        return buckets;
    }

    /**
     * Returns {@link #PROBES_PER_TABLE} buckets for each table in turn, closest first. A zero
     * vector has none.
     */
    List<Probe> probes(float[] vector) {
        if (!rotate(vector)) return List.of();
        var probes = new ArrayList<Probe>();
        for (int table = 0; table < TABLES; table++) {
            List<Probe> closest = closestBuckets(table, PROBES_PER_TABLE + 1);
            float baseline = closest.getLast().weight - WEIGHT_MIN;
            for (Probe probe : closest.subList(0, PROBES_PER_TABLE))
                probes.add(new Probe(probe.bucket, probe.weight - baseline));
        }
        return probes;
    }

    private List<Probe> closestBuckets(int table, int count) {
        int[] first = largestFirst(2 * table);
        int[] second = largestFirst(2 * table + 1);
        var pairs = new ArrayList<Probe>();
        for (int i = 0; i < count; i++) {
            // At least (i + 1) * (j + 1) pairs are as close as this one.
            for (int j = 0; (i + 1) * (j + 1) <= count; j++) {
                float projection = Math.abs(rotated[first[i]]) + Math.abs(rotated[second[j]]);
                pairs.add(new Probe(bucket(table, first[i], second[j]), projection));
            }
        }
        pairs.sort(Comparator.comparingDouble(Probe::weight).reversed());
        return pairs.subList(0, count);
    }

    /** Fills {@link #rotated} with components of variance 1. Returns false for a zero vector. */
    private boolean rotate(float[] vector) {
        double length = length(vector);
        if (length == 0) return false;
        double scale = Math.sqrt(rotated.length) / length;
        for (int i = 0; i < vector.length; i++) rotated[i] = (float) (vector[i] * scale);
        Arrays.fill(rotated, vector.length, rotated.length, 0);
        rotation.apply(rotated);
        return true;
    }

    private int largest(int block) {
        int largest = block * BLOCK;
        for (int i = largest + 1; i < (block + 1) * BLOCK; i++) {
            if (Math.abs(rotated[i]) > Math.abs(rotated[largest])) largest = i;
        }
        return largest;
    }

    private int[] largestFirst(int block) {
        return IntStream.range(block * BLOCK, (block + 1) * BLOCK)
                .boxed()
                .sorted(Comparator.comparingDouble(i -> -Math.abs(rotated[i])))
                .mapToInt(Integer::intValue)
                .toArray();
    }

    private int bucket(int table, int first, int second) {
        return (table * VERTICES + vertex(first)) * VERTICES + vertex(second);
    }

    private int vertex(int component) {
        return component % BLOCK + (rotated[component] < 0 ? BLOCK : 0);
    }

    private static double length(float[] vector) {
        double squares = 0;
        for (float component : vector) squares += (double) component * component;
        return Math.sqrt(squares);
    }
}
