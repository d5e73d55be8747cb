package io.lynse.tests.compose;

import static org.assertj.core.api.Assertions.assertThat;

import static java.util.stream.Collectors.groupingBy;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;

/** Checks what {@code docker compose up} needs in a fresh clone. These tests do not run Docker. */
class ComposeFileTest {

    @Test
    void exactlyOneServiceBuildsEachImage() throws IOException {
        Map<String, List<JsonNode>> servicesByImage =
                lynseServices().stream()
                        .collect(groupingBy(service -> service.path("image").asString()));
        assertThat(servicesByImage)
                .hasSize(3)
                .allSatisfy((image, services) ->
                        assertThat(services)
                                .as(image)
                                .filteredOn(service -> service.has("build"))
                                .hasSize(1));
    }

    @Test
    void shardNodesReportOneMachine() throws IOException {
        assertThat(lynseServices())
                .filteredOn(service -> service.path("image").asString().startsWith("lynse-shard"))
                .extracting(service -> service.at("/environment/LYNSE_MACHINE").asString())
                .containsOnly("docker-host");
    }

    @Test
    void locallyBuiltImagesAreNeverPulled() throws IOException {
        assertThat(lynseServices())
                .extracting(service -> service.path("pull_policy").asString())
                .containsOnly("never");
    }

    @Test
    void theDefaultBuildNeedsNoJarsFromTheHost() throws IOException {
        assertThat(lynseServices())
                .filteredOn(service -> service.has("build"))
                .extracting(service -> service.at("/build/args/PREBUILT_JARS").asString())
                .containsOnly("${PREBUILT_JARS:-}");
        assertThat(Files.readAllLines(Repository.root().resolve("docker/Dockerfile")))
                .contains("ARG PREBUILT_JARS=")
                .filteredOn(line -> line.startsWith("COPY") && line.contains(".jar"))
                .isNotEmpty()
                .allMatch(line -> line.contains("--from="));
    }

    /** An unprivileged service cannot read the files of a clone that was made with umask 027. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "docker-compose.yml",
                "docker-compose.equal-nodes.yml",
                "docker/grafana/compose.yml"
            })
    void onlyServicesThatStartAsRootMountFilesOfTheClone(String file) throws IOException {
        assertThat(services(file).properties())
                .filteredOn(service -> mountsHostFiles(service.getValue()))
                .extracting(Map.Entry::getKey)
                .isSubsetOf("settings", "nginx");
    }

    private static boolean mountsHostFiles(JsonNode service) {
        return service.has("secrets")
                || service.path("volumes")
                        .valueStream()
                        .anyMatch(volume -> volume.asString().startsWith("."));
    }

    private static JsonNode services(String file) throws IOException {
        Object yaml = new Yaml().load(Files.readString(Repository.root().resolve(file)));
        return new ObjectMapper().valueToTree(yaml).required("services");
    }

    private static List<JsonNode> lynseServices() throws IOException {
        return services("docker-compose.yml")
                .valueStream()
                .filter(service -> service.path("image").asString().startsWith("lynse-"))
                .toList();
    }
}
