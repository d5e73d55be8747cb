package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.MessageLite;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.netty.NettyChannelBuilder;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CreateCollection;
import io.lynse.wire.v1.CreateDatabase;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.Fence;
import io.lynse.wire.v1.ListCollectionsRequest;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.ShardGrpc.ShardBlockingStub;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Tests how a node reports corrupt files. The node must stay up to do so: a process that exits at
 * every start reports nothing and is restarted forever.
 */
class CorruptNodeIT {

    private static final String GOOD = "{\"database_name\":\"docs\",\"collection_name\":\"good\"";
    private static final String BAD = "{\"database_name\":\"docs\",\"collection_name\":\"bad\"";
    private static final String BAD_DIRECTORY = "collections/2";
    private static final String STANDALONE = "node";
    private static final String MEMBER = "member";

    /**
     * Intact data directories of a standalone node and of a member, written once. Each test
     * corrupts a copy.
     */
    @TempDir static Path templates;

    @TempDir Path temporary;

    @BeforeAll
    static void writeTemplates() {
        writeStandalone(templates.resolve(STANDALONE));
        writeAsMember(templates.resolve(MEMBER));
    }

    private Path copyOf(String node) throws IOException {
        Path copy = temporary.resolve(node);
        FileSystemUtils.copyRecursively(templates.resolve(node), copy);
        return copy;
    }

    /** A node's data is unusable without its log or its catalog. */
    @ParameterizedTest
    @ValueSource(strings = {"log", "catalog"})
    void corruptNodeServesNothingAndReportsCauseAndRemedy(String kind) throws IOException {
        Path directory = copyOf(STANDALONE);
        Path corrupt =
                kind.equals("log")
                        ? files(directory.resolve("log"), "").getLast()
                        : directory.resolve("catalog");
        corruptMiddleByte(corrupt);
        byte[] before = Files.readAllBytes(corrupt);
        try (var node = RunningNode.start(directory)) {
            assertThat(node.get("/healthz").status()).isEqualTo(200);
            ApiResponse ready = node.get("/readyz");
            assertThat(ready.status()).isEqualTo(503);
            String problem = ready.json().at("/trouble").stringValue();
            assertThat(problem)
                    .contains(
                            corrupt.toString(),
                            "is corrupt",
                            "restore " + directory,
                            "keep the node running");
            for (String path : List.of("/search", "/add", "/list_databases", "/show_collections")) {
                ApiResponse rejected =
                        path.equals("/list_databases")
                                ? node.get(path)
                                : node.post(
                                        path,
                                        GOOD
                                                + ",\"ids\":[3],\"vector\":[1,0],\"vectors\":[[1,1]]}");
                assertThat(rejected.status()).as(path).isEqualTo(503);
                assertThat(rejected.json().at("/code").stringValue()).isEqualTo("unavailable");
                assertThat(rejected.json().at("/error").stringValue()).isEqualTo(problem);
            }
            assertThat(node.get("/metrics").text())
                    .contains(
                            "lynse_quarantined 1.0",
                            "lynse_unavailable_collections 0.0",
                            "lynse_last_lsn",
                            "lynse_disk_free_bytes NaN");

            ProbeReply probe =
                    callGrpc(node, stub -> stub.probe(ProbeRequest.getDefaultInstance()));
            assertThat(probe.getCanLead()).isFalse();
            assertThat(probe.getTrouble()).isEqualTo(problem);
        }
        assertThat(Files.readAllBytes(corrupt))
                .as("the corrupt file is left unchanged")
                .isEqualTo(before);
    }

    @Test
    void readinessNamesNoCollectionToALimitedKeyOrWithoutAKey(@TempDir Path secrets)
            throws IOException {
        Path directory = copyOf(STANDALONE);
        corruptMiddleByte(files(directory.resolve(BAD_DIRECTORY), ".si").getFirst());
        Path keys =
                Files.writeString(
                        secrets.resolve("keys"),
                        "ops read operator-0123456789\n"
                                + "shop read limited-0123456789 databases=shop");

        try (var node =
                RunningNode.start(
                        directory,
                        Map.of("lynse.http.api-keys-file", keys.toString()),
                        "operator-0123456789")) {
            assertThat(node.get("/readyz").text()).contains("docs/bad");
            for (String key : List.of("", "limited-0123456789")) {
                assertThat(
                                Api.at(node.httpPort())
                                        .withKey(key)
                                        .get("/readyz")
                                        .orFail("/readyz")
                                        .text())
                        .doesNotContain("docs/bad");
            }
        }
    }

    /** Covers the rows, their table of contents, the segment info and the commit file. */
    @ParameterizedTest
    @ValueSource(strings = {".cfs", ".cfe", ".si", "segments_"})
    void reportsCorruptCollectionAndServesTheOthers(String kind) throws IOException {
        Path directory = copyOf(STANDALONE);
        Path corrupt = files(directory.resolve(BAD_DIRECTORY), kind).getFirst();
        corruptMiddleByte(corrupt);
        try (var node = RunningNode.start(directory)) {
            ApiResponse ready = node.get("/readyz");
            assertThat(ready.status()).isEqualTo(200);
            assertThat(ready.json().at("/trouble").isMissingNode()).isTrue();
            String reason = ready.json().at("/unavailable_collections/docs~1bad").stringValue();
            assertThat(reason)
                    .contains(
                            directory.resolve(BAD_DIRECTORY).toString(),
                            "restore",
                            "drop the collection");
            assertThat(node.get("/metrics").text())
                    .contains(
                            "lynse_quarantined 0.0",
                            "lynse_unavailable_collections 1.0",
                            "lynse_rows 2.0");

            for (String path :
                    List.of(
                            "/search",
                            "/add",
                            "/upsert",
                            "/delete",
                            "/head",
                            "/collection_shape",
                            "/compact")) {
                String members =
                        switch (path) {
                            case "/compact" -> "";
                            case "/delete" -> ",\"ids\":[3]";
                            case "/add", "/upsert" -> ",\"ids\":[3],\"vectors\":[[1,1]]";
                            default -> ",\"vector\":[1,0],\"n\":1";
                        };
                ApiResponse rejected = node.post(path, BAD + members + "}");
                assertThat(rejected.status()).as(path).isEqualTo(503);
                assertThat(rejected.json().at("/error").stringValue()).as(path).isEqualTo(reason);
            }
            assertServed(node);
            JsonNode details =
                    node.post("/show_collections_details", "{\"database_name\":\"docs\"}")
                            .json()
                            .at("/params/collections");
            assertThat(details.at("/good/shape").toString()).isEqualTo("[2,2]");
            assertThat(details.at("/bad/shape").isMissingNode()).isTrue();
            assertThat(details.at("/bad/unavailable").stringValue()).isEqualTo(reason);

            assertThat(node.post("/drop_collection", BAD + "}").status()).isEqualTo(200);
            assertThat(node.get("/readyz").json().at("/unavailable_collections").isMissingNode())
                    .isTrue();
            assertThat(node.post("/required_collection", BAD + ",\"dim\":2}").status())
                    .isEqualTo(200);
            assertThat(node.post("/add", BAD + ",\"ids\":[3],\"vectors\":[[1,1]]}").status())
                    .isEqualTo(200);
        }
    }

    /**
     * A coordinator uses this list to reconcile a node. One corrupt collection must neither fail
     * the call nor be omitted.
     */
    @Test
    void memberStillListsCorruptCollection() throws IOException {
        Path directory = copyOf(MEMBER);
        corruptMiddleByte(files(directory.resolve(BAD_DIRECTORY), ".si").getFirst());
        try (var node = RunningNode.start(directory)) {
            join(node, 9); // the probe on which the coordinator decides the promotion
            assertThat(join(node, 10)).isEmpty();
            var collections =
                    callGrpc(node, stub -> stub.listCollections(list(10))).getCollectionsList();
            assertThat(collections)
                    .extracting(state -> state.getCollection() + " " + state.getRows())
                    .containsExactlyInAnyOrder("good 2", "bad 0");
            assertThat(collections)
                    .filteredOn(state -> state.getCollection().equals("bad"))
                    .singleElement()
                    .satisfies(bad ->
                            assertThat(bad.getIndexState())
                                    .contains("is unavailable on this node"));
            assertThat(
                            callGrpc(node, stub -> stub.probe(ProbeRequest.getDefaultInstance()))
                                    .getCanLead())
                    .as("can still be the primary for the other collections")
                    .isTrue();
        }
    }

    @Test
    void corruptMemberReportsCauseToCoordinator() throws IOException {
        Path directory = copyOf(MEMBER);
        corruptMiddleByte(directory.resolve("catalog"));
        try (var node = RunningNode.start(directory)) {
            join(node, 9);
            join(node, 10);
            ProbeReply probe =
                    callGrpc(node, stub -> stub.probe(ProbeRequest.getDefaultInstance()));
            assertThat(probe.getCanLead()).isFalse();
            assertThatThrownBy(() -> callGrpc(node, stub -> stub.listCollections(list(10))))
                    .satisfies(rejected -> {
                        assertThat(Status.fromThrowable(rejected).getCode())
                                .isEqualTo(Status.Code.UNAVAILABLE);
                        assertThat(Status.fromThrowable(rejected).getDescription())
                                .isEqualTo(probe.getTrouble())
                                .contains("is corrupt");
                    });
        }
    }

    /** Writes the same data as {@link #writeStandalone}, as the primary of a group in epoch 9. */
    private static void writeAsMember(Path directory) {
        try (var node = RunningNode.start(directory)) {
            assertThat(join(node, 9)).isEmpty();
            apply(
                    node,
                    EntryType.CREATE_DATABASE,
                    CreateDatabase.newBuilder().setDatabase("docs").build());
            for (int id = 1; id <= 2; id++) {
                apply(
                        node,
                        EntryType.CREATE_COLLECTION,
                        CreateCollection.newBuilder()
                                .setCollectionId(id)
                                .setDatabase("docs")
                                .setCollection(id == 1 ? "good" : "bad")
                                .build());
                var batch =
                        new RowBatch(
                                WriteKind.ADD,
                                Vectors.of(new float[] {1, 0}, new float[] {0, 2}),
                                Ids.of(1, 2),
                                FieldBlock.NONE);
                apply(
                        node,
                        EntryType.WRITE_ROWS,
                        Wire.writeRows(new CollectionId(id), batch, 1, new byte[16]));
            }
        }
    }

    private static void apply(RunningNode node, EntryType type, MessageLite message) {
        var applied =
                node.context
                        .getBean(MemberDriver.class)
                        .write(
                                new io.lynse.shard.membership.Fence(
                                        new ShardGroupId("sg0"), new Epoch(9)),
                                EntryDecoder.parse(
                                        type.getNumber(),
                                        1,
                                        message.toByteString().asReadOnlyByteBuffer()),
                                RequestMemory.unbounded(),
                                Deadline.after(Duration.ofSeconds(60)));
        assertThat(applied.join().result()).isNotInstanceOf(ApplyResult.Rejected.class);
    }

    /** Writes two collections so that every file type has content. */
    private static void writeStandalone(Path directory) {
        try (var node = RunningNode.start(directory)) {
            assertThat(node.post("/create_database", "{\"database_name\":\"docs\"}").status())
                    .isEqualTo(200);
            for (String collection : List.of(GOOD, BAD)) {
                assertThat(node.post("/required_collection", collection + ",\"dim\":2}").status())
                        .isEqualTo(200);
                assertThat(
                                node.post(
                                                "/add",
                                                collection
                                                        + ",\"ids\":[\"one\",2],\"vectors\":[[1,0],[0,2]],\"fields\":[{\"n\":1},{}]}")
                                        .status())
                        .isEqualTo(200);
            }
        }
    }

    private static void assertServed(RunningNode node) {
        assertThat(
                        node.post("/search", GOOD + ",\"vector\":[0,1]}")
                                .json()
                                .at("/params/items/ids")
                                .toString())
                .isEqualTo("[2,\"one\"]");
        assertThat(node.post("/upsert", GOOD + ",\"ids\":[2],\"vectors\":[[0,2]]}").status())
                .isEqualTo(200);
    }

    private static List<Path> files(Path directory, String kind) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            List<Path> found =
                    files.filter(file -> file.getFileName().toString().contains(kind))
                            .sorted()
                            .toList();
            assertThat(found).as("%s in %s", kind, directory).isNotEmpty();
            return found;
        }
    }

    /** Ignores trailing zeros, because log segments are preallocated. */
    private static void corruptMiddleByte(Path file) throws IOException {
        byte[] bytes = Files.readAllBytes(file);
        int end = bytes.length;
        while (bytes[end - 1] == 0) end--;
        // No checksum covers the padding of a log frame. An aligned byte is never padding.
        bytes[(end / 2) & -Long.BYTES] ^= 0x10;
        Files.write(file, bytes);
    }

    /** Delivers a view to the node, and returns the reason if the node rejects it. */
    private static Optional<String> join(RunningNode node, long epoch) {
        var view =
                new GroupView(
                        "c",
                        new ShardGroupId("sg0"),
                        new Epoch(epoch),
                        1,
                        1,
                        new GroupView.Member("http://me", null),
                        List.of(),
                        "http://door:7637");
        return node.context
                .getBean(MemberDriver.class)
                .probe(view, "http://me", Deadline.after(Duration.ofSeconds(60)))
                .rejection();
    }

    private static ListCollectionsRequest list(long epoch) {
        return ListCollectionsRequest.newBuilder()
                .setFence(Fence.newBuilder().setGroup("sg0").setPrimaryEpoch(epoch))
                .build();
    }

    private static <T> T callGrpc(RunningNode node, Function<ShardBlockingStub, T> call) {
        ManagedChannel channel =
                NettyChannelBuilder.forAddress("127.0.0.1", node.grpcPort()).usePlaintext().build();
        try {
            return call.apply(
                    ShardGrpc.newBlockingStub(channel).withDeadlineAfter(60, TimeUnit.SECONDS));
        } finally {
            channel.shutdownNow();
        }
    }
}
