package io.lynse.tests.vectors;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.tests.inprocess.Layout;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.SharedLayouts;
import io.lynse.tests.processes.SharedServers;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Row expiry in each layout. */
@ExtendWith(SharedServers.class)
class RowExpiryIT {
    @TempDir Path directory;

    private final Instant cutoff = Instant.now().minus(Duration.ofDays(30));
    private final Instant before = cutoff.minus(Duration.ofHours(1));
    private final Instant after = cutoff.plus(Duration.ofHours(1));

    /** The values of the time field, by row id. */
    private final Map<String, Object> expired =
            Map.of(
                    "old-seconds", before.getEpochSecond(),
                    "old-millis", before.toEpochMilli(),
                    "old-east", before.atOffset(ZoneOffset.ofHours(9)).toString(),
                    "old-minutes", "2020-01-01T12:00Z",
                    "old-date", "2020-01-01");

    private final Map<String, Object> kept =
            Map.of(
                    "seconds", after.getEpochSecond(),
                    "millis", after.toEpochMilli(),
                    "west", after.atOffset(ZoneOffset.ofHours(-8)).toString(),
                    "no-offset", before.atOffset(ZoneOffset.UTC).toLocalDateTime().toString(),
                    "zero", 0,
                    "text", "never",
                    "array", List.of(before.getEpochSecond()),
                    "renewed", after.toString());

    @Test
    void aRestartedStandaloneNode() throws IOException {
        try (Server node = node("1h")) {
            load(node.api());
        }
        try (Server restarted = node("200ms")) {
            awaitExpiry(restarted.api());
            checkWriteAfterIdleRounds(restarted.api());
        }
    }

    private Server node(String compactionInterval) {
        return Server.node(directory, Map.of("lynse.compaction-interval", compactionInterval));
    }

    @Test
    void aCoordinator(SharedLayouts layouts) throws IOException {
        checkTwoGroups(layouts.server(Layout.COORDINATOR).api());
    }

    @Test
    void anEqualNodeWithTwoGroups(SharedLayouts layouts) throws IOException {
        checkTwoGroups(layouts.server(Layout.EQUAL_NODE).api());
    }

    private void checkTwoGroups(Api api) {
        api.callWithRetry("/create_database", Map.of("database_name", "expiry"));
        api.callWithRetry("/required_collection", on("expiring", Map.of("shards", 2)));
        load(api);
        awaitExpiry(api);
        checkWriteAfterIdleRounds(api);
    }

    private void load(Api api) {
        api.callWithRetry("/create_database", Map.of("database_name", "expiry"));
        for (String collection : List.of("control", "expiring")) {
            api.callWithRetry("/required_collection", on(collection, Map.of()));
            upsert(api, collection, expired);
        }
        upsert(api, "expiring", Map.of("renewed", before.toString()));
        upsert(api, "expiring", kept);
        api.callWithRetry(
                "/required_collection",
                on("expiring", Map.of("expire_field", "created", "expire_after", "30d")));
    }

    private void awaitExpiry(Api api) {
        await().atMost(Server.TIMEOUT)
                .until(() -> Collections.disjoint(liveIds(api, "expiring"), expired.keySet()));
        assertThat(liveIds(api, "expiring")).hasSameElementsAs(kept.keySet());
        assertThat(liveIds(api, "control")).hasSameElementsAs(expired.keySet());
    }

    /**
     * Each expiry in another collection takes a round, in which the idle one is scheduled for
     * later.
     */
    private void checkWriteAfterIdleRounds(Api api) {
        api.callWithRetry("/required_collection", on("rounds", Map.of("expire_field", "created")));
        for (int round = 0; round < 3; round++) {
            upsert(api, "rounds", Map.of("row", before.toString()));
            await().atMost(Server.TIMEOUT).until(() -> liveIds(api, "rounds").isEmpty());
        }
        upsert(api, "expiring", Map.of("old-date", "2020-01-02"));
        awaitExpiry(api);
    }

    private static void upsert(Api api, String collection, Map<String, Object> times) {
        times.forEach((id, time) -> {
            Map<String, Object> row =
                    Map.of(
                            "ids",
                            List.of(id),
                            "vectors",
                            List.of(List.of(1)),
                            "fields",
                            List.of(Map.of("created", time)));
            api.callWithRetry("/upsert", on(collection, row));
        });
    }

    private static List<String> liveIds(Api api, String collection) {
        return api.callWithRetry(
                        "/query",
                        on(
                                collection,
                                Map.of(
                                        "return_ids_only",
                                        true,
                                        "include_deleted",
                                        false,
                                        "limit",
                                        100)))
                .path("result")
                .valueStream()
                .map(JsonNode::asString)
                .toList();
    }

    private static Map<String, Object> on(String collection, Map<String, Object> keys) {
        var body = new HashMap<>(keys);
        body.putAll(Map.of("database_name", "expiry", "collection_name", collection));
        return body;
    }
}
