package io.lynse.tests.processes.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** A mistake in the YAML file stops the start before the node opens a port or creates a file. */
class ConfigMistakesE2E {

    private static final String SECRET = "hunter2";

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    api-key: hunter2          | 'api_key' at the top level
                    storage: {retention: 30d} | 'retention' at the top level
                    api_key:                  | without authentication
                    """)
    void mistakeStopsTheStartAndTheCheck(String yaml, String fix) throws IOException {
        Path directory = Repository.freshDirectory("config-mistake");
        Files.writeString(directory.resolve("config.yaml"), yaml);
        try (Node node = server(directory);
                Node check = node.withFlags("--check")) {
            assertThat(node.start().awaitExit()).isEqualTo(2);
            assertThat(check.start().awaitExit()).isEqualTo(2);
            assertThat(node.output()).contains("line 1", fix).doesNotContain(SECRET);
        }
        assertThat(directory.resolve("data")).doesNotExist();
    }

    @Test
    void fileFromWindowsPassesTheCheckAndRequiresItsKey() throws IOException {
        Path directory = Repository.freshDirectory("config-check");
        Files.writeString(
                directory.resolve("config.yaml"),
                "\ufeffapi_key: hunter2\r\nno_ui: true\r\nretention: 30d\r\n",
                StandardCharsets.UTF_16LE);
        try (Node node = server(directory);
                Node check = node.withFlags("--check")) {
            assertThat(check.start().awaitExit()).isZero();
            assertThat(check.output())
                    .contains("api_key: (set, not shown)", "'no_ui' is ignored")
                    .doesNotContain(SECRET);
            assertThat(directory.resolve("data")).doesNotExist();

            node.start().awaitReady();
            assertThat(node.api().get("/list_databases").status()).isEqualTo(401);
            assertThat(node.api().withKey(SECRET).get("/list_databases").status()).isEqualTo(200);
            assertThat(check.start().awaitExit()).as("the check of a running node").isZero();
        }
    }

    private static Node server(Path directory) {
        return Node.fromCommandLine(
                "lynse server --config config.yaml --data-dir data --host 127.0.0.1 --port "
                        + FreePorts.find(1).getFirst(),
                directory);
    }
}
