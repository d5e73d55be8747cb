package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.files.FileTrees;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Opens and restores a released equal node that has collection summaries and an object store. */
@EnabledOnOs(value = OS.LINUX, disabledReason = "needs a loopback address other than 127.0.0.1")
class ReleasedManyCollectionsIT {
    private static final int LOCK_PORT = 8600;
    private static final String ARCHIVE = "many-collections.zip";

    @TempDir Path tempDir;

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#MANY_COLLECTION_VERSIONS")
    void collectionsOpenAfterAnUpgradeInPlace(String version) throws IOException {
        Fixture fixture = Fixture.unpack(version, ARCHIVE, tempDir);
        // An upgrade in place: see ReleasedNodeIT.
        for (Path path : FileTrees.descendants(tempDir)) {
            if (path.endsWith("node.place")) Files.delete(path);
        }
        // A stored claim identifies the unpacked directory as a copy.
        Files.createFile(tempDir.resolve("node-1/node.id.takeover"));
        // A summary is valid only with the exact time of its commit, which an archive does not
        // keep.
        for (var commit : fixture.expected().required("modified_nanos").properties()) {
            Files.setLastModifiedTime(
                    tempDir.resolve(commit.getKey()),
                    FileTime.from(commit.getValue().asLong(), TimeUnit.NANOSECONDS));
        }

        assertSameData(fixture, "node-1", Map.of());
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#MANY_COLLECTION_VERSIONS")
    void anEmptyClusterRestoresFromTheBucket(String version) throws IOException {
        assertSameData(
                Fixture.unpack(version, ARCHIVE, tempDir),
                "empty",
                Map.of("lynse.restore.from-bucket", true));
    }

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#MANY_COLLECTION_VERSIONS")
    void anEmptyClusterRestoresFromTheBackup(String version) throws IOException {
        assertSameData(
                Fixture.unpack(version, ARCHIVE, tempDir),
                "empty",
                Map.of("lynse.restore.from-backup", "released"));
    }

    private void assertSameData(Fixture fixture, String directory, Map<String, ?> properties)
            throws IOException {
        Map<String, String> store =
                Map.of("lynse.store.directory", tempDir.resolve("store").toString());
        try (ServerSocket _ = fixture.lock(LOCK_PORT);
                Server node =
                        Server.equalNode(
                                tempDir.resolve("node-1.yaml"),
                                tempDir.resolve(directory),
                                fixture.expected().required("host").asString(),
                                fixture.expected().required("port").asInt(),
                                RequestBodies.merge(store, properties))) {
            await().atMost(Server.TIMEOUT).until(() -> LynseProcess.isReady(node.api()));
            await().atMost(Server.TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(node.api().clusterInfo().findValuesAsString("leads"))
                                    .containsExactly("true"));
            fixture.assertSameResponses(node.api(), _ -> true);
        }
    }
}
