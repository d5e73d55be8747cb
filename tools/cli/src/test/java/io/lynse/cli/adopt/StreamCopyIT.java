package io.lynse.cli.adopt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.cli.client.LogsClient;
import io.lynse.cli.client.LynseClient;
import io.lynse.cli.demo.StubCoordinator;
import io.lynse.cli.demo.StubCoordinator.Request;
import io.lynse.cli.demo.StubCoordinator.Response;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The comparison of two streams, against servers that keep their events in a list. */
class StreamCopyIT {
    private static final JsonMapper JSON = JsonMapper.shared();
    private static final List<JsonNode> EVENTS =
            List.of(
                    event(1, "a"),
                    event(2, "same"),
                    event(2, "same"),
                    event(2, "b"),
                    event(2, "same"),
                    event(3, "c"),
                    event(4, "d"));

    private final FakeStream source = new FakeStream();
    private final FakeStream destination = new FakeStream();

    StreamCopyIT() throws IOException {
        source.events.addAll(EVENTS);
    }

    @AfterEach
    void stop() {
        for (FakeStream each : List.of(source, destination)) {
            each.endpoint.close();
            each.server.close();
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 100})
    void copiesEachEventAsOftenAsTheDestinationLacksIt(int windowEvents) {
        destination.events.addAll(List.of(event(2, "same"), event(2, "other"), event(3, "c")));

        copy(windowEvents).run();

        assertThat(copy(windowEvents).verify())
                .isEqualTo(new Comparison("stream app", "events", 7, 8, 0, 0));
        assertThat(destination.events).filteredOn(event(2, "same")::equals).hasSize(3);
    }

    @Test
    void aQueryThatTimesOutAmongEqualTimesIsContinued() {
        source.rowsBeforeTimeout = 3;

        copy(100).run();

        assertThat(destination.events).isEqualTo(EVENTS);
    }

    @Test
    void anotherOrderOfEqualTimesAfterATimeoutCausesNoDuplicate() {
        source.rowsBeforeTimeout = 4;
        source.afterQuery = () -> Collections.swap(source.events, 3, 4);

        assertThatThrownBy(copy(100)::run).isInstanceOf(AdoptionFailedException.class);
        copy(100).run();

        assertThat(destination.events).containsExactlyInAnyOrderElementsOf(EVENTS);
    }

    @Test
    void refusedEventsAreReportedAsMissing() {
        destination.server.on(
                "/api/v1/ingest",
                _ ->
                        Response.error(
                                400,
                                "{\"error\":{\"code\":\"VALIDATION_ERROR\",\"message\":\"too"
                                        + " large\"}}"));

        copy(100).run();

        assertThat(copy(100).verify())
                .isEqualTo(new Comparison("stream app", "events", 7, 0, 7, 0));
    }

    @Test
    void equalCountsDoNotHideAMissingEventAndADuplicate() {
        destination.events.addAll(EVENTS);
        destination.events.set(0, event(4, "d"));

        assertThat(copy(100).verify())
                .isEqualTo(new Comparison("stream app", "events", 7, 7, 1, 1));
    }

    private StreamCopy copy(int windowEvents) {
        var silent = new PrintWriter(Writer.nullWriter());
        return new StreamCopy(
                source.endpoint,
                destination.endpoint,
                "app",
                windowEvents,
                new AdoptionPrinter(silent, silent));
    }

    private static JsonNode event(int second, String line) {
        String time = Instant.ofEpochSecond(second).toString();
        return JSON.valueToTree(Map.of("_time", time, "_raw", line, "index", "app"));
    }

    private static final class FakeStream {
        final List<JsonNode> events = new CopyOnWriteArrayList<>();
        final StubCoordinator server = new StubCoordinator();
        final Endpoint endpoint =
                new Endpoint(
                        "side",
                        new LynseClient(server.uri(), null, Duration.ofMinutes(1)),
                        new LogsClient(server.uri(), null));
        volatile int rowsBeforeTimeout = Integer.MAX_VALUE;
        volatile Runnable afterQuery = () -> {};

        FakeStream() throws IOException {
            server.on("/api/v1/query", _ -> ok("{\"data\":{\"rows\":[[" + events.size() + "]]}}"))
                    .on("/api/v1/query/stream", this::query)
                    .on("/api/v1/ingest", this::ingest);
        }

        private Response ingest(Request request) {
            JSON.readTree(request.text()).forEach(events::add);
            return ok("{\"data\":{\"failed\":0}}");
        }

        private Response query(Request request) {
            String from = JSON.readTree(request.text()).path("from").stringValue("");
            var lines = new StringBuilder();
            events.stream()
                    .filter(event -> event.path("_time").stringValue().compareTo(from) >= 0)
                    .sorted(Comparator.comparing(event -> event.path("_time").stringValue()))
                    .limit(rowsBeforeTimeout)
                    .forEach(event -> lines.append(event).append('\n'));
            afterQuery.run();
            boolean timedOut = rowsBeforeTimeout < events.size();
            rowsBeforeTimeout = Integer.MAX_VALUE;
            lines.append(
                    timedOut ? "{\"__error\":{\"code\":\"QUERY_TIMEOUT\"}}" : "{\"__meta\":{}}");
            return ok(lines + "\n");
        }

        private static Response ok(String body) {
            return new Response(200, body.getBytes(StandardCharsets.UTF_8));
        }
    }
}
