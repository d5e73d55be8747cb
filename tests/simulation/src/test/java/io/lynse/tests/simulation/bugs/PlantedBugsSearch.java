package io.lynse.tests.simulation.bugs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.tests.oracle.Violation;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Finds the first seed that detects each planted bug. Run it with {@code mvn -Pplanted-bugs
 * verify}, and select bugs with {@code -Dlynse.bugs=a,b}.
 */
class PlantedBugsSearch {

    private static final int SEEDS_MAX = Integer.getInteger("lynse.seeds", 5_000);

    /** Bugs that directly lose acknowledged writes must be detected by an early seed. */
    private static final List<String> EASILY_DETECTED =
            List.of("ackBeforeFsync", "dropBeforeMarkStale", "unknownIsSuccess", "promoteStale");

    private static final int EASILY_DETECTED_SEED_MAX = 200;

    static Set<String> bugs() {
        String selected = System.getProperty("lynse.bugs", "");
        return selected.isEmpty()
                ? PlantedBugs.ALL.keySet()
                : new TreeSet<>(List.of(selected.split(",")));
    }

    @ParameterizedTest
    @MethodSource("bugs")
    void isFound(String bug) throws InterruptedException {
        // Threads take seeds in order, so none is far ahead when the first one detects the bug.
        var next = new AtomicLong(1);
        var found = new ConcurrentSkipListMap<Long, String>();
        var threads = new ArrayList<Thread>();
        for (int i = 0; i < Runtime.getRuntime().availableProcessors(); i++) {
            threads.add(
                    Thread.ofPlatform()
                            .start(() -> {
                                for (long seed = next.getAndIncrement();
                                        seed <= SEEDS_MAX && found.isEmpty();
                                        seed = next.getAndIncrement()) {
                                    trySeed(bug, seed, found);
                                }
                            }));
        }
        for (Thread thread : threads) thread.join();
        System.out.println(
                bug
                        + (found.isEmpty()
                                ? " not found"
                                : " found by seed "
                                        + found.firstKey()
                                        + ": "
                                        + found.firstEntry().getValue()));
        assertThat(found).isNotEmpty();
        if (EASILY_DETECTED.contains(bug)) {
            assertThat(found.firstKey()).isLessThanOrEqualTo(EASILY_DETECTED_SEED_MAX);
        }
    }

    private static void trySeed(String bug, long seed, Map<Long, String> found) {
        try {
            PlantedBugs.run(bug, seed);
        } catch (Violation violation) {
            found.put(seed, String.valueOf(violation.getMessage()));
        } catch (IllegalArgumentException | IllegalStateException | AssertionError internalCheck) {
            // The state machine's own checks stopped the run, so this seed does not test an
            // invariant.
        }
    }
}
