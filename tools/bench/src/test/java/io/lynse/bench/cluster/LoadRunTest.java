package io.lynse.bench.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

class LoadRunTest {

    private static final String HELLO = "HTTP/1.1 200 OK\r\ncontent-LENGTH: 5\r\n\r\nhello";

    private static final String CHUNKS = "2;x\r\nhe\r\n3\r\nllo\r\n0\r\n\r\n";

    @ParameterizedTest
    @ValueSource(
            strings = {
                HELLO,
                "HTTP/1.1 200 \r\nTransfer-Encoding: chunked\r\n\r\n" + CHUNKS,
                "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.0 200 OK\r\nContent-Length: 5\r\n\r\nhello",
                "HTTP/1.0 200 OK\r\n\r\nhello"
            })
    void readsEveryFramingAndReconnectsOnlyIfRequired(String response) throws Exception {
        try (var server = new ScriptedServer(_ -> response)) {
            LoadRun.Outcome outcome = run(server, LoadRun.Schedule.once(3), Duration.ofMinutes(1));

            assertThat(outcome.succeeded()).isEqualTo(3);
            assertThat(outcome.responses().get(0))
                    .asString(StandardCharsets.UTF_8)
                    .isEqualTo("hello");
            boolean closes = response.startsWith("HTTP/1.0") || response.contains("close");
            assertThat(server.connections).hasValue(closes ? 3 : 1);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "HTTP/1.1 503 Unavailable\r\nContent-Length: 0\r\n\r\n",
                "HTTP/1.0 200 OK\r\nContent-Length: 9\r\n\r\ncut",
                "HTTP/1.1 200 OK\r\nContent-Length: 99999999999\r\n\r\n",
                "220 mail server ready\r\n"
            })
    void countsFailuresWithoutRecordingTheirLatency(String response) throws Exception {
        try (var server = new ScriptedServer(_ -> response)) {
            LoadRun.Outcome outcome = run(server, LoadRun.Schedule.once(3), Duration.ofMinutes(1));

            assertThat(outcome.errors()).isEqualTo(3);
            assertThat(outcome.firstError()).isNotBlank();
            assertThat(outcome.latencyMicros().getTotalCount()).isZero();
        }
    }

    @Test
    void silentServerTimesOut() throws Exception {
        try (var server = new ScriptedServer(_ -> "")) {
            assertThat(run(server, LoadRun.Schedule.once(1), Duration.ofMillis(1)).firstError())
                    .contains("no response");
        }
    }

    @Test
    void openLoopRecordsRequestsThatWereDueButNotSent() throws Exception {
        try (var server = new ScriptedServer(_ -> HELLO)) {
            // One connection cannot complete a request every nanosecond.
            LoadRun.Outcome outcome =
                    run(server, new LoadRun.Schedule(100_000, 100_000, 1e9), Duration.ofMinutes(1));

            assertThat(outcome.unsent()).isPositive().isEqualTo(100_000 - outcome.succeeded());
            assertThat(outcome.latencyMicros().getTotalCount()).isEqualTo(100_000);
        }
    }

    private static LoadRun.Outcome run(
            ScriptedServer server, LoadRun.Schedule schedule, Duration timeout) throws Exception {
        var target = new LoadTarget(server.url(), null, timeout);
        return LoadRun.run(
                target, List.of(target.post("/search", BodyFormat.JSON, new byte[2])), 1, schedule);
    }
}
