package io.lynse.tests.restore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.MinioServer;
import io.lynse.testkit.process.Node;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.springframework.util.FileSystemUtils;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** Wipes the disks of three equal nodes, and restores them from a real S3 server. */
class DisasterRecoveryE2E {

    @Test
    void aWipedClusterIsRestoredOnRequest() throws IOException {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        try (var cluster = new EqualCluster("disaster-recovery", 3, 2);
                var minio = new MinioServer(cluster.directory()).start()) {
            cluster.withStore(minio.environment()).start();
            var data = new SampleData(cluster.node(0).api());
            data.load();
            data.upload();
            SampleData.Answers expected = data.answers();

            for (Node node : cluster.nodes()) node.kill();
            for (Node node : cluster.nodes())
                FileSystemUtils.deleteRecursively(node.dataDirectory());
            for (Node node : cluster.nodes()) node.start();
            for (Node node : cluster.nodes()) {
                assertThat(node.awaitExit()).isOne();
                assertThat(node.output()).contains("lynse server --restore-from-bucket");
            }

            cluster.withStore(Map.of("LYNSE_RESTORE_FROM_BUCKET", "true")).start();
            assertThat(data.answers()).isEqualTo(expected);
            assertThat(data.status().at("/restore/state").asString()).isEqualTo("complete");
            data.assertAcceptsWrites("after_cluster");
        }
    }

    @Test
    void aGroupThatLostEveryMemberIsRestoredByOneCommand() throws IOException {
        assumeTrue(MinioServer.isInstalled(), "MinIO is not installed");
        try (var cluster = new EqualCluster("group-recovery", 3, 2);
                var minio = new MinioServer(cluster.directory()).start()) {
            cluster.withStore(minio.environment()).start();
            var data = new SampleData(cluster.node(0).api());
            data.load();
            data.upload();
            SampleData.Answers expected = data.answers();

            for (Node node : cluster.nodes()) node.kill();
            for (Node node : cluster.nodes()) {
                wipeMember(node, "g01");
                node.start();
            }
            cluster.nodes().forEach(Node::awaitReady);
            await().atMost(Server.TIMEOUT)
                    .until(() ->
                            data.api()
                                    .clusterInfo()
                                    .path("degraded_reasons")
                                    .toString()
                                    .contains("lynse cluster restore-group g01"));
            await().atMost(Server.TIMEOUT)
                    .until(() -> data.api().clusterInfo().at("/shard_groups/0/leads").asBoolean());
            List<String> command =
                    List.of("cluster", "restore-group", "g01", "--url", cluster.node(1).uri());
            try (var process =
                    LynseProcess.start("restore-group", cluster.directory(), Map.of(), command)) {
                assertThat(process.awaitExit()).as(process::output).isZero();
                assertThat(process.output()).contains("complete up to");
            }
            EqualCluster.awaitHealthy(cluster.node(0), 3);
            assertThat(data.answers()).isEqualTo(expected);
            data.assertAcceptsWrites("after_group");
        }
    }

    private static void wipeMember(Node node, String group) throws IOException {
        try (Stream<Path> members = Files.list(node.dataDirectory().resolve("members"))) {
            for (Path member : members.toList()) {
                if (String.valueOf(member.getFileName()).startsWith(group + "-"))
                    FileSystemUtils.deleteRecursively(member);
            }
        }
    }
}
