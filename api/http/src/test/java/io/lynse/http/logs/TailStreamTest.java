package io.lynse.http.logs;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.model.request.Deadline;
import io.lynse.query.api.RowSink;
import io.lynse.query.api.TailSession;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;

class TailStreamTest {

    private final ByteArrayOutputStream out = new ByteArrayOutputStream();
    private long nanos;

    /** Has one stored row and no live rows. Each poll advances the clock by five seconds. */
    private final class IdleSession implements TailSession {
        @Override
        public void catchUp(RowSink sink, Deadline deadline) {
            sink.accept(Map.of("x", List.of("a\n\nevent: b", Double.NaN)));
        }

        @Override
        public boolean poll(RowSink sink, Duration wait) {
            nanos += Duration.ofSeconds(5).toNanos();
            return true;
        }

        @Override
        public void close() {}
    }

    private final TailStream stream =
            new TailStream(new IdleSession(), out, () -> nanos, row -> row);

    @Test
    void lineBreaksAndNonFiniteNumbersKeepAMessageValid() {
        stream.catchUp(Deadline.after(Duration.ofMinutes(1)));
        assertThat(sent())
                .isEqualTo(
                        """
                        event: result
                        data: {"x":["a\\n\\nevent: b",null]}

                        event: catchup_done
                        data: {"count":1}

                        """);
    }

    @Test
    void sendsAHeartbeatEvery15SecondsAndClosesAfter24Hours() {
        stream.follow(() -> false, () -> false);
        assertThat(sent().lines().filter("event: heartbeat"::equals)).hasSize(24 * 60 * 4);
        assertThat(sent())
                .endsWith("event: close\ndata: {\"reason\":\"max_session_duration\"}\n\n");
    }

    @Test
    void endsWithoutAMessageWhenTheClientHasLeft() {
        stream.follow(() -> nanos > 0, () -> false);
        assertThat(sent()).isEmpty();
    }

    private String sent() {
        return out.toString(StandardCharsets.UTF_8);
    }
}
