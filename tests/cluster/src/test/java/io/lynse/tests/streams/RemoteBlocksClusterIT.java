package io.lynse.tests.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.tests.inprocess.Server;
import io.lynse.tests.inprocess.ShardNodes;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Group {@code sg0} has nodes 0 and 1. Node 2 is group {@code sg1} and the metadata owner. */
class RemoteBlocksClusterIT {
    @TempDir Path directory;

    private Map<String, ?> withStore(String name) {
        return Map.of(
                "lynse.store.directory",
                directory.resolve(name).toString(),
                "lynse.store.upload-interval",
                "200ms");
    }

    private static List<Path> segments(Path root) throws IOException {
        try (Stream<Path> files = Files.walk(root)) {
            return files.filter(file -> file.toString().endsWith(".seg")).toList();
        }
    }

    private static void awaitNoSegments(Path node) {
        await().atMost(Server.TIMEOUT)
                .ignoreException(UncheckedIOException.class) // a file vanished during the walk
                .until(() -> segments(node).isEmpty());
    }

    /** Every request seals its blocks. */
    private Server coordinator(List<NodeAddress> at) {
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
        return StreamCoordinators.start(
                directory, "c1", groups, at.get(2), Map.of("lynse.logs.flush-threshold", "1B"));
    }

    @Test
    void remoteBlocksSurviveAFailoverAndARebuild() throws IOException {
        List<Map<String, ?>> settings =
                List.of(withStore("store"), withStore("other-store"), withStore("store"));
        try (var nodes = new ShardNodes(directory.resolve("nodes"), settings);
                Server coordinator = coordinator(nodes.addresses())) {
            StreamCoordinators.awaitStatus(coordinator.api(), "healthy");
            var events = new NumberedEvents(coordinator.api(), "app");
            events.send(0, 100, null).orFail("ingest");
            events.send(100, 200, null).orFail("ingest");

            // The replica cannot read the primary's store, so only sg1 moves its blocks.
            await().atMost(Server.TIMEOUT)
                    .ignoreException(UncheckedIOException.class)
                    .until(() -> blockObjects().size() >= 3);
            awaitNoSegments(nodes.directory(2));
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(StreamCoordinators.status(coordinator.api()).toString())
                                    .contains("log blocks stay local"));
            nodes.stop(1);
            assertThat(segments(nodes.directory(1))).hasSize(2);

            nodes.start(1, withStore("store"));
            awaitNoSegments(nodes.directory(0));
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 200));
            awaitInSync(coordinator);

            nodes.stop(0);
            events.send(200, 300, null).orFail("ingest");
            awaitNoSegments(nodes.directory(1));
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 300));

            nodes.wipe(0);
            nodes.start(0, withStore("store"));
            awaitInSync(coordinator);
            nodes.stop(1);
            assertThat(segments(nodes.directory(0))).isEmpty();

            Path object =
                    blockObjects().stream()
                            .filter(file -> file.toString().contains("/sg0/"))
                            .findFirst()
                            .orElseThrow();
            Path moved = Files.move(object, directory.resolve("moved"));
            assertThat(events.query("stats sum(n)").json().at("/error/message").asString())
                    .contains(object.toString());
            var partial =
                    coordinator
                            .api()
                            .post(
                                    "/api/v1/query",
                                    Map.of(
                                            "q",
                                            "from app | stats count, sum(n)",
                                            "allow_partial",
                                            true))
                            .orFail("query")
                            .json();
            assertThat(partial.at("/meta/partial").asBoolean()).isTrue();
            assertThat(partial.at("/meta/failed_blocks/0/object").asString())
                    .isEqualTo(object.toString());
            assertThat(partial.at("/data/rows/0/0").asInt())
                    .isEqualTo(300 - partial.at("/meta/failed_blocks/0/events").asInt());
            Files.move(moved, object);
            assertThat(events.stored()).isEqualTo(NumberedEvents.numbers(0, 300));
            assertThat(blockObjects()).as("each block was uploaded once").hasSize(6);
        }
    }

    private static void awaitInSync(Server coordinator) {
        StreamCoordinators.awaitStatus(coordinator.api(), "healthy");
    }

    private List<Path> blockObjects() throws IOException {
        return segments(directory.resolve("store")).stream()
                .filter(file -> file.toString().contains("/blocks/"))
                .toList();
    }
}
