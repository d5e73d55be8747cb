package io.lynse.http.limit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.concurrent.atomic.AtomicLong;

class TimeSliceTest {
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
