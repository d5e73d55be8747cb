package io.lynse.tests.processes.equal;

import static org.awaitility.Awaitility.await;

import io.lynse.tests.streams.NumberedEvents;

import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;

/** Ingests unique lines of 1 KB that compress poorly, from many hosts. */
final class RandomLines {
    static final int LINES_PER_MEGABYTE = 1000;
    private static final int HOSTS = 500;

    private final NumberedEvents events;
    private final Random random = new Random(1);
    private long count;

    RandomLines(NumberedEvents events) {
        this.events = events;
    }

    /** Returns the number of acknowledged events. */
    long count() {
        return count;
    }

    void sendMegabytes(int megabytes) {
        for (int sent = 0; sent < megabytes; sent++) send(LINES_PER_MEGABYTE);
    }

    void send(int lines) {
        List<String> batch = LongStream.range(count, count + lines).mapToObj(this::line).toList();
        // A slow machine can miss probes. The key makes the retry safe.
        await().atMost(Duration.ofMinutes(2))
                .pollDelay(Duration.ZERO)
                .until(
                        () -> events.sendLines(batch, "batch-" + count),
                        response -> response.status() != 503 && response.status() != 504)
                .orFail("ingest");
        count += lines;
    }

    private String line(long n) {
        var bytes = new byte[720];
        random.nextBytes(bytes);
        return "n=%d host=web-%d %s"
                .formatted(n, n % HOSTS, Base64.getEncoder().encodeToString(bytes));
    }
}
