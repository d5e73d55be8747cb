package io.lynse.tests.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.config.settings.ClusterBlock;
import io.lynse.config.yaml.NodeConfig;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.Yaml;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Objects;

/** Checks docker-compose.equal-nodes.yml and the files that it mounts, without running Docker. */
class EqualNodesComposeFileTest {

    private static final Path ROOT = Repository.root();
    private static final List<String> NODES = List.of("node-1", "node-2", "node-3");

    private final JsonNode compose;

    EqualNodesComposeFileTest() throws IOException {
        Object file =
                new Yaml().load(Files.readString(ROOT.resolve("docker-compose.equal-nodes.yml")));
        compose = new ObjectMapper().valueToTree(file);
    }

    @Test
    void everyNodeIsASeedUnderItsServiceName() {
        for (String node : NODES) {
            NodeConfig config = config(node);
            ClusterBlock cluster = Objects.requireNonNull(config.cluster());
            assertThat(config.warnings()).isEmpty();
            assertThat(cluster.nodeId()).isEqualTo(node);
            assertThat(cluster.advertise()).isEqualTo(node + ":" + cluster.grpcPort());
            assertThat(cluster.seeds()).hasSameSizeAs(NODES).contains(cluster.advertise());
        }
    }

    @Test
    void nodesReportOneMachine() {
        assertThat(NODES)
                .extracting(node -> config(node).flagDefaults().get("machine"))
                .containsOnly("docker-host");
    }

    @Test
    void nodesStartTogetherWithSeparateVolumesAndNoPublishedPort() {
        for (String node : NODES) {
            assertThat(service(node).path("depends_on").propertyNames())
                    .as(node)
                    .containsExactly("settings");
            assertThat(service(node).has("ports")).as(node).isFalse();
            assertThat(service(node).at("/volumes/0").asString()).isEqualTo(node + ":/data");
        }
    }

    @Test
    void oneServiceBuildsTheImageFromFilesInTheBuildContext() throws IOException {
        assertThat(NODES)
                .extracting(node -> service(node).at("/build/args/SERVICE").asString())
                .containsExactlyInAnyOrder("lynse-node", "", "");
        assertThat(NODES)
                .extracting(node -> service(node).at("/pull_policy").asString())
                .containsOnly("never");
        assertThat(Files.readAllLines(ROOT.resolve(".dockerignore")))
                .contains("!lynse-node/target/lynse-node-app.jar", "!bin/jvm.options");
    }

    @Test
    void nginxForwardsToEveryNodeWithoutBuffering() throws IOException {
        JsonNode nginx = service("nginx");
        String mount = nginx.at("/volumes/0").asString();
        String settings = Files.readString(ROOT.resolve(mount.substring(0, mount.indexOf(':'))));
        assertThat(settings).contains("proxy_buffering off;");
        assertThat(nginx.at("/ports/0").asString()).startsWith("127.0.0.1:");
        for (String node : NODES) {
            assertThat(settings)
                    .contains(
                            "server %s:%s;"
                                    .formatted(node, config(node).flagDefaults().get("port")));
            assertThat(nginx.at("/depends_on").has(node))
                    .as("nginx resolves %s at startup", node)
                    .isTrue();
        }
    }

    @Test
    void nodesUseTheS3ServerWithItsCredentials() {
        JsonNode s3 = service("s3");
        assertThat(s3.has("ports")).isFalse();
        assertThat(s3.path("command").valueStream().map(JsonNode::asString))
                .contains("-s3.port=8333", "-master.telemetry=false");
        for (String node : NODES) {
            assertThat(config(node).flagDefaults())
                    .containsKey("storage_s3_bucket")
                    .containsEntry("storage_s3_endpoint", "http://s3:8333")
                    .containsEntry("storage_s3_force_path_style", "true");
            assertThat(service(node).at("/environment/AWS_SECRET_ACCESS_KEY").asString())
                    .isNotEmpty()
                    .isEqualTo(s3.at("/environment/AWS_SECRET_ACCESS_KEY").asString());
        }
    }

    private JsonNode service(String name) {
        return compose.path("services").path(name);
    }

    private NodeConfig config(String node) {
        var environment = new HashMap<String, String>();
        service(node)
                .path("environment")
                .forEachEntry((name, value) -> environment.put(name, value.asString()));
        return NodeConfig.read(
                ROOT.resolve(compose.at("/secrets/config.yaml/file").asString()),
                List.of(),
                environment,
                ROOT);
    }
}
