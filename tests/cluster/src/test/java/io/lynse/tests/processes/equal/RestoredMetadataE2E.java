package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.coordinator.metadata.MetadataRecovery;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;

import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

class RestoredMetadataE2E {

    @Test
    void aNodeKeepsItsMembersUntilTheOperatorHasResolvedTheRollback() throws IOException {
        try (var cluster = new EqualCluster("restored-metadata", 1, 1)) {
            Node node = cluster.node(0).start().awaitReady();
            Path metadata = node.dataDirectory().resolve("metadata");
            Path marker = node.dataDirectory().resolve("keep-members");
            Path backup = cluster.directory().resolve("backup");
            Path newest = cluster.directory().resolve("newest");
            node.stop();
            FileSystemUtils.copyRecursively(metadata, backup);
            node.start().awaitReady();
            node.api().callWithRetry("/create_database", Map.of("database_name", "later"));
            node.stop();
            assertThat(marker).doesNotExist();

            Files.move(metadata, newest);
            Files.move(backup, metadata);

            assertThat(node.start().awaitExit()).isEqualTo(1);
            assertThat(node.output())
                    .contains("newest data_dir")
                    .doesNotContain(MetadataRecovery.COMMAND);
            assertThat(marker).exists();

            FileSystemUtils.deleteRecursively(metadata);
            Files.move(newest, metadata);
            node.start().awaitReady();

            assertThat(isDegraded(node)).isTrue();
            Files.delete(marker);
            await().atMost(Duration.ofMinutes(1)).until(() -> !isDegraded(node));
        }
    }

    private static boolean isDegraded(Node node) throws IOException {
        return node.api().get("/health").json().at("/data/degraded").asBoolean();
    }
}
