package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.engine.Engine;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.entry.EntryValidator;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.Server;
import io.lynse.wire.v1.ClaimKey;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** An idempotency key outlasts any number of writes without a key. */
class RetryWindowIT {
    private static final int BATCH = 1000;

    /** More than the 65,536 entries for which a write id is kept. */
    private static final int OTHER_WRITES = 66_000;

    private static final Map<String, Object> NAME =
            Map.of("database_name", "d", "collection_name", "c");

    @TempDir Path directory;

    @Test
    void aStandaloneNodeKeepsKeysAcrossARestart() throws IOException {
        String first;
        try (Server node = Server.node(directory)) {
            first = createAndWrite(node.api());
            Engine engine = node.context().getBean(Engine.class);
            NodeMembership membership = node.context().getBean(NodeMembership.class);
            writeWithoutKeys(
                    entry -> membership.appendStandalone(epoch -> engine.submit(epoch, entry)));
            assertRetriesChangeNothing(node.api(), first);
            assertThat(node.api().metric("lynse_idempotency_keys")).isEqualTo(2);
            assertThat(node.api().metric("lynse_idempotency_window_seconds")).isPositive();
        }
        try (Server restarted = Server.node(directory)) {
            assertRetriesChangeNothing(restarted.api(), first);
        }
    }

    @Test
    void aShardGroupKeepsKeysAcrossAChangeOfItsPrimary() throws IOException {
        List<Integer> ports = FreePorts.find(2);
        try (Server a = Server.node(directory.resolve("a"), "127.0.0.1", ports.get(0));
                Server b = Server.node(directory.resolve("b"), "127.0.0.1", ports.get(1));
                Server coordinator =
                        Server.coordinator(
                                ClusterJson.write(directory, List.of(a.api().base())),
                                directory.resolve("cache.json"))) {
            Api api = coordinator.api();
            String first = createAndWrite(api);
            MemberDriver primary = a.context().getBean(MemberDriver.class);
            var fence = Objects.requireNonNull(primary.servingFence());
            writeWithoutKeys(entry ->
                    primary.write(
                            fence,
                            entry,
                            RequestMemory.unbounded(),
                            Deadline.after(Server.TIMEOUT)));
            assertRetriesChangeNothing(api, first);

            Map<String, String> replica = Map.of("group", "sg0", "uri", b.api().base());
            api.callWithRetry("/cluster/add-replica", replica);
            MemberDriver successor = b.context().getBean(MemberDriver.class);
            await().atMost(Server.TIMEOUT)
                    .until(() -> {
                        // The request is refused until the replica is in sync.
                        ApiResponse _ = api.post("/cluster/switchover", Map.of("group", "sg0"));
                        return successor.servingFence() != null;
                    });
            assertRetriesChangeNothing(api, first);
        }
    }

    /** Appends the cheapest entries that have a write id but no key. */
    private static void writeWithoutKeys(
            Function<ParsedEntry, CompletableFuture<ApplyResult>> log) {
        var pending = new ArrayList<CompletableFuture<ApplyResult>>();
        for (int i = 1; i <= OTHER_WRITES; i++) {
            var claim = ClaimKey.newBuilder().setWriteId(new WriteId(1, i).toBytes()).build();
            pending.add(
                    log.apply(EntryValidator.parse(EncodedEntry.of(EntryType.CLAIM_KEY, claim))));
            if (i % BATCH == 0) {
                pending.forEach(CompletableFuture::join);
                pending.clear();
            }
        }
    }

    private static String createAndWrite(Api api) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "d"));
        api.callWithRetry("/required_collection", NAME);
        return writeWithKeys(api);
    }

    /** Adds a row and an event, and returns the response that has the row's generated id. */
    private static String writeWithKeys(Api api) throws IOException {
        Map<String, String> key = Map.of("Idempotency-Key", "k");
        ApiResponse event =
                api.send("POST", "/api/v1/ingest/raw", key, "hello".getBytes(UTF_8))
                        .orFail("ingest");
        assertThat(event.headers().allValues("X-Lynse-Idempotency")).containsExactly("accepted");
        return api.send(
                        "POST",
                        "/bulk_add_binary?database_name=d&collection_name=c&dim=1&n_vectors=1&return_ids=true",
                        key,
                        new byte[Float.BYTES])
                .orFail("add")
                .text();
    }

    private static void assertRetriesChangeNothing(Api api, String first) throws IOException {
        assertThat(writeWithKeys(api)).isEqualTo(first);
        assertThat(api.call("/count", NAME).get("count").asInt()).isOne();
        assertThat(
                        api.post("/api/v1/query", Map.of("q", "index=* hello"))
                                .orFail("query")
                                .json()
                                .requiredAt("/data/events"))
                .hasSize(1);
    }
}
