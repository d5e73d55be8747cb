package io.lynse.coordinator.routing;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.ShardGroupId;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;

class SlowRequestLogTest {

    private static final ShardGroupId SG0 = new ShardGroupId("sg0");

    private final AtomicLong now = new AtomicLong();
    private final SlowRequestLog requests = new SlowRequestLog(now::get);
    private final ListAppender<ILoggingEvent> appender = new ListAppender<>();

    @BeforeEach
    void listen() {
        appender.start();
        logger().addAppender(appender);
    }

    @AfterEach
    void stop() {
        logger().detachAppender(appender);
    }

    @Test
    void logsTheFailuresOfASlowRequest() {
        simulateSlowRequest(SG0, 3_000);
        assertThat(appender.list)
                .singleElement()
                .satisfies(event ->
                        assertThat(event.getKeyValuePairs().toString())
                                .contains("sg0", "3000", "connection refused=2"));
    }

    @Test
    void rateLimitsPerGroup() {
        for (int i = 0; i < 5; i++) simulateSlowRequest(SG0, 3_000);
        assertThat(appender.list).as("at most two messages in 15 s").hasSize(2);
        simulateSlowRequest(new ShardGroupId("sg1"), 3_000);
        assertThat(appender.list).hasSize(3);
    }

    /** A request can be slow without waiting for retries. */
    @Test
    void doesNotLogASlowFinalAttempt() {
        try (var request = requests.begin(SG0)) {
            request.recordFailure(new LynseError.Unavailable("connection refused", Duration.ZERO));
            now.addAndGet(Duration.ofMinutes(1).toNanos());
        }
        simulateSlowRequest(SG0, 2_900);
        assertThat(appender.list).isEmpty();
    }

    private void simulateSlowRequest(ShardGroupId group, long millis) {
        try (var request = requests.begin(group)) {
            for (int i = 0; i < 2; i++) {
                now.addAndGet(Duration.ofMillis(millis / 2).toNanos());
                request.recordFailure(
                        new LynseError.Unavailable("connection refused", Duration.ZERO));
            }
        }
    }

    private static Logger logger() {
        return (Logger) LoggerFactory.getLogger(SlowRequestLog.class);
    }
}
