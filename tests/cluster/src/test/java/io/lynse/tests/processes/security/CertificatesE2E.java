package io.lynse.tests.processes.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.TlsSettings;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Certificate;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tls.CertificateRejection;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * A group of two and a coordinator that use only mutual TLS. The replica stores the metadata, so a
 * failover is possible while the primary is unreachable.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class CertificatesE2E {

    private static final Duration TIMEOUT = Duration.ofSeconds(120);
    private static final Map<String, Object> ROWS =
            Map.of("database_name", "db", "collection_name", "rows");

    private Certificate trusted;
    private Certificate untrusted;
    private Cluster cluster;
    private Node primary;
    private Api api;

    @BeforeAll
    void start() throws IOException {
        Path directory = Repository.freshDirectory("certificates");
        trusted = Certificate.generate(directory, "own");
        untrusted = Certificate.generate(directory, "foreign");
        cluster =
                Cluster.builder(directory)
                        .group("primary", "replica")
                        .metadataOwners("replica")
                        .https()
                        .environment(mutual(trusted))
                        .coordinatorFlags("--health-failures", "8")
                        .build();
        primary = cluster.node("primary");
        cluster.start();
        api =
                new Api(httpsUri(cluster.coordinator()), "")
                        .trusting(
                                Tls.of(new TlsSettings(null, null, trusted.certificate(), false))
                                        .context());
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> api.get("/readyz").status() == 200);
    }

    @AfterAll
    void stop() {
        cluster.close();
    }

    @Test
    @Order(1)
    void rejectsKeyOfAnotherCertificate() {
        assertThatThrownBy(() ->
                        Tls.of(
                                new TlsSettings(
                                        trusted.certificate(),
                                        untrusted.privateKey(),
                                        null,
                                        false)))
                .hasMessageContaining("--tls-private-key")
                .hasMessageContaining("match");
    }

    @Test
    @Order(2)
    void clientsReplicationAndMetadataUseTls() throws IOException {
        await().atMost(TIMEOUT)
                .until(() ->
                        api.post("/create_database", Map.of("database_name", "db")).status()
                                == 200);
        api.callWithRetry("/required_collection", RequestBodies.merge(ROWS, Map.of("dim", 2)));
        api.call(
                "/add",
                RequestBodies.merge(
                        ROWS, Map.of("ids", List.of("a"), "vectors", List.of(List.of(1, 0)))));
        assertThat(
                        api.call(
                                        "/search",
                                        RequestBodies.merge(ROWS, Map.of("vector", List.of(1, 0))))
                                .at("/items/ids/0")
                                .stringValue())
                .isEqualTo("a");
        awaitActiveReplica();
        assertThat(group().get("primary").stringValue()).isEqualTo(httpsUri(primary));

        ApiResponse plain = cluster.api().get("/readyz");
        assertThat(plain.status()).as("%s", plain).isEqualTo(400);

        ApiResponse internal = api.postJson("/internal/coordinator", "{}");
        assertThat(internal.status()).isEqualTo(401);
        assertThat(internal.headers().firstValue(CertificateRejection.HEADER)).isPresent();
    }

    /**
     * The coordinator is paused during the restart, so it only sees a running node with an
     * untrusted certificate. That must not cause a failover.
     */
    @Test
    @Order(3)
    void primaryWithUntrustedCertificateIsReportedButNotReplaced() throws IOException {
        cluster.coordinator().pause();
        primary.kill();
        Node changed = primary.withEnvironment(mutual(untrusted)).start();
        try (changed) {
            Api direct =
                    new Api(httpsUri(changed), "")
                            .trusting(
                                    Tls.of(
                                                    new TlsSettings(
                                                            null,
                                                            null,
                                                            untrusted.certificate(),
                                                            false))
                                            .context());
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() -> direct.get("/readyz").status() == 200);
            cluster.coordinator().resume();
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(() ->
                            primaryStatus().path("state").asString().equals("wrong_certificate"));
            assertThat(primaryStatus().get("reason").stringValue())
                    .contains("certificate verification failed", "--tls-authority");
            await().atMost(TIMEOUT)
                    .ignoreExceptionsInstanceOf(IOException.class)
                    .until(
                            () -> api.get("/api/v1/cluster/health").text(),
                            health -> health.contains("certificate verification failed"));
            // Twice the time after which an unresponsive primary would be replaced.
            await().during(Duration.ofSeconds(16))
                    .atMost(TIMEOUT)
                    .until(() -> group().get("primary").stringValue().equals(httpsUri(primary)));
        }
        primary.start();
        awaitActiveReplica();
        api.call(
                "/add",
                RequestBodies.merge(
                        ROWS, Map.of("ids", List.of("b"), "vectors", List.of(List.of(0, 1)))));
    }

    private Map<String, String> mutual(Certificate own) {
        var environment = new HashMap<>(own.environment(trusted));
        environment.put("LYNSE_TLS_REQUIRE_NODE_CERTIFICATES", "true");
        return environment;
    }

    private void awaitActiveReplica() {
        await().atMost(TIMEOUT)
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> group().at("/replicas/0/state").asString().equals("active"));
    }

    private JsonNode group() throws IOException {
        return api.get("/cluster_info").orFail("info").params().at("/shard_groups/0");
    }

    /** Returns the coordinator's status entry for the primary. */
    private JsonNode primaryStatus() throws IOException {
        return group().at("/nodes/0");
    }

    private static String httpsUri(Node primaryStatus) {
        return "https://127.0.0.1:" + primaryStatus.port();
    }
}
