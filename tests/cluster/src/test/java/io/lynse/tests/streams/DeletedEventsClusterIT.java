package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;
import io.lynse.streams.segment.SegmentFile;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Searches all data directories and the bucket for the text of deleted events. */
class DeletedEventsClusterIT {
    private static final String SECRET = "sk_live_51Hx";
    private static final String DROPPED = "only_in_the_dropped_stream";
    private static final String DELETE = "index=* " + SECRET + " | delete";
    private static final Map<String, Object> RESTORE = Map.of("lynse.restore.from-bucket", true);
    private static final String SEGMENT_MAGIC = "LYNSESEG";

    @TempDir Path directory;
    @TempDir Path unpacked;

    /** A block is sealed, and moves to the store, when it has 4 KB. */
    private Map<String, ?> settings(Map<String, ?> more) {
        var all = new HashMap<String, Object>(more);
        all.put("lynse.store.directory", directory.resolve("store").toString());
        all.put("lynse.store.upload-interval", "200ms");
        all.put("lynse.store.grace-period", "2s");
        all.put("lynse.sweep-interval", "1s");
        all.put("lynse.logs.flush-threshold", "4KB");
        return all;
    }

    /** Sends 1,000 events for remote blocks and 20 for open ones. Every tenth has the secret. */
    private void load(Api api) throws IOException {
        var events = new NumberedEvents(api, "app");
        for (List<Long> numbers :
                List.of(NumberedEvents.numbers(0, 1000), NumberedEvents.numbers(1000, 1020))) {
            events.sendLines(
                            numbers.stream()
                                    .map(n ->
                                            "n=%d host=web-%d%s"
                                                    .formatted(
                                                            n,
                                                            n % 17,
                                                            n % 10 == 0 ? " token=" + SECRET : ""))
                                    .toList(),
                            null)
                    .orFail("ingest");
        }
        new NumberedEvents(api, "scratch")
                .sendLines(Collections.nCopies(500, DROPPED), null)
                .orFail("ingest");
        new NumberedEvents(api, "scratch").sendLines(List.of(DROPPED), null).orFail("ingest");
        for (String text : List.of(SECRET, DROPPED)) {
            for (String place : List.of("/blocks/", "/files/", ".wal"))
                awaitTraces(
                        text,
                        found -> found.stream().anyMatch(file -> file.toString().contains(place)));
        }
    }

    private static void delete(Api api) throws IOException {
        assertThat(
                        api.post("/api/v1/query", Map.of("q", DELETE, "dry_run", true))
                                .orFail("dry run")
                                .json()
                                .at("/meta/matched")
                                .asLong())
                .isEqualTo(102);
        assertThat(
                        api.post("/api/v1/query", Map.of("q", DELETE))
                                .orFail("delete")
                                .json()
                                .at("/data/rows")
                                .toString())
                .isEqualTo("[[\"app\",102]]");
        StreamCoordinators.drop(api, "scratch").orFail("drop");
        assertDeleted(api);
    }

    private static void assertDeleted(Api api) throws IOException {
        var events = new NumberedEvents(api, "app");
        assertThat(events.stored())
                .isEqualTo(
                        NumberedEvents.numbers(0, 1020).stream().filter(n -> n % 10 != 0).toList());
        assertThat(events.count()).isEqualTo(918);
        assertThat(api.get("/api/v1/stats").json().at("/data/total_events").asLong())
                .isEqualTo(918);
        assertThat(api.get("/api/v1/fields").orFail("fields").text())
                .contains("host")
                .doesNotContain("token");
    }

    private void awaitErased() {
        awaitTraces(SECRET, List::isEmpty);
        awaitTraces(DROPPED, List::isEmpty);
    }

    private void awaitTraces(String text, Predicate<List<Path>> condition) {
        // Files vanish or are incomplete during the search.
        await().atMost(Duration.ofMinutes(10))
                .ignoreExceptions()
                .until(() -> traces(text), condition);
    }

    private List<Path> traces(String text) throws IOException {
        var found = new ArrayList<Path>();
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                // Closing a lock file would release the lock of this process.
                if (file.toString().endsWith(".lock")) continue;
                String bytes = Files.readString(file, StandardCharsets.ISO_8859_1);
                if (bytes.contains(text)
                        || (bytes.startsWith(SEGMENT_MAGIC) && decodeAll(bytes).contains(text)))
                    found.add(file);
            }
        }
        return found;
    }

    /** Returns the events of a segment, or of all segments of a pack. */
    private String decodeAll(String bytes) throws IOException {
        var text = new StringBuilder();
        Path file = unpacked.resolve("segment");
        for (String segment : bytes.split("(?=" + SEGMENT_MAGIC + ")", -1)) {
            Files.writeString(file, segment, StandardCharsets.ISO_8859_1);
            text.append(decode(file));
        }
        return text.toString();
    }

    private static String decode(Path file) throws IOException {
        var text = new StringBuilder();
        try (SegmentFile segment = SegmentFile.open(file)) {
            for (EventChunk chunk : segment.chunks()) {
                try (ChunkReader reader = chunk.open()) {
                    for (int row = 0; row < chunk.size(); row++)
                        text.append(reader.raw(row)).append(reader.fields(row));
                }
            }
        }
        return text.toString();
    }

    private Server standalone(String name, Map<String, ?> more) {
        return Server.node(
                directory.resolve(name), "127.0.0.1", FreePorts.find(1).getFirst(), settings(more));
    }

    @Test
    void aStandaloneNodeErasesTheEventsAfterARestartAndDoesNotRestoreThem() throws IOException {
        try (Server node = standalone("node", Map.of())) {
            Api api = node.api();
            load(api);
            byte[] body = Api.JSON.writeValueAsBytes(Map.of("q", DELETE));
            assertThat(
                            List.of(
                                    api.get("/api/v1/query?q=index%3Dapp%7Cdelete").status(),
                                    api.get("/api/v1/tail?q=index%3Dapp%7Cdelete").status(),
                                    api.post("/api/v1/query/stream", Map.of("q", DELETE)).status(),
                                    api.post("/api/v1/query?dry_run=true", Map.of("q", DELETE))
                                            .status(),
                                    api.post("/api/v1/query", Map.of("q", DELETE, "dryRun", true))
                                            .status(),
                                    api.send(
                                                    "POST",
                                                    "/api/v1/query",
                                                    Map.of("Origin", api.base()),
                                                    body)
                                            .status()))
                    .containsExactly(422, 422, 422, 400, 400, 403);
            delete(api);
        }
        try (Server node = standalone("node", Map.of())) {
            assertDeleted(node.api());
            awaitErased();
        }
        try (Server node = standalone("restored", RESTORE)) {
            await().atMost(Server.TIMEOUT).until(() -> node.api().get("/readyz").status() == 200);
            assertDeleted(node.api());
        }
    }

    /** Group {@code sg0} has nodes 0 and 1. Node 2 is group {@code sg1} and the metadata owner. */
    private Server coordinator(String id, List<NodeAddress> at, Map<String, ?> more) {
        List<Map<String, ?>> groups =
                List.of(
                        Map.of(
                                "name",
                                "sg0",
                                "primary",
                                at.get(0).uri(),
                                "replicas",
                                List.of(at.get(1).uri())),
                        Map.of("name", "sg1", "primary", at.get(2).uri()));
        return StreamCoordinators.start(directory, id, groups, at.get(2), settings(more));
    }

    @Test
    void aClusterErasesTheEventsDespiteAFailoverAndDoesNotRebuildOrRestoreThem()
            throws IOException {
        try (var nodes =
                        new ShardNodes(
                                directory.resolve("first"),
                                Collections.nCopies(3, settings(Map.of())));
                Server coordinator = coordinator("first", nodes.addresses(), Map.of())) {
            Api api = coordinator.api();
            StreamCoordinators.awaitStatus(api, "healthy");
            load(api);
            delete(api);

            nodes.stop(0);
            await().atMost(Server.TIMEOUT).untilAsserted(() -> assertDeleted(api));
            nodes.wipe(0);
            nodes.start(0, settings(Map.of()));
            StreamCoordinators.awaitStatus(api, "healthy");
            awaitErased();

            nodes.stop(1);
            await().atMost(Server.TIMEOUT).untilAsserted(() -> assertDeleted(api));
        }
        try (var nodes =
                        new ShardNodes(
                                directory.resolve("second"),
                                Collections.nCopies(3, settings(RESTORE)));
                Server coordinator = coordinator("second", nodes.addresses(), RESTORE)) {
            await().atMost(Server.TIMEOUT).untilAsserted(() -> assertDeleted(coordinator.api()));
        }
        assertThat(traces(SECRET)).isEmpty();
    }
}
