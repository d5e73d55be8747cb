package io.lynse.qdrant.rest;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.memory.RequestMemory;
import io.qdrant.client.grpc.Collections.StrictModeConfig;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.io.ByteArrayInputStream;
import java.nio.charset.StandardCharsets;

class ConfigReaderTest {
    @Test
    void onlyUnknownStrictModeSettingsAreLogged() {
        var logger = (Logger) LoggerFactory.getLogger(ConfigReader.class);
        var appender = new ListAppender<ILoggingEvent>();
        appender.start();
        logger.addAppender(appender);
        try {
            read("{'enabled':true,'require_tenant_filter':true,'unset':null}");
            assertThat(read("{'max_timeout':9,'max_timout':1}").getMaxTimeout()).isEqualTo(9);
        } finally {
            logger.detachAppender(appender);
        }

        assertThat(appender.list)
                .extracting(event -> event.getKeyValuePairs().getFirst().value)
                .containsExactly("max_timout");
    }

    private static StrictModeConfig read(String json) {
        byte[] body = json.replace('\'', '"').getBytes(StandardCharsets.UTF_8);
        var limits = StrictModeConfig.newBuilder();
        RequestReader.read(
                limits,
                JsonNode.parse(
                        new ByteArrayInputStream(body),
                        body.length,
                        RequestMemory.unbounded(),
                        false));
        return limits.build();
    }
}
