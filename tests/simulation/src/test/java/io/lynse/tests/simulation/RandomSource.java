package io.lynse.tests.simulation;

import java.util.SplittableRandom;

/**
 * An independent stream of random numbers. What one component draws does not affect any other
 * component.
 */
public final class RandomSource {

    private final SplittableRandom random;

    /**
     * Creates a stream.
     *
     * @param component the component's name; it is part of the seed, so changing it changes every
     *     run
     */
    RandomSource(long seed, String component) {
        random =
                new SplittableRandom(
                        seed * 0x9E3779B97F4A7C15L ^ component.hashCode() * 0xD1B54A32D192ED03L);
    }

    /** Returns a uniform value in {@code [from, to)}. */
    public long between(long from, long to) {
        return from >= to ? from : random.nextLong(from, to);
    }

    public int below(int bound) {
        return random.nextInt(bound);
    }

    public boolean chance(double probability) {
        return probability > 0 && random.nextDouble() < probability;
    }

    public double fraction() {
        return random.nextDouble();
    }
}
