package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;

import io.lynse.engine.Engine;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.LogEvent;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.StandaloneWriter;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.storage.entry.WriteId;
import io.lynse.streams.StreamDataset;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.wire.v1.AppendEvents;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

class StandaloneStreamsIT {
    @TempDir Path directory;

    @Test
    void eventsAndKeysSurviveARestartUntilTheEventsExpire() throws IOException {
        int severalParts = 60_000;
        try (Server node = Server.node(directory)) {
            var events = new NumberedEvents(node.api(), "app");
            events.send(0, severalParts, "key").orFail("ingest");
            assertThat(events.count()).isEqualTo(severalParts);
            assertThat(node.metric("lynse_stream_events")).isEqualTo(severalParts);
            assertThat(node.metric("lynse_shard_query_requests_total")).isPositive();
            assertThat(
                            NumberedEvents.statuses(
                                    events.bulk(
                                            "create", List.of(60_000L, 60_000L), true, Map.of())))
                    .containsExactly(201, 409);
        }
        try (Server node = Server.node(directory)) {
            var events = new NumberedEvents(node.api(), "app");
            events.send(0, severalParts, "key").orFail("retry");
            assertThat(events.send(0, 10, "key").status()).isEqualTo(422);
            assertThat(
                            NumberedEvents.statuses(
                                    events.bulk(
                                            "index", List.of(60_000L, 60_001L), true, Map.of())))
                    .containsExactly(200, 201);
            assertThat(
                            statuses(
                                    node,
"""
{"index":{"_index":"app","_id":"60000"}}
{"n":1}
"""))
                    .as("another document with a stored id")
                    .containsExactly(409);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, severalParts + 2));
            JsonNode status = StreamCoordinators.status(node.api());
            assertThat(status.path("status").asString()).isEqualTo("healthy");
            assertThat(status.path("index_count").asInt()).isEqualTo(1);
            assertThat(status.path("segment_count").asInt()).isPositive();
        }
        try (Server node =
                Server.node(
                        directory,
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.logs.retention", "1s"))) {
            await().atMost(Server.TIMEOUT)
                    .until(() -> new NumberedEvents(node.api(), "app").count() == 0);
            assertThat(
                            NumberedEvents.statuses(
                                    new NumberedEvents(node.api(), "app")
                                            .bulk("create", List.of(60_000L), true, Map.of())))
                    .as("an id expires with its event")
                    .containsExactly(201);
        }
    }

    @Test
    void aDroppedStreamStaysDroppedAndItsNameStartsAfresh() throws IOException {
        List<Long> numbers = NumberedEvents.numbers(0, 3);
        try (Server node = Server.node(directory)) {
            var dropped = new NumberedEvents(node.api(), "dropped");
            dropped.bulk("create", numbers, true, Map.of()).orFail("ingest");
            new NumberedEvents(node.api(), "kept")
                    .bulk("create", numbers, true, Map.of())
                    .orFail("ingest");
            for (String invalid : List.of("*", "dropped,kept", "dropped;x", "dropped?dryrun=true"))
                assertThat(StreamCoordinators.drop(node.api(), invalid).status())
                        .as(invalid)
                        .isEqualTo(400);
            JsonNode dryRun = StreamCoordinators.drop(node.api(), "dropped?dry_run=true").json();
            assertThat(dryRun.at("/data/events").asLong()).isEqualTo(3);
            assertThat(dropped.count()).isEqualTo(3);

            StreamCoordinators.drop(node.api(), "dropped").orFail("drop");

            assertThat(dropped.count()).isZero();
            assertThat(node.api().get("/api/v1/indexes").json().findValuesAsString("name"))
                    .containsExactly("kept");
            assertThat(
                            StreamCoordinators.drop(node.api(), "dropped")
                                    .json()
                                    .at("/error/code")
                                    .asString())
                    .isEqualTo("NOT_FOUND");
        }
        try (Server node = Server.node(directory)) {
            var dropped = new NumberedEvents(node.api(), "dropped");
            assertThat(dropped.count()).isZero();
            assertThat(NumberedEvents.statuses(dropped.bulk("create", numbers, true, Map.of())))
                    .containsOnly(201);
            assertThat(dropped.stored()).isEqualTo(numbers);
            assertThat(
                            NumberedEvents.statuses(
                                    new NumberedEvents(node.api(), "kept")
                                            .bulk("create", numbers, true, Map.of())))
                    .containsOnly(409);
        }
    }

    @Test
    void rulesSurviveARestartAndOverruleTheDefaultRetention() throws IOException {
        String route = "/cluster/set-retention";
        try (Server node = Server.node(directory)) {
            Api api = node.api();
            for (Map<String, ?> invalid :
                    List.<Map<String, ?>>of(
                            Map.of("stream", "a"),
                            Map.of("max_size", "1gb"),
                            Map.of("stream", "a?", "retention", "1d"),
                            Map.of("stream", "a", "max_size", "0"),
                            Map.of("stream", "a", "remove", true),
                            Map.of("stream", "a", "retention", "1d", "remove", true)))
                assertThat(api.post(route, invalid).status()).as("%s", invalid).isEqualTo(400);
            api.call(route, Map.of("stream", "kept*", "retention", "30d", "confirm", true));
            api.call(
                    route,
                    Map.of(
                            "stream",
                            "sized",
                            "retention",
                            "30d",
                            "max_size",
                            "20",
                            "confirm",
                            true));
            for (String stream : List.of("kept-1", "other", "sized")) {
                for (int n = 0; n < 5; n++)
                    new NumberedEvents(api, stream)
                            .sendLines(List.of("n=" + n + " a=1 b="), null)
                            .orFail("ingest");
            }
            JsonNode preview = api.post(route, Map.of("stream", "kept-1", "max_size", "1")).json();
            assertThat(preview.at("/params/deletes/streams/0/events").asLong()).isEqualTo(5);
            assertThat(preview.at("/params/changed").asBoolean()).isFalse();
        }
        try (Server node =
                Server.node(
                        directory,
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.logs.retention", "1s"))) {
            await().atMost(Server.TIMEOUT)
                    .until(() -> new NumberedEvents(node.api(), "other").count() == 0);

            assertThat(new NumberedEvents(node.api(), "kept-1").count()).isEqualTo(5);
            assertThat(new NumberedEvents(node.api(), "sized").stored()).containsExactly(3L, 4L);
            JsonNode indexes = node.api().get("/api/v1/indexes").json().at("/data/indexes");
            assertThat(indexes.at("/0/retention_period").asString()).isEqualTo("720h0m0s");
            assertThat(indexes.at("/1/raw_bytes").asLong()).isEqualTo(20);

            node.api().call(route, Map.of("stream", "kept*", "remove", true, "confirm", true));
            await().atMost(Server.TIMEOUT)
                    .until(() -> new NumberedEvents(node.api(), "kept-1").count() == 0);
        }
    }

    private static List<Integer> statuses(Server node, String bulk) throws IOException {
        return NumberedEvents.statuses(
                node.api().send("POST", "/_bulk", Map.of(), bulk.getBytes(StandardCharsets.UTF_8)));
    }

    /** Stopping the node writes a segment for each stream. */
    @Test
    @Tag("long")
    @Tag("size")
    void aStreamOverTheLimitCostsNoOtherEvent() throws IOException {
        IntFunction<String> item =
                n -> "{\"index\":{\"_index\":\"s" + n + "\"}}\n{\"n\":" + n + "}\n";
        // Before the finalization, the limit is 1,000.
        try (Server fresh = Server.node(directory)) {
            fresh.api().call("/create_database", Map.of("database_name", "first"));
        }
        for (int level = FormatLevel.TENANTS.number();
                level <= FormatLevel.CURRENT.number();
                level++) Files.delete(directory.resolve("finalized-" + level));
        try (Server node = Server.node(directory)) {
            assertThat(
                            statuses(
                                    node,
                                    IntStream.range(0, 999)
                                            .mapToObj(item)
                                            .collect(Collectors.joining())))
                    .containsOnly(201);

            assertThat(
                            statuses(
                                    node,
                                    IntStream.of(1, 999, 1000, 2, 1001, 1000, 3)
                                            .mapToObj(item)
                                            .collect(Collectors.joining())))
                    .containsExactly(201, 201, 400, 201, 400, 400, 201);
            JsonNode items =
                    node.api()
                            .postJson(
                                    "/api/v1/ingest",
                                    Api.JSON.writeValueAsString(
                                            List.of(
                                                    Map.of("event", "a", "index", "s3"),
                                                    Map.of("event", "b", "index", "s1000"))))
                            .orFail("ingest")
                            .json();

            assertThat(items.at("/data/accepted").asInt()).isEqualTo(1);
            assertThat(items.at("/meta/first_failure").asString())
                    .startsWith("event 2")
                    .contains("s1000");
            assertThat(new NumberedEvents(node.api(), "s1000").send(0, 1, null).status())
                    .isEqualTo(400);
            assertThat(new NumberedEvents(node.api(), "s*").count()).isEqualTo(999 + 4 + 1);
        }
    }

    @Test
    void aBlockThatHasBeenIdleForADayMovesToTheStore(@TempDir Path store) throws IOException {
        var lines = new EventBatchWriter();
        lines.add(new LogEvent().reset("old").setTime(1));
        AppendEvents.Builder append =
                AppendEvents.newBuilder()
                        .setWriteId(new WriteId(1, 1).toBytes())
                        .setArrivalMillis(
                                System.currentTimeMillis() - Duration.ofHours(25).toMillis())
                        .setBlockBytesMax(1 << 20);
        append.addStreamsBuilder()
                .setStream("idle")
                .setEvents(ByteString.copyFrom(lines.toBytes()));
        try (Server node =
                Server.node(
                        directory,
                        "127.0.0.1",
                        FreePorts.find(1).getFirst(),
                        Map.of("lynse.store.directory", store.toString()))) {
            Engine engine = node.context().getBean(Engine.class);
            new StandaloneWriter(engine, node.context().getBean(NodeMembership.class))
                    .write(
                            EncodedEntry.of(EntryType.APPEND_EVENTS, append.build()),
                            RequestMemory.unbounded(),
                            Deadline.after(Server.TIMEOUT));

            await().atMost(Server.TIMEOUT)
                    .until(
                            engine.storage().requireStore().dataset(StreamDataset.class)
                                    ::hasRemoteBlocks);

            assertThat(new NumberedEvents(node.api(), "idle").query("fields _raw").text())
                    .contains("old");
            assertThat(node.metric("lynse_segment_cache_misses_total"))
                    .as("the index and the chunk")
                    .isEqualTo(2);
        }
    }
}
