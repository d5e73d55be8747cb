package io.lynse.http.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.settings.LogApiSettings;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.events.extract.EpochTimes;
import io.lynse.http.limit.ParsePacer;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.IngestMeters;
import io.lynse.ingest.IngestProtocol;
import io.lynse.ingest.InvalidIndexException;
import io.lynse.ingest.RetryKeys;
import io.lynse.ingest.StreamBuckets;
import io.lynse.ingest.TextSlice;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.junit.jupiter.api.Test;
import org.springframework.boot.context.properties.bind.Binder;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Checks that work which stores few events or none still reaches the pacer. */
class ParsePacingTest {
    private static final EventOrigin ORIGIN = new EventOrigin("main", null, null, null);

    /** The pacer reads its clock once for each chance to pause. */
    private final AtomicLong clockReads = new AtomicLong();

    private final ParsePacer pacer = new ParsePacer(clockReads::incrementAndGet);
    private final MemoryBudget heap = new MemoryBudget("on the heap", 1 << 30);

    @Test
    void refusedEventsCanPause() throws IOException {
        IngestRequest request = request(Duration.ofHours(1));

        for (int i = 0; i < 1000; i++) request.fail("invalid");

        assertThat(clockReads).hasValueGreaterThan(10);
    }

    @Test
    void eachLargeEventCanPause() throws IOException, InvalidIndexException {
        IngestRequest request = request(Duration.ofHours(1));

        for (int i = 0; i < 20; i++) {
            request.start(TextSlice.of("a"));
            request.add(EpochTimes.NONE, ORIGIN.with(null, null, "x".repeat(50_000), null));
        }

        assertThat(clockReads).hasValueGreaterThan(20);
    }

    @Test
    void parsingStopsAtTheDeadline() throws IOException {
        IngestRequest request = request(Duration.ZERO);

        assertThatThrownBy(
                        () -> {
                            for (int i = 0; i < 1000; i++) request.fail("invalid");
                        })
                .isInstanceOfSatisfying(
                        LynseException.class,
                        failure ->
                                assertThat(failure.error())
                                        .isInstanceOf(LynseError.Unavailable.class));
    }

    @Test
    void theFieldsOfARefusedEventAreCharged() throws IOException {
        IngestRequest request = request(Duration.ofHours(1));
        var line = new StringBuilder();
        for (int i = 0; i < 10_000; i++) line.append(" k").append(i).append("=1");

        request.parser().parse(request.start(TextSlice.of(line.toString())));
        request.fail("invalid");

        assertThat(heap.usedBytes()).isGreaterThan(10_000 * 256);
    }

    private IngestRequest request(Duration timeout) throws IOException {
        Map<String, Object> attributes =
                Map.of(
                        ParsePacer.class.getName(),
                        pacer,
                        RequestMemory.class.getName(),
                        new RequestMemory(heap, heap));
        return new IngestRequest(
                fake(HttpServletRequest.class, attributes),
                fake(HttpServletResponse.class, Map.of()),
                new ListenerBackend(),
                ActiveLogSettings.of(
                        new Binder(List.of()).bindOrCreate("logs", LogApiSettings.class)),
                new RetryKeys(),
                new StreamBuckets(System::nanoTime),
                _ -> true,
                IngestMeters.register(new SimpleMeterRegistry(), IngestProtocol.RAW),
                Deadline.after(timeout));
    }

    /** Returns a request or a response that has only attributes. */
    private static <T> T fake(Class<T> type, Map<String, Object> attributes) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, arguments) ->
                                switch (method.getName()) {
                                    case "getAttribute" -> attributes.get(arguments[0]);
                                    case "getContentLengthLong" -> -1L;
                                    case "getRequestURI", "getRemoteAddr" -> "";
                                    case "getHeaders" -> Collections.emptyEnumeration();
                                    default -> null;
                                }));
    }
}
