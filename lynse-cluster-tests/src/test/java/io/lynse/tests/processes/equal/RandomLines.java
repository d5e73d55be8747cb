package io.lynse.tests.processes.equal;

import io.lynse.tests.streams.NumberedEvents;

import java.io.IOException;
import java.util.Base64;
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

    void sendMegabytes(int megabytes) throws IOException {
        for (int sent = 0; sent < megabytes; sent++) send(LINES_PER_MEGABYTE);
    }

    void send(int lines) throws IOException {
        events.sendLines(LongStream.range(count, count + lines).mapToObj(this::line).toList(), null)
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
