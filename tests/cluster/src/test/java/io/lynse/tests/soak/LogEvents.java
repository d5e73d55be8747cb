package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;
import java.util.stream.IntStream;

/** Ingests, queries and deletes the events of one stream. */
final class LogEvents implements Workload {
    private static final int USERS = 23;
    private static final int HOSTS = 16;

    /**
     * A deletion forces a trim of the write-ahead log, so frequent deletions would hide its growth.
     */
    private static final int VERIFICATIONS_PER_DELETION = 4;

    private final RetryingClient client;
    private final String stream;
    private final int eventsPerRound;
    private final Duration retention;
    private final ExpiryModel model = new ExpiryModel();
    private int rounds;
    private int verifications;

    LogEvents(RetryingClient client, String stream, int eventsPerRound, Duration retention) {
        this.client = client;
        this.stream = stream;
        this.eventsPerRound = eventsPerRound;
        this.retention = retention;
    }

    @Override
    public void runRound() {
        int first = model.next();
        // The events arrive after this moment, so they expire after this time.
        Instant expiry = Instant.now().plus(retention);
        client.ingest(
                stream,
                IntStream.range(first, first + eventsPerRound).mapToObj(LogEvents::line).toList());
        model.add(eventsPerRound, expiry);
        switch (rounds++ % 12) {
            case 0 -> {
                JsonNode count =
                        client.query(
                                "index=%s \"%s\" | stats count".formatted(stream, trace(first)));
                if (Instant.now().isBefore(expiry))
                    assertThat(count.at("/rows/0/0").asLong())
                            .as("matches of event %d in %s", first, stream)
                            .isOne();
            }
            case 4 -> client.query("index=" + stream + " | stats count by host");
            case 8 -> client.query("index=" + stream + " level=error | head 20");
            default -> {}
        }
    }

    @Override
    public void verify() {
        List<JsonNode> events = client.export("index=" + stream + " | fields n, _raw");
        Instant readEnd = Instant.now();
        var numbers = new ArrayList<Integer>();
        for (JsonNode event : events) {
            int number = Integer.parseInt(event.path("n").asString());
            assertThat(event.path("_raw").asString()).isEqualTo(line(number));
            numbers.add(number);
        }
        assertThat(model.observe(numbers, readEnd)).as(stream).isEmpty();
    }

    @Override
    public void maintain() {
        if (++verifications % VERIFICATIONS_PER_DELETION != 0) return;
        int user = verifications % USERS;
        // The bound keeps a delayed attempt from deleting later events.
        client.query(
                "index=%s user=u%d | where n < %d | delete".formatted(stream, user, model.next()));
        model.delete(number -> number % USERS == user);
    }

    @Override
    public boolean hasOverdueData() {
        return model.hasOverdueItems();
    }

    private static String line(int number) {
        return "n="
                + number
                + " host=web-"
                + number % HOSTS
                + " user=u"
                + number % USERS
                + " level="
                + (number % 7 == 0 ? "error" : "info")
                + " trace="
                + trace(number)
                + " message=\"request completed\"";
    }

    private static String trace(int number) {
        return UUID.nameUUIDFromBytes(Integer.toString(number).getBytes(StandardCharsets.UTF_8))
                .toString()
                .replace("-", "");
    }

    @Override
    public String toString() {
        return stream + ": " + model.next() + " events ingested";
    }
}
