package io.lynse.net;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

class RejectionLogTest {

    @Test
    void warnsAboutOneRejectionPerMinute() {
        var logger = (Logger) LoggerFactory.getLogger(RejectionLogTest.class);
        var appender = new ListAppender<ILoggingEvent>();
        appender.start();
        logger.addAppender(appender);
        var now = new AtomicLong();
        var rejections = new RejectionLog(logger, "rejected", now::get);

        rejections.warn("first", "no key");
        now.set(TimeUnit.SECONDS.toNanos(59));
        rejections.warn("second", "no key");
        now.set(TimeUnit.SECONDS.toNanos(60));
        rejections.warn("third", "no key");

        assertThat(appender.list)
                .extracting(event -> event.getKeyValuePairs().getFirst().value)
                .containsExactly("first", "third");
    }
}
