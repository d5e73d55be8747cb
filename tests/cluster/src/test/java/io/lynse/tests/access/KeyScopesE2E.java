package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.ClusterJson;
import io.lynse.tests.inprocess.EqualNode;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** A limited key in both cluster layouts, through a process that forwards to the leader. */
class KeyScopesE2E {
    private static final String LOOPBACK = "127.0.0.1";
    private static final String NODE = "node-key-0123456789";

    @TempDir Path directory;

    @Test
    void shardGroupsBehindAStandbyCoordinator() throws Exception {
        try (Server first = shard("first");
                Server second = shard("second")) {
            Path config =
                    ClusterJson.write(directory, List.of(first.api().base(), second.api().base()));
            List<Integer> ports = FreePorts.find(6);
            try (Server leader = coordinator(config, "leader", ports.subList(0, 3));
                    Server standby = coordinator(config, "standby", ports.subList(3, 6))) {
                new ScopeChecks(standby).run();
                QdrantScopeChecks.run(standby, ports.get(4), ports.get(5));
                CollectionScopeChecks.run(standby, ports.get(4), ports.get(5));

                Files.writeString(
                        directory.resolve("leader.keys"), "team admin " + ScopeChecks.LIMITED);
                await().atMost(Server.TIMEOUT)
                        .until(() ->
                                leader.api().withKey(ScopeChecks.LIMITED).get("/metrics").status()
                                        == 200);
                ApiResponse drop =
                        standby.api()
                                .withKey(ScopeChecks.LIMITED)
                                .post("/drop_database", Map.of("database_name", "ready"));
                assertThat(drop.status())
                        .as("the key is unlimited only on the leader")
                        .isEqualTo(401);
            }
        }
    }

    @Test
    void equalNodes() throws Exception {
        try (var seed = EqualNode.seed(directory, "seed", EqualNode.keys(NODE, keysFile("seed")))) {
            serving(seed.server());
            try (var joined =
                    seed.join(directory, "joined", EqualNode.keys(NODE, keysFile("joined")))) {
                new ScopeChecks(serving(joined.server())).run();
                QdrantScopeChecks.run(
                        joined.server(), joined.qdrantRestPort(), joined.qdrantGrpcPort());
                CollectionScopeChecks.run(
                        joined.server(), joined.qdrantRestPort(), joined.qdrantGrpcPort());
            }
        }
    }

    private Server shard(String name) {
        return Server.node(
                directory.resolve(name),
                LOOPBACK,
                FreePorts.find(1).getFirst(),
                Map.of("lynse.http.api-key", NODE));
    }

    private Server coordinator(Path clusterJson, String id, List<Integer> ports)
            throws IOException {
        ClusterConfig config = ClusterConfigFile.read(clusterJson);
        var settings =
                new CoordinatorSettings(
                        config,
                        directory.resolve(id + ".json"),
                        ApiKeys.of(NODE),
                        id,
                        Api.at(ports.get(0)).base(),
                        Duration.ofSeconds(30),
                        config.owners(),
                        Server.TIMEOUT);
        return serving(
                Server.coordinator(
                        settings,
                        Map.of(
                                "server.address",
                                LOOPBACK,
                                "server.port",
                                ports.get(0),
                                "lynse.qdrant.http-port",
                                ports.get(1),
                                "lynse.qdrant.grpc-port",
                                ports.get(2),
                                "lynse.snapshot-root",
                                directory.resolve("snapshots").toString(),
                                "lynse.http.api-key",
                                NODE,
                                "lynse.http.api-keys-file",
                                keysFile(id).toString())));
    }

    private Path keysFile(String id) throws IOException {
        return Files.writeString(directory.resolve(id + ".keys"), ScopeChecks.KEYS);
    }

    private static Server serving(Server server) {
        server.api()
                .withKey(NODE)
                .callWithRetry("/create_database", Map.of("database_name", "ready"));
        return server;
    }
}
