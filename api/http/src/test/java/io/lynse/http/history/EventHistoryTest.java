package io.lynse.http.history;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Instant;
import java.time.InstantSource;
import java.util.List;

class EventHistoryTest {
    private final EventHistory history = new EventHistory("a", InstantSource.fixed(Instant.EPOCH));

    @Test
    void pagesForwardFromANumberOrReturnsTheNewest() {
        add(4);
        assertThat(numbers(history.newest(2))).containsExactly(4L, 5L);
        assertThat(numbers(history.newest(100))).containsExactly(1L, 2L, 3L, 4L, 5L);
        assertThat(numbers(history.after(1, 2))).containsExactly(2L, 3L);
        assertThat(history.after(1, 2).lastSeq()).isEqualTo(5);
        assertThat(numbers(history.after(99, 2))).isEmpty();
    }

    @Test
    void discardsTheOldestEvents() {
        add(EventHistory.EVENTS_MAX + 1);
        assertThat(numbers(history.after(0, Integer.MAX_VALUE)))
                .hasSize(EventHistory.EVENTS_MAX)
                .startsWith(3L);
    }

    private void add(int count) {
        for (int i = 0; i < count; i++)
            history.add(new ClusterEvent(ClusterEvent.EventType.NODE_UP, null, "b", "up"));
    }

    private static List<Long> numbers(EventHistory.Excerpt excerpt) {
        return excerpt.events().stream().map(EventHistory.Numbered::seq).toList();
    }
}
