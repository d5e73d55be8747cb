package io.lynse.http.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.http.meter.RequestActivity;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;

class ActivityHistoryTest {
    private final RequestActivity activity = new RequestActivity(new SimpleMeterRegistry());
    private final ActivityHistory history = new ActivityHistory(activity);

    @Test
    void ratesUseTheMeasuredInterval() {
        activity.recordRows(100);
        history.sample(10, Duration.ofSeconds(8));
        assertThat(history.after(0).getFirst().toJson())
                .containsEntry("time", 10L)
                .containsEntry("rows_per_second", 12.5)
                .containsEntry("write_p50_ms", null);
    }

    @Test
    void keepsOneHour() {
        for (int time = 5; time <= 4000; time += 5) history.sample(time, ActivityHistory.INTERVAL);
        assertThat(times(0)).hasSize(720).startsWith(405L);
        assertThat(times(3990)).containsExactly(3995L, 4000L);
    }

    @Test
    void timesIncreaseAfterTheClockIsSetBack() {
        for (long time : List.of(5L, 10L, 15L, 10L)) history.sample(time, ActivityHistory.INTERVAL);
        assertThat(times(0)).containsExactly(5L, 10L);
    }

    private List<Long> times(long after) {
        return history.after(after).stream().map(ActivitySample::epochSecond).toList();
    }
}
