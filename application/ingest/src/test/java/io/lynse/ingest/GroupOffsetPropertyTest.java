package io.lynse.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.events.extract.EpochTimes;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Random;

class GroupOffsetPropertyTest {
    private static final long SECOND = 1_000_000_000L;
    private static final int GROUPS = 12;

    private final long seed = Long.getLong("lynse.seed", 1);
    private final Random random = new Random(seed);
    private final long start = random.nextLong(1_000_000_000 * SECOND, 2_000_000_000 * SECOND);

    @Test
    void slicesSpreadSteadyAndPeriodicSenders() {
        var slices = new GroupOffset.TimeSlices(start);
        for (long period : new long[] {SECOND / 10, SECOND, 60 * SECOND, 3600 * SECOND}) {
            int[] events = new int[GROUPS];
            for (int n = 0; n < 1000 * GROUPS; n++)
                events[Math.floorMod(slices.of(start + n * period, true), GROUPS)]++;
            for (int count : events)
                assertThat(count).as("seed %d, period %d", seed, period).isBetween(900, 1100);
        }
    }

    @Test
    void eventsBeforeTheFirstSliceStayWithTheirHost() {
        var slices = new GroupOffset.TimeSlices(start);
        assertThat(slices.of(start - 1, true)).isZero();
        assertThat(slices.of(-start, true)).isZero();
        assertThat(slices.of(start, true)).isEqualTo(start / 4_294_967_296L);
    }

    @Test
    void aContinuedLogUsesAllGroupsAndKeepsEqualTimesInOne() {
        var offsets = new GroupOffset.Continued(EpochTimes.NONE, 0, 0);
        var offsetByTime = new HashMap<Long, Long>();
        long time = start;
        for (int request = 0; request < 500; request++) {
            for (int event = random.nextInt(1, 10); event > 0; event--) {
                if (random.nextInt(8) == 0) time += SECOND;
                long offset = offsets.of(time, true);
                assertThat(offsetByTime.computeIfAbsent(time, _ -> offset))
                        .as("seed %d", seed)
                        .isEqualTo(offset);
            }
            offsets = offsets.next(time, random.nextBoolean(), GROUPS);
        }
        assertThat(new HashSet<>(offsetByTime.values())).as("seed %d", seed).hasSize(GROUPS);
    }

    @Test
    void anArrivalTimeNeverSelectsTheGroupOfAContinuation() {
        var offsets = new GroupOffset.Continued(start, 1, 2);
        assertThat(offsets.of(start, true)).isEqualTo(1);
        assertThat(offsets.of(start, false)).isEqualTo(2);
    }
}
