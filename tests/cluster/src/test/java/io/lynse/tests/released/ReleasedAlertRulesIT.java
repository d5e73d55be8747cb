package io.lynse.tests.released;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.tests.alerts.Webhook;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Opens a released node with imported LogQL rules. Its alert is never resolved. */
class ReleasedAlertRulesIT {

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#LOGQL_RULE_VERSIONS")
    void logQlRulesOpenAndAnImportFindsThemAgain(String version, @TempDir Path directory)
            throws IOException {
        Fixture fixture = Fixture.unpack(version, "logql-rules.zip", directory);
        // An upgrade in place: see ReleasedNodeIT.
        Files.delete(directory.resolve("node/node.place"));

        try (var webhook = new Webhook();
                Server node =
                        Server.node(
                                directory.resolve("node"),
                                "127.0.0.1",
                                FreePorts.find(1).getFirst(),
                                Map.of(
                                        "lynse.alerts.webhook-url",
                                        "http://" + webhook.address()))) {
            await().atMost(Server.TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> LynseProcess.isReady(node.api()));
            fixture.assertRecovered("node", node);
            fixture.assertSameResponses(node.api(), _ -> true);

            byte[] request = Api.JSON.writeValueAsBytes(fixture.expected().required("import"));
            JsonNode imported =
                    node.api()
                            .send(
                                    "PUT",
                                    "/api/v1/alerts/import",
                                    Map.of("Content-Type", "application/json"),
                                    request)
                            .orFail("import")
                            .json();
            assertThat(imported.findValuesAsString("action")).containsExactly("unchanged");

            // The release could not deliver this notification.
            JsonNode alert = webhook.awaitAlert("firing", "Größe: silent");
            assertThat(alert.required("startsAt"))
                    .isEqualTo(fixture.expected().required("firing_since"));
        }
    }
}
