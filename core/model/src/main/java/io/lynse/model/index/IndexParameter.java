package io.lynse.model.index;

import io.lynse.model.index.IndexMode.Family;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;

/** An index build parameter, with its valid range and the index families to which it applies. */
public enum IndexParameter {
    /**
     * The number of neighbors per node on the upper levels of the graph. The lowest level has twice
     * as many.
     */
    M(1, 512, Family.HNSW),
    /** The number of candidates considered when choosing the neighbors of a new node. */
    EF_CONSTRUCTION(1, 3_200, Family.HNSW),
    /** The minimum number of candidates that a search keeps. */
    EF_SEARCH(1, Integer.MAX_VALUE, Family.HNSW),
    MAX_LEVEL(1, Integer.MAX_VALUE, Family.HNSW),
    R(1, Integer.MAX_VALUE, Family.DISKANN),
    L(1, Integer.MAX_VALUE, Family.DISKANN),
    ALPHA(Family.DISKANN),
    MAX_DEGREE(1, Integer.MAX_VALUE, Family.DISKANN),
    N_CLUSTERS(1, Integer.MAX_VALUE, Family.IVF, Family.SPANN),
    N_CENTROIDS(1, Integer.MAX_VALUE, Family.IVF, Family.SPANN),
    NPROBE(1, Integer.MAX_VALUE, Family.IVF, Family.SPANN),
    REPLICA_COUNT(1, Integer.MAX_VALUE, Family.SPANN),
    /** With 1, the graph stays memory-mapped, and searches traverse it with one-bit codes. */
    ON_DISK(0, 1, Family.HNSW, Family.DISKANN);

    private static final double REAL_MIN = 1;

    private final boolean integer;
    private final int min;
    private final int max;
    private final Set<Family> families;

    IndexParameter(int min, int max, Family... families) {
        integer = true;
        this.min = min;
        this.max = max;
        this.families = Set.of(families);
    }

    /** Declares a real-valued parameter. */
    IndexParameter(Family family) {
        integer = false;
        min = 0;
        max = 0;
        families = Set.of(family);
    }

    /** Returns the name that clients use. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }

    public static Optional<IndexParameter> named(String text) {
        return Arrays.stream(values()).filter(each -> each.text().equals(text)).findFirst();
    }

    public boolean appliesTo(Family family) {
        return families.contains(family);
    }

    /** Returns whether JSON has a boolean for the parameter, which is stored as 0 or 1. */
    public boolean isFlag() {
        return this == ON_DISK;
    }

    /** Returns the nearest valid value of an integer parameter. */
    public int clamp(long value) {
        return Math.clamp(value, min, max);
    }

    boolean isInteger() {
        return integer;
    }

    /**
     * Returns whether the value is valid: an integer within the bounds or, for a real-valued
     * parameter, a finite number of at least the minimum.
     */
    boolean allows(Object value) {
        if (!integer) {
            return value instanceof Number number
                    && number.doubleValue() >= REAL_MIN
                    && Double.isFinite(number.doubleValue());
        }
        return (value instanceof Long || value instanceof Integer)
                && ((Number) value).longValue() >= min
                && ((Number) value).longValue() <= max;
    }

    /** Describes the valid values, for error messages. */
    String requirement() {
        if (isFlag()) return text() + " must be true or false";
        return integer
                ? text() + " must be an integer between " + min + " and " + max
                : text() + " must be a finite value >= " + REAL_MIN;
    }
}
