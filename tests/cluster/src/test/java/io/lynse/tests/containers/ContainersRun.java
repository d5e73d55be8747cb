package io.lynse.tests.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;

import io.lynse.testkit.http.Api;

import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.Network;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.function.Consumer;

/**
 * Starts the images with Testcontainers, as an application's tests would. docker/check.sh builds
 * the images.
 */
class ContainersRun {

    @Test
    void rowsOnVolumeSurviveContainerKill() throws IOException {
        String volume = "lynse-check-" + UUID.randomUUID();
        try {
            try (LynseContainer server =
                    LynseContainer.shard().withCreateContainerCmdModifier(mounts(volume))) {
                server.start();
                write(server.api());
            } // Testcontainers kills it
            try (LynseContainer server =
                    LynseContainer.shard().withCreateContainerCmdModifier(mounts(volume))) {
                server.start();
                assertThat(nearest(server.api())).isEqualTo("b");
            }
        } finally {
            DockerClientFactory.instance().client().removeVolumeCmd(volume).exec();
        }
    }

    @Test
    void aCoordinatorServesAShardOnItsNetwork() throws IOException {
        String cluster =
                """
                {"shard_groups": [{"name": "sg0", "primary": "http://shard:7637"}]}\
                """;
        try (Network network = LynseContainer.newNetwork();
                LynseContainer shard =
                        LynseContainer.shard().withNetwork(network).withNetworkAliases("shard");
                LynseContainer coordinator =
                        LynseContainer.coordinator(cluster).withNetwork(network)) {
            shard.start();
            coordinator.start();
            write(coordinator.api());
            assertThat(nearest(coordinator.api())).isEqualTo("b");
        }
    }

    private static Consumer<CreateContainerCmd> mounts(String volume) {
        return command ->
                Objects.requireNonNull(command.getHostConfig())
                        .withBinds(new Bind(volume, new Volume("/data")));
    }

    private static void write(Api api) throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", "db"));
        api.callWithRetry(
                "/required_collection",
                Map.of("database_name", "db", "collection_name", "rows", "dim", 2));
        api.call(
                "/add",
                Map.of(
                        "database_name",
                        "db",
                        "collection_name",
                        "rows",
                        "ids",
                        List.of("a", "b"),
                        "vectors",
                        List.of(List.of(1, 0), List.of(0, 1))));
    }

    private static String nearest(Api api) throws IOException {
        return api.call(
                        "/search",
                        Map.of(
                                "database_name",
                                "db",
                                "collection_name",
                                "rows",
                                "vector",
                                List.of(0, 1),
                                "k",
                                1))
                .at("/items/ids/0")
                .asString();
    }
}
