package io.lynse.cli.adopt;

import io.lynse.cli.client.LogRequestException;
import io.lynse.events.query.QueryBuilder;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;

/**
 * Reads the events of a stream in the order of their times. A query has a time limit, so the scan
 * continues with a new query after a temporary failure, and skips the events of the current time
 * that it has delivered. The order of equal times can differ between queries, for example after a
 * failover. The scan then fails, because it would repeat some events and omit others.
 */
final class EventScan {
    private static final Duration RETRY_TIMEOUT = Duration.ofMinutes(1);
    private static final Duration BACKOFF = Duration.ofMillis(200);

    /** The errors that can end a streamed result, and that a new query may not get. */
    private static final Set<String> TEMPORARY_CODES =
            Set.of(
                    "QUERY_TIMEOUT",
                    "SHARDS_UNAVAILABLE",
                    "TOO_MANY_REQUESTS",
                    "BACKPRESSURE",
                    "SHUTTING_DOWN");

    private final Endpoint endpoint;
    private final String stream;
    private final BiPredicate<Instant, JsonNode> consumer;

    /** The time of the last event that the consumer received, or the start of the scan. */
    private @Nullable Instant position;

    private long deliveredAtPosition;
    private long remainingToSkip;

    /** The sums of the hashes of the delivered and the skipped events of the current time. */
    private long deliveredHashes;

    private long skippedHashes;
    private long lastProgressNanos = System.nanoTime();

    private EventScan(
            Endpoint endpoint,
            String stream,
            @Nullable Instant start,
            BiPredicate<Instant, JsonNode> consumer) {
        this.endpoint = endpoint;
        this.stream = stream;
        this.position = start;
        this.consumer = consumer;
    }

    /**
     * Passes each event and its time to the consumer, until the consumer returns false.
     *
     * @param start the earliest time, or null for all events
     */
    static void run(
            Endpoint endpoint,
            String stream,
            @Nullable Instant start,
            BiPredicate<Instant, JsonNode> consumer) {
        endpoint.send(new EventScan(endpoint, stream, start, consumer)::queryUntilComplete);
    }

    private JsonNode queryUntilComplete() {
        while (true) {
            Map<String, Object> parameters =
                    new HashMap<>(Map.of("q", QueryBuilder.from(stream).text()));
            if (position != null) parameters.put("from", position.toString());
            remainingToSkip = deliveredAtPosition;
            skippedHashes = 0;
            try {
                return endpoint.logs().stream(parameters, this::accept);
            } catch (LogRequestException failure) {
                boolean temporary =
                        failure.isTemporary() || TEMPORARY_CODES.contains(failure.code());
                if (!temporary || System.nanoTime() - lastProgressNanos > RETRY_TIMEOUT.toNanos()) {
                    throw failure;
                }
                LockSupport.parkNanos(BACKOFF.toNanos());
            }
        }
    }

    private boolean accept(JsonNode event) {
        // A query ignores the case of a stream's name.
        if (!event.path("index").stringValue().equals(stream)) return true;
        Instant time = Instant.parse(event.path("_time").stringValue());
        // The generator mixes the bits, so that the sums of similar events differ.
        long hash = new SplittableRandom(event.hashCode()).nextLong();
        if (!time.equals(position)) {
            if (remainingToSkip > 0) throw reordered();
            position = time;
            deliveredAtPosition = 0;
            deliveredHashes = 0;
        }
        if (remainingToSkip > 0) {
            skippedHashes += hash;
            if (--remainingToSkip == 0 && skippedHashes != deliveredHashes) throw reordered();
            return true;
        }
        deliveredAtPosition++;
        deliveredHashes += hash;
        boolean wantsMore = consumer.test(time, event);
        lastProgressNanos = System.nanoTime();
        return wantsMore;
    }

    private AdoptionFailedException reordered() {
        return new AdoptionFailedException(
                ("copy stopped because the %s returned the events of stream %s at %s in another"
                     + " order after an interrupted query. To resume, run the same command again.")
                        .formatted(endpoint.side(), stream, position));
    }
}
