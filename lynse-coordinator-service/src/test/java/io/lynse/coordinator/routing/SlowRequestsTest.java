package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import io.lynse.error.LynseError;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

class SlowRequestsTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");

    private final AtomicLong now = new AtomicLong();
    private final SlowRequests requests = new SlowRequests(now::get);
    private final ListAppender<ILoggingEvent> told = new ListAppender<>();

    @BeforeEach
    void listen() {
        told.start();
        logger().addAppender(told);
    }

    @AfterEach
    void stop() {
        logger().detachAppender(told);
    }

    @Test
    void whatARequestWaitedForIsTold() {
        waits(SG0, 3_000);
        assertThat(told.list).singleElement().satisfies(event -> assertThat(event.getKeyValuePairs().toString())
                .contains("sg0", "3000", "connection refused=2"));
    }

    @Test
    void whereOneWaitsManyDo() {
        for (int i = 0; i < 5; i++) waits(SG0, 3_000);
        assertThat(told.list).as("at most two messages in 15 s").hasSize(2);
        waits(new ShardGroupId("sg1"), 3_000);
        assertThat(told.list).hasSize(3);
    }

    /** A request can be slow without waiting for retries. */
    @Test
    void anAnswerThatTakesLongAfterAShortWaitIsNoNews() {
        try (var request = requests.begin(SG0)) {
            request.failed(new LynseError.Unavailable("connection refused", Duration.ZERO));
            now.addAndGet(Duration.ofMinutes(1).toNanos());
        }
        waits(SG0, 2_900);
        assertThat(told.list).isEmpty();
    }

    private void waits(ShardGroupId group, long millis) {
        try (var request = requests.begin(group)) {
            for (int i = 0; i < 2; i++) {
                now.addAndGet(Duration.ofMillis(millis / 2).toNanos());
                request.failed(new LynseError.Unavailable("connection refused", Duration.ZERO));
            }
        }
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(SlowRequests.class);
    }
}
