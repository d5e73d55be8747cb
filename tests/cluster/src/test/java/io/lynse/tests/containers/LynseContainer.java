package io.lynse.tests.containers;

import com.github.dockerjava.api.command.CreateContainerCmd;
import com.github.dockerjava.api.model.PortBinding;

import io.lynse.testkit.http.Api;

import org.testcontainers.containers.GenericContainer;
import org.testcontainers.containers.Network;
import org.testcontainers.containers.wait.strategy.Wait;
import org.testcontainers.images.builder.Transferable;

import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** A container of a locally built image. The property {@code lynse.image-tag} selects the tag. */
final class LynseContainer extends GenericContainer<LynseContainer> {

    /** Generous, because the machine may be heavily loaded. */
    static final Duration TIMEOUT = Duration.ofMinutes(5);

    private static final int PORT = 7637;
    private static final String TAG = System.getProperty("lynse.image-tag", "local");

    /** Lets .ci/container-failover remove what an interrupted test leaves behind. */
    private static final Map<String, String> LABELS = Map.of("lynse.test", TAG);

    private LynseContainer(String image) {
        super(image + ":" + TAG);
        withLabels(LABELS);
        withExposedPorts(PORT);
        withCreateContainerCmdModifier(this::bindToLoopbackIfLocal);
        waitingFor(
                Wait.forHttp("/readyz")
                        .withReadTimeout(Duration.ofSeconds(30))
                        .withStartupTimeout(TIMEOUT));
    }

    static LynseContainer shard() {
        return new LynseContainer("lynse-shard");
    }

    static LynseContainer coordinator(String clusterJson) {
        return new LynseContainer("lynse-coordinator")
                .withEnv("LYNSE_ROLE", "coordinator")
                .withEnv("LYNSE_CLUSTER_CONFIG", "/etc/lynse/cluster.json")
                .withCopyToContainer(Transferable.of(clusterJson), "/etc/lynse/cluster.json");
    }

    static Network newNetwork() {
        return Network.builder()
                .createNetworkCmdModifier(command -> command.withLabels(LABELS))
                .build();
    }

    Api api() {
        return new Api("http://" + getHost() + ":" + getMappedPort(PORT), "");
    }

    /** Sends SIGKILL, and keeps the container so that its log stays readable. */
    void kill() {
        getDockerClient().killContainerCmd(getContainerId()).exec();
    }

    private void bindToLoopbackIfLocal(CreateContainerCmd command) {
        if (Set.of("localhost", "127.0.0.1").contains(getHost())) {
            Objects.requireNonNull(command.getHostConfig())
                    .withPortBindings(PortBinding.parse("127.0.0.1::" + PORT));
        }
    }
}
