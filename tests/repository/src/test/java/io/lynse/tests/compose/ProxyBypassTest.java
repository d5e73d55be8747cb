package io.lynse.tests.compose;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.yaml.snakeyaml.Yaml;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Docker passes its proxy variables to every container, but a proxy cannot reach a container. */
class ProxyBypassTest {
    private static final Pattern WGET_CALL = Pattern.compile("wget (?:-|\"|http)[^|;\\n]*");

    /** The wget of BusyBox has no {@code --no-proxy}, and ignores {@code no_proxy}. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "docker/Dockerfile",
                "docker-compose.yml",
                "docker-compose.equal-nodes.yml",
                "helm/lynse/templates"
            })
    void everyWgetCallDisablesTheProxy(String path) throws IOException {
        var calls = new ArrayList<String>();
        try (Stream<Path> files = Files.walk(Repository.root().resolve(path))) {
            for (Path file : files.filter(Files::isRegularFile).toList()) {
                WGET_CALL
                        .matcher(Files.readString(file))
                        .results()
                        .forEach(call -> calls.add(call.group()));
            }
        }
        assertThat(calls).isNotEmpty().allMatch(call -> call.startsWith("wget -Y off "));
    }

    /** Lynse prefers the lower-case variable, and Grafana the upper-case one. */
    @ParameterizedTest
    @CsvSource({
        "docker-compose.equal-nodes.yml, node-1, LYNSE_STORAGE_S3_ENDPOINT, no_proxy",
        "docker-compose.equal-nodes.yml, grafana, LYNSE_URL, NO_PROXY",
        "docker-compose.yml, grafana, LYNSE_URL, NO_PROXY"
    })
    void aServiceReachesAnotherServiceDirectly(
            String file, String service, String urlVariable, String listVariable)
            throws IOException {
        Object compose = new Yaml().load(Files.readString(Repository.root().resolve(file)));
        JsonNode variables =
                new ObjectMapper().valueToTree(compose).at("/services/" + service + "/environment");

        assertThat(variables.path(listVariable).asString().split(",", -1))
                .contains(URI.create(variables.path(urlVariable).asString()).getHost());
    }
}
