package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.concurrent.atomic.AtomicLong;

class TimeSliceTest {
    @Test
    void aLargeBodyPausesLongerOnlyWhileTheCarriersAreBusy() {
        var nanos = new AtomicLong();
        var queueNanos = new AtomicLong(10_000_000);
        var pauses = new ArrayList<Long>();
        TimeSlice slice =
                TimeSlice.forBody(
                        nanos::get,
                        pause -> {
                            pauses.add(pause);
                            nanos.addAndGet(pause + queueNanos.get());
                        });

        for (int i = 0; i < 40; i++) {
            if (i == 29) queueNanos.set(100_000);
            nanos.addAndGet(2_000_000);
            assertThat(slice.pauseIfExpired()).isTrue();
        }

        assertThat(pauses.subList(0, 25)).containsOnly(1_000L);
        assertThat(pauses.subList(25, 30)).containsOnly(40_000_000L);
        assertThat(pauses.subList(30, 40)).containsOnly(1_000L);
    }

    @Test
    void pausesOncePerMillisecond() {
        var nanos = new AtomicLong(5_000_000);
        var slice = new TimeSlice(nanos::get);

        nanos.addAndGet(999_999);
        assertThat(slice.pauseIfExpired()).isFalse();
        nanos.addAndGet(1);
        assertThat(slice.pauseIfExpired()).isTrue();
        nanos.addAndGet(999_999);
        assertThat(slice.pauseIfExpired()).isFalse();
        nanos.addAndGet(1);
        assertThat(slice.pauseIfExpired()).isTrue();
    }
}
