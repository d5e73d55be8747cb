package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.config.settings.TlsSettings;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.testkit.process.Certificate;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.Node;
import io.lynse.tls.CertificateRejection;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.Test;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Runs equal nodes with separate client and node keys, and with mutual TLS on both ports. */
class SecuredEqualNodesE2E {

    private static final Duration TIMEOUT = Duration.ofMinutes(4);
    private static final String CLIENT_KEY = "secret-of-clients";
    private static final String NODE_KEY = "secret-of-nodes";

    @Test
    void nodesServeOnlyTheClientKeyAndAdmitOnlyTheNodeKey() throws IOException {
        try (var cluster = new EqualCluster("equal-secured", 3, 2)) {
            Certificate certificate = Certificate.generate(cluster.directory(), "node");
            Files.copy(certificate.certificate(), authority(certificate));
            List<Node> seeds = List.of(cluster.node(0), cluster.node(1), cluster.node(2));
            for (Node seed : seeds) secure(cluster, seed, certificate, NODE_KEY).start();
            List<Api> apis = seeds.stream().map(seed -> httpsApi(seed, certificate)).toList();
            apis.forEach(api -> awaitHealthy(api, 3));

            // Two of the three nodes must forward a catalog change to the leader.
            for (int i = 0; i < apis.size(); i++) {
                Api api = apis.get(i);
                Map<String, ?> points =
                        Map.of("database_name", "db" + i, "collection_name", "points");
                api.callWithRetry("/create_database", Map.of("database_name", "db" + i));
                api.callWithRetry(
                        "/required_collection", RequestBodies.merge(points, Map.of("dim", 2)));
                api.call(
                        "/upsert",
                        RequestBodies.merge(
                                points,
                                Map.of("ids", List.of(1), "vectors", List.of(List.of(1, 0)))));
                assertThat(
                                apis.get((i + 1) % 3)
                                        .call("/collection_shape", points)
                                        .at("/shape/0")
                                        .asInt())
                        .isEqualTo(1);
                for (String key : List.of("", NODE_KEY)) {
                    assertThat(api.withKey(key).post("/collection_shape", points).status())
                            .isEqualTo(401);
                    assertThat(api.withKey(key).get("/api/v1/cluster/status").status())
                            .isEqualTo(401);
                }
            }

            assertThat(
                            apis.getFirst()
                                    .postJson("/internal/coordinator", "{}")
                                    .headers()
                                    .firstValue(CertificateRejection.HEADER))
                    .isPresent();

            Node joining = cluster.addNode();
            String config = Files.readString(cluster.configFile(joining));
            secure(cluster, joining, certificate, CLIENT_KEY).start();
            await().atMost(TIMEOUT)
                    .until(joining::output, output -> output.contains("waiting to form or join"));
            assertThat(status(apis.getFirst()).path("node_count").asInt()).isEqualTo(3);

            joining.stop();
            Files.writeString(cluster.configFile(joining), config);
            secure(cluster, joining, certificate, NODE_KEY).start();
            awaitHealthy(httpsApi(joining, certificate), 4);

            renew(certificate, Certificate.generate(cluster.directory(), "renewed"), cluster);
            Api renewed = httpsApi(joining, certificate);
            awaitHealthy(renewed, 4);
            renewed.callWithRetry(
                    "/upsert",
                    Map.of(
                            "database_name",
                            "db0",
                            "collection_name",
                            "points",
                            "ids",
                            List.of(2),
                            "vectors",
                            List.of(List.of(0, 1))));

            for (int i = 0; i < 4; i++) {
                assertThat(cluster.node(i).output()).doesNotContain(CLIENT_KEY, NODE_KEY);
            }
        }
    }

    @Test
    void clusterFormsAfterAWaitingNodeGetsTheRightCertificate() throws IOException {
        try (var cluster = new EqualCluster("equal-corrected", 3, 2)) {
            Certificate valid = Certificate.generate(cluster.directory(), "node");
            Certificate foreign = Certificate.generate(cluster.directory(), "foreign");
            Files.copy(valid.certificate(), authority(valid));
            secure(cluster, cluster.node(0), valid, NODE_KEY).start();
            secure(cluster, cluster.node(1), valid, NODE_KEY).start();
            Node waiting = secure(cluster, cluster.node(2), foreign, NODE_KEY);
            waiting.start();
            await().atMost(TIMEOUT)
                    .until(waiting::output, output -> output.contains("waiting to form or join"));

            Files.writeString(foreign.privateKey(), Files.readString(valid.privateKey()));
            Files.writeString(foreign.certificate(), Files.readString(valid.certificate()));

            awaitHealthy(httpsApi(waiting, valid), 3);
        }
    }

    /** Adds the other certificate to the authority, and then makes it every node's own. */
    private static void renew(Certificate files, Certificate next, EqualCluster cluster)
            throws IOException {
        Files.writeString(
                authority(files), Files.readString(next.certificate()), StandardOpenOption.APPEND);
        awaitReloads(cluster, 1);
        Files.writeString(files.privateKey(), Files.readString(next.privateKey()));
        Files.writeString(files.certificate(), Files.readString(next.certificate()));
        awaitReloads(cluster, 2);
    }

    private static void awaitReloads(EqualCluster cluster, int count) {
        for (int i = 0; i < 4; i++) {
            await().atMost(TIMEOUT)
                    .until(
                            cluster.node(i)::output,
                            output ->
                                    output.lines()
                                                    .filter(line ->
                                                            line.contains("TLS files reloaded"))
                                                    .count()
                                            >= count);
        }
    }

    private static Path authority(Certificate files) {
        return files.certificate().resolveSibling("authority.crt");
    }

    private static Node secure(
            EqualCluster cluster, Node node, Certificate certificate, String nodeKey)
            throws IOException {
        Files.writeString(
                cluster.configFile(node),
                """
                api_key: "%s"
                shard_api_key: "%s"
                tls_certificate: "%s"
                tls_private_key: "%s"
                tls_authority: "%s"
                tls_require_node_certificates: true
                """
                        .formatted(
                                CLIENT_KEY,
                                nodeKey,
                                certificate.certificate(),
                                certificate.privateKey(),
                                authority(certificate)),
                StandardOpenOption.APPEND);
        return node;
    }

    private static Api httpsApi(Node node, Certificate authority) {
        return new Api("https://127.0.0.1:" + node.port(), CLIENT_KEY)
                .trusting(
                        Tls.of(new TlsSettings(null, null, authority.certificate(), false))
                                .context());
    }

    private static JsonNode status(Api api) throws IOException {
        return api.get("/api/v1/cluster/status").orFail("status").json().path("data");
    }

    private static void awaitHealthy(Api api, int nodesUp) {
        await().atMost(TIMEOUT)
                .pollInterval(Duration.ofMillis(250))
                .ignoreExceptionsInstanceOf(IOException.class)
                .until(() -> status(api), status -> EqualCluster.isHealthy(status, nodesUp));
    }
}
