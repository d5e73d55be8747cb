package io.lynse.cli.adopt;

import io.lynse.cli.client.LogRequestException;
import io.lynse.cli.ingest.BatchSender;
import io.lynse.events.query.QueryBuilder;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Copies the events that a log stream of the destination lacks.
 *
 * <p>Events have no ids, so the two sides are compared as multisets of their contents. An event
 * that the source has three times and the destination once is copied twice. The comparison proceeds
 * in windows of time, which bounds its temporary file.
 */
final class StreamCopy {
    private static final String EVENTS = "events";
    private static final int BATCH_CHARS = 2 << 20;
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);

    /** The number of the destination's events at which a window ends. */
    static final int WINDOW_EVENTS = 1_000_000;

    private final Endpoint source;
    private final Endpoint destination;
    private final String stream;
    private final String name;
    private final int windowEvents;
    private final Adoption.Listener listener;

    StreamCopy(
            Endpoint source,
            Endpoint destination,
            String stream,
            int windowEvents,
            Adoption.Listener listener) {
        this.source = source;
        this.destination = destination;
        this.stream = stream;
        this.name = "stream " + stream;
        this.windowEvents = windowEvents;
        this.listener = listener;
    }

    void run() {
        Map<String, ?> count = Map.of("q", QueryBuilder.from(stream).pipe("stats count").text());
        long total =
                source.json(() -> source.client().callForBytes("/api/v1/query", count))
                        .at("/data/rows/0/0")
                        .asLong();
        var pass = new Pass();
        var batch = new Batch();
        pass.run(event -> {
            if (!batch.add(event, pass.inSource)) return;
            listener.onProgress(name, EVENTS, pass.inSource, Math.max(1, total));
        });
        batch.send();
        if (total > 0) listener.onProgress(name, EVENTS, pass.inSource, total);
        listener.onStream(name, batch.stored, pass.inSource - pass.missing);
    }

    /** Reads both sides again, and compares them. */
    Comparison verify() {
        var pass = new Pass();
        pass.run(_ -> {});
        return new Comparison(
                name, EVENTS, pass.inSource, pass.inDestination, pass.missing, pass.duplicates);
    }

    /** One comparison of the whole stream. */
    private final class Pass {
        long inSource;
        long inDestination;
        long missing;
        long duplicates;

        /** The exclusive end of the current window, or null in the last window. */
        private @Nullable Instant end;

        private @Nullable Instant lastTime;

        /** Passes each event that the destination lacks to the consumer, in the source's order. */
        void run(Consumer<JsonNode> missingEvents) {
            do {
                Instant start = end;
                try (var present = new HashCounts()) {
                    readDestination(start, present);
                    readSource(start, present, missingEvents);
                    duplicates += present.surplus();
                }
            } while (end != null);
        }

        private void readDestination(@Nullable Instant start, HashCounts present) {
            long full = inDestination + windowEvents;
            end = null;
            EventScan.run(
                    destination,
                    stream,
                    start,
                    (time, event) -> {
                        if (inDestination >= full && !time.equals(lastTime)) {
                            end = time;
                            return false;
                        }
                        lastTime = time;
                        inDestination++;
                        present.add(content(event));
                        return true;
                    });
        }

        private void readSource(
                @Nullable Instant start, HashCounts present, Consumer<JsonNode> missingEvents) {
            EventScan.run(
                    source,
                    stream,
                    start,
                    (time, event) -> {
                        if (end != null && !time.isBefore(end)) return false;
                        inSource++;
                        if (!present.take(content(event))) {
                            missing++;
                            missingEvents.accept(event);
                        }
                        return true;
                    });
        }
    }

    /** The events of the next request to the destination. */
    private final class Batch {
        private final BatchSender sender =
                new BatchSender(destination.logs(), Map.of(), RETRY_TIMEOUT, _ -> {});
        private final StringBuilder body = new StringBuilder();
        private long firstPosition;
        private long events;

        /** The events of all requests so far that the destination accepted. */
        long stored;

        /** Adds the event at a position of the source, and returns whether the batch was sent. */
        boolean add(JsonNode event, long position) {
            if (body.isEmpty()) firstPosition = position;
            events++;
            body.append(body.isEmpty() ? '[' : ',').append(event);
            if (body.length() < BATCH_CHARS) return false;
            send();
            return true;
        }

        void send() {
            if (body.isEmpty()) return;
            byte[] bytes = body.append(']').toString().getBytes(StandardCharsets.UTF_8);
            body.setLength(0);
            // The last request of an interrupted run can be stored after the next run has read the
            // destination. That run then sends the same request, so it must use the same key.
            String key = "adopt-" + firstPosition + "-" + UUID.nameUUIDFromBytes(bytes);
            long refused = destination.send(() -> store(bytes, key));
            stored += events - refused;
            events = 0;
            if (refused == 0) return;
            listener.onWarning(
                    name,
                    String.format(
                            Locale.ROOT,
                            "the destination refused %,d events. An event may have 8 MiB as JSON,"
                                + " and a shard group may have 10,000 streams, or 1,000 before an"
                                + " upgrade is finalized",
                            refused));
        }

        /** Returns the number of refused events. They must not stop the copy of the others. */
        private long store(byte[] bytes, String key) {
            try {
                return sender.sendVerbatim(bytes, key).failed();
            } catch (LogRequestException failure) {
                // The server fails a request if it refuses every event.
                if (failure.code().equals("VALIDATION_ERROR")) return events;
                throw failure;
            }
        }
    }

    /** Returns a text that is equal for equal events, whatever the order of their fields. */
    private static String content(JsonNode event) {
        var fields = new TreeMap<String, JsonNode>();
        event.forEachEntry(fields::put);
        return JsonMapper.shared().writeValueAsString(fields);
    }
}
