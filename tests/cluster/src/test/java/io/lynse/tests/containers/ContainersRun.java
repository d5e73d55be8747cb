package io.lynse.tests.containers;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.Bind;
import com.github.dockerjava.api.model.Volume;

import io.lynse.testkit.http.Api;

import org.junit.jupiter.api.Test;
import org.testcontainers.DockerClientFactory;
import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;

import java.io.IOException;
import java.time.Duration;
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

    private static final int PORT = 7637;

    /** Generous, because the machine may be heavily loaded. */
    private static final Duration STARTUP_TIMEOUT = Duration.ofMinutes(5);

    @Test
    void rowsOnVolumeSurviveContainerKill() throws IOException {
        String volume = "lynse-check-" + UUID.randomUUID();
        try {
            try (GenericContainer<?> server =
                    container("lynse-shard").withCreateContainerCmdModifier(mounts(volume))) {
                server.start();
                write(api(server));
            } // Testcontainers kills it
            try (GenericContainer<?> server =
                    container("lynse-shard").withCreateContainerCmdModifier(mounts(volume))) {
                server.start();
                assertThat(nearest(api(server))).isEqualTo("b");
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
        try (Network network = Network.newNetwork();
                GenericContainer<?> shard =
                        container("lynse-shard").withNetwork(network).withNetworkAliases("shard");
                GenericContainer<?> coordinator =
                        container("lynse-coordinator")
                                .withNetwork(network)
                                .withEnv("LYNSE_ROLE", "coordinator")
                                .withEnv("LYNSE_CLUSTER_CONFIG", "/etc/lynse/cluster.json")
                                .withCopyToContainer(
                                        Transferable.of(cluster), "/etc/lynse/cluster.json")) {
            shard.start();
            coordinator.start();
            write(api(coordinator));
            assertThat(nearest(api(coordinator))).isEqualTo("b");
        }
    }

    private static GenericContainer<?> container(String image) {
        return new GenericContainer<>(image + ":local")
                .withExposedPorts(PORT)
                .waitingFor(Wait.forHttp("/readyz").withStartupTimeout(STARTUP_TIMEOUT));
    }

    private static Consumer<CreateContainerCmd> mounts(String volume) {
        return command ->
                Objects.requireNonNull(command.getHostConfig())
                        .withBinds(new Bind(volume, new Volume("/data")));
    }

    private static Api api(GenericContainer<?> server) {
        return new Api("http://" + server.getHost() + ":" + server.getMappedPort(PORT), "");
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
