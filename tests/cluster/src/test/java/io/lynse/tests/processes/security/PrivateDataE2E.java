package io.lynse.tests.processes.security;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Map;
import java.util.stream.Stream;

/** Other users of the machine cannot read what a node stores. */
class PrivateDataE2E {

    private static final String CONTENT = "confidential";

    @Test
    void newDirectoriesOfAnEqualNodeArePrivate() throws IOException {
        try (var cluster =
                new EqualCluster("private-equal", 1, 1, "--storage-object-store-dir", "store")) {
            Node node = cluster.start().node(0);
            write(node.api());
            assertThat(mode(cluster.directory().resolve("data/node-1"))).isEqualTo("rwx------");
            assertThat(mode(cluster.directory().resolve("store"))).isEqualTo("rwx------");
        }
    }

    @Test
    void newDirectoriesOfShardNodesAndCoordinatorsArePrivate() throws IOException {
        try (Cluster cluster =
                Cluster.builder("private-shards").group("a").metadataOwners("a").build()) {
            cluster.start().awaitServing();
            write(cluster.api());
            Path data = cluster.node("a").dataDirectory();
            assertThat(mode(data)).isEqualTo("rwx------");
            try (Stream<Path> files = Files.walk(cluster.directory(), 2)) {
                Path cache =
                        files.filter(file -> file.toString().endsWith(".cache.json"))
                                .findAny()
                                .orElseThrow();
                assertThat(mode(cache)).isEqualTo("rw-------");
            }
        }
    }

    @Test
    void preparedDirectoryKeepsItsModeAndExposesNoContent() throws IOException {
        Path directory = Repository.freshDirectory("private-prepared");
        Path data = Files.createDirectory(directory.resolve("data"));
        Files.setPosixFilePermissions(data, PosixFilePermissions.fromString("rwxr-xr-x"));
        try (Node node =
                Node.fromCommandLine(
                        "lynse server --data-dir data --host 127.0.0.1 --port "
                                + FreePorts.find(1).getFirst(),
                        directory)) {
            write(node.start().awaitReady().api());
            node.stop();
        }
        assertThat(mode(data)).isEqualTo("rwxr-xr-x");
        try (Stream<Path> entries = Files.list(data)) {
            for (Path entry : entries.toList()) {
                if (mode(entry).endsWith("------")) continue;
                assertThat(entry)
                        .isRegularFile()
                        .content(StandardCharsets.ISO_8859_1)
                        .doesNotContain(CONTENT);
            }
        }
    }

    private static void write(Api api) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", CONTENT));
        api.callWithRetry(
                "/required_collection",
                Map.of("database_name", CONTENT, "collection_name", CONTENT, "dim", 2));
        api.postJson("/api/v1/ingest", "[{\"event\":\"" + CONTENT + "\"}]").orFail("ingest");
    }

    private static String mode(Path path) throws IOException {
        return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
    }
}
