package io.lynse.tests.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.oracle.Violation;

import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.stream.LongStream;

/**
 * Runs consecutive seeds of a simulation, and adds up their event counts. {@code -Dlynse.seeds=N}
 * runs N seeds starting at {@code -Dlynse.seed=S}. {@code -Dlynse.trace=true} prints the trace.
 */
public final class SeedRuns {

    private static final long FIRST_SEED = Long.getLong("lynse.seed", 1);
    private static final boolean TRACE = Boolean.getBoolean("lynse.trace");

    /** Runs one seed, and returns how often each kind of event occurred. */
    public interface Run<E> {
        Map<E, Integer> execute(long seed, boolean printTrace);
    }

    private SeedRuns() {}

    /**
     * Asserts that no seed fails. From {@code defaultSeeds} seeds on, it also asserts that every
     * kind of event has occurred, so that no check passes for lack of input.
     */
    public static <E extends Enum<E>> void assertAllPass(
            String name, int defaultSeeds, Class<E> kinds, Run<E> run) {
        int count = Integer.getInteger("lynse.seeds", defaultSeeds);
        var totals = new ConcurrentSkipListMap<E, Integer>();
        var failures = new ConcurrentSkipListMap<Long, RuntimeException>();
        LongStream seeds = LongStream.range(FIRST_SEED, FIRST_SEED + count);
        (TRACE ? seeds : seeds.parallel())
                .forEach(seed -> {
                    try {
                        run.execute(seed, TRACE)
                                .forEach((kind, n) -> totals.merge(kind, n, Integer::sum));
                    } catch (RuntimeException failure) {
                        failures.put(seed, failure);
                    }
                });
        failures.forEach((seed, cause) -> {
            System.out.println("seed " + seed + ": " + cause);
            if (!(cause instanceof Violation)) cause.printStackTrace(System.out);
        });
        totals.forEach((kind, total) -> System.out.printf("%-42s total %d%n", kind, total));
        System.out.printf(
                "%s: %d passed, %d failed%n", name, count - failures.size(), failures.size());
        assertThat(failures.keySet()).as("failed seeds").isEmpty();
        if (count >= defaultSeeds) assertThat(totals).containsOnlyKeys(kinds.getEnumConstants());
    }
}
