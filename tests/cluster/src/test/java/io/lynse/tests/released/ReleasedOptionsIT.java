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
import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * Opens a released node with collection options, a Qdrant collection and alert rules. The live rows
 * expire after the year 2119, and the firing alert is never resolved.
 */
class ReleasedOptionsIT {

    @TempDir Path tempDir;

    @ParameterizedTest
    @FieldSource("io.lynse.tests.released.Fixture#OPTION_VERSIONS")
    void optionsQdrantSettingsAndAlertRulesOpen(String version) throws IOException {
        Fixture fixture = Fixture.unpack(version, "options.zip", tempDir);
        // An upgrade in place: see ReleasedNodeIT.
        Files.delete(tempDir.resolve("node/node.place"));
        List<Integer> ports = FreePorts.find(2);

        try (var webhook = new Webhook();
                Server node =
                        Server.node(
                                tempDir.resolve("node"),
                                "127.0.0.1",
                                ports.get(0),
                                Map.of(
                                        "lynse.qdrant.http-port",
                                        ports.get(1),
                                        "lynse.alerts.webhook-url",
                                        "http://" + webhook.address()))) {
            await().atMost(Server.TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> LynseProcess.isReady(node.api()));
            fixture.assertRecovered("node", node);
            fixture.assertSameResponses(node.api(), _ -> true);
            assertSameQdrantCollection(fixture.expected().required("qdrant"), Api.at(ports.get(1)));

            // The release could not deliver this notification.
            JsonNode alert = webhook.awaitAlert("firing", "Silent");
            assertThat(Instant.parse(alert.required("startsAt").asString()))
                    .isEqualTo(
                            Instant.parse(fixture.expected().required("firing_since").asString()));
        }
    }

    private static void assertSameQdrantCollection(JsonNode expected, Api qdrant)
            throws IOException {
        String collection = "/collections/points";
        JsonNode info = qdrant.get(collection).orFail(collection).json();
        Fixture.assertContains(info.path("result"), expected.required("info"), collection, "");

        String query = collection + "/points/query";
        JsonNode points =
                qdrant.postJson(query, expected.required("query").toString()).orFail(query).json();
        Fixture.assertContains(points.path("result"), expected.required("points"), query, "");
    }
}
