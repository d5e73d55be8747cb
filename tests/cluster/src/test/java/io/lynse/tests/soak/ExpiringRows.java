package io.lynse.tests.soak;

import static org.assertj.core.api.Assertions.assertThat;

import tools.jackson.databind.JsonNode;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.stream.IntStream;

/** Adds and searches rows that only expiry and automatic compaction remove. */
final class ExpiringRows implements Workload {
    private static final String COLLECTION = "expiring";
    private static final int DIMENSION = 128;

    private final RetryingClient client;
    private final SoakSettings settings;
    private final Random random;
    private final ExpiryModel model = new ExpiryModel();

    ExpiringRows(RetryingClient client, SoakSettings settings) {
        this.client = client;
        this.settings = settings;
        random = new Random(settings.seed());
        // A hold that is over lets automatic compaction run during the first day.
        Map<String, String> hold = Map.of("expiry_hold", Instant.EPOCH + " PT0S expires_at");
        client.call(
                "/required_collection",
                COLLECTION,
                Map.of(
                        "dim",
                        DIMENSION,
                        "expire_field",
                        "expires_at",
                        "auto_compact",
                        true,
                        "properties",
                        hold));
    }

    @Override
    public void runRound() {
        long expiryMillis = Instant.now().plus(settings.retention()).toEpochMilli();
        List<Integer> ids =
                IntStream.range(model.next(), model.next() + settings.rowsPerRound())
                        .boxed()
                        .toList();
        client.call(
                "/add",
                COLLECTION,
                Map.of(
                        "ids",
                        ids,
                        "vectors",
                        ids.stream().map(_ -> randomVector()).toList(),
                        "fields",
                        ids.stream().map(_ -> Map.of("expires_at", expiryMillis)).toList()));
        model.add(ids.size(), Instant.ofEpochMilli(expiryMillis));
        client.call("/search", COLLECTION, Map.of("vector", randomVector(), "read_from", "any"));
    }

    @Override
    public void verify() {
        List<Integer> ids =
                client
                        .readPages(
                                "/query",
                                COLLECTION,
                                Map.of("return_ids_only", true, "include_deleted", false))
                        .stream()
                        .flatMap(JsonNode::valueStream)
                        .map(JsonNode::asInt)
                        .toList();
        assertThat(model.observe(ids, Instant.now())).as(COLLECTION).isEmpty();
    }

    @Override
    public boolean hasOverdueData() {
        return model.hasOverdueItems();
    }

    private int[] randomVector() {
        return random.ints(DIMENSION, -100, 100).toArray();
    }

    @Override
    public String toString() {
        return COLLECTION + ": " + model.next() + " rows added";
    }
}
