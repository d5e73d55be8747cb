package io.lynse.tests.processes.security;

import static io.lynse.testkit.http.RequestBodies.merge;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Certificate;
import io.lynse.testkit.process.Cluster;
import io.lynse.testkit.process.FreePorts;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Only the proxy answers for the services. A hosts file keeps the nodes from querying DNS. */
class OutboundProxyE2E {

    private static final List<String> HOSTS =
            List.of("sts.test", "s3.test", "embeddings.test", "webhook.test");
    private static final String USER = "user@example.com";
    private static final String PASSWORD = "open-sesame";
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Map<String, String> variables = new HashMap<>();
    private Path directory;
    private MockProxy proxy;

    @BeforeEach
    void startProxy() throws IOException {
        directory = Repository.freshDirectory("outbound-proxy");
        Certificate certificate = Certificate.forHosts(directory, "services", HOSTS);
        proxy = new MockProxy(certificate.serverContext(), USER + ":" + PASSWORD);
        Files.writeString(directory.resolve("hosts"), "127.0.0.1 localhost\n");
        addJvmOptions(
                LynseProcess.FAST_START_OPTIONS,
                "-Djdk.net.hosts.file=hosts",
                "-Djavax.net.ssl.trustStore=services.p12",
                "-Djavax.net.ssl.trustStorePassword=changeit");
    }

    @AfterEach
    void stopProxy() throws IOException {
        proxy.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"http", "https"})
    void allServicesUseTheProxyOfTheVariable(String scheme) throws IOException {
        variables.put(scheme + "_proxy", proxyUrl(PASSWORD));
        configureServices(scheme, scheme);
        configureRole(scheme);
        try (Node node = node()) {
            assertThat(useServices(node.start().awaitReady().api()).status()).isEqualTo(200);

            await().atMost(TIMEOUT)
                    .untilAsserted(() -> assertThat(proxy.servedHosts).hasSameElementsAs(HOSTS));
            assertThat(node.output()).doesNotContain(PASSWORD);
        }
    }

    @Test
    void s3FallsBackToTheProxyForHttp() throws IOException {
        variables.put("HTTP_PROXY", proxyUrl(PASSWORD));
        configureServices("https", "http");
        try (Node node = node()) {
            useServices(node.start().awaitReady().api());

            await().atMost(TIMEOUT).until(() -> proxy.servedHosts.contains("s3.test"));
        }
    }

    @Test
    void aWrongPasswordIsExplainedButNotLogged() throws IOException {
        variables.put("HTTPS_PROXY", proxyUrl(PASSWORD + "-wrong"));
        configureServices("https", "https");
        try (Node node = node()) {
            assertThat(useServices(node.start().awaitReady().api()).text())
                    .contains("407", "HTTPS_PROXY");

            await().atMost(TIMEOUT)
                    .untilAsserted(() ->
                            assertThat(node.output())
                                    .contains("HTTP status 407", "the proxy requires"));
            assertThat(node.output()).doesNotContain(PASSWORD);
        }
    }

    @Test
    void aMalformedUrlStopsTheStartAndIsNotLogged() throws IOException {
        variables.put("HTTP_PROXY", proxyUrl(PASSWORD + "/"));
        configureServices("http", "http");
        try (Node node = node()) {
            assertThat(node.start().awaitExit()).isNotZero();
            assertThat(node.output()).contains("HTTP_PROXY must").doesNotContain(PASSWORD);
        }
    }

    @Test
    void anUnusedMalformedUrlIsIgnoredAndNotLogged() throws IOException {
        variables.put("HTTP_PROXY", "me@example.com:" + PASSWORD + "@127.0.0.1:" + proxy.port());
        variables.put("HTTPS_PROXY", proxyUrl(PASSWORD));
        configureServices("https", "https");
        try (Node node = node()) {
            assertThat(useServices(node.start().awaitReady().api()).status()).isEqualTo(200);

            await().atMost(TIMEOUT).until(() -> proxy.servedHosts.contains("s3.test"));
            assertThat(node.output()).doesNotContain(PASSWORD);
        }
    }

    @Test
    void jvmPropertiesApplyToServicesButNotBetweenNodes() throws IOException {
        // An empty list makes the JVM's own selector use the proxy for loopback too.
        addJvmOptions("-Dhttp.nonProxyHosts=");
        for (String prefix : List.of("-Dhttp.proxy", "-Dhttps.proxy")) {
            addJvmOptions(
                    prefix + "Host=127.0.0.1",
                    prefix + "Port=" + proxy.port(),
                    prefix + "User=" + USER,
                    prefix + "Password=" + PASSWORD);
        }
        configureEmbeddings("https");
        try (Cluster cluster =
                Cluster.builder(directory)
                        .group("a", "b")
                        .metadataOwners("a")
                        .environment(variables)
                        .build()) {
            assertThat(useServices(cluster.start().awaitServing().api()).status()).isEqualTo(200);

            assertThat(proxy.requestedHosts).containsExactly("embeddings.test");
        }
    }

    private String proxyUrl(String password) {
        return "http://" + USER + ":" + password + "@127.0.0.1:" + proxy.port();
    }

    private void addJvmOptions(String... options) {
        variables.merge("LYNSE_JAVA_OPTS", String.join(" ", options) + " ", String::concat);
    }

    private void configureEmbeddings(String scheme) {
        variables.put("LYNSE_EMBEDDINGS_URL", scheme + "://embeddings.test");
        variables.put("LYNSE_EMBEDDINGS_MODEL", "model");
    }

    private void configureServices(String s3Scheme, String scheme) {
        configureEmbeddings(scheme);
        variables.putAll(
                Map.of(
                        "AWS_ACCESS_KEY_ID", "id",
                        "AWS_SECRET_ACCESS_KEY", "key",
                        "AWS_SHARED_CREDENTIALS_FILE", "missing",
                        "AWS_CONFIG_FILE", "missing",
                        "AWS_REGION", "us-east-1",
                        "LYNSE_STORAGE_S3_BUCKET", "lynse",
                        "LYNSE_STORAGE_S3_ENDPOINT", s3Scheme + "://s3.test",
                        "LYNSE_STORAGE_S3_FORCE_PATH_STYLE", "true",
                        "LYNSE_ALERTS_WEBHOOK_URL", scheme + "://webhook.test/"));
    }

    private void configureRole(String scheme) throws IOException {
        Path token = Files.writeString(directory.resolve("token"), "token");
        variables.remove("AWS_ACCESS_KEY_ID");
        variables.put("AWS_ENDPOINT_URL_STS", scheme + "://sts.test");
        variables.put("AWS_ROLE_ARN", "arn:aws:iam::123456789012:role/lynse");
        variables.put("AWS_WEB_IDENTITY_TOKEN_FILE", token.toString());
    }

    private Node node() throws IOException {
        int port = FreePorts.find(1).getFirst();
        return Node.shard("a", port, directory, "--storage-upload-interval", "1s")
                .withVariables(variables);
    }

    /** Causes an alert and an upload, and returns the response to a write that needs a vector. */
    private static ApiResponse useServices(Api api) throws IOException {
        var collection = Map.of("database_name", "app", "collection_name", "notes");
        api.callWithRetry("/create_database", Map.of("database_name", "app"));
        api.callWithRetry("/required_collection", merge(collection, Map.of("embed_field", "text")));
        var rule = Map.of("language", "logql", "query", "vector(1)", "interval", "1s");
        api.send(
                        "PUT",
                        "/api/v1/alerts/rules/always",
                        Map.of("Content-Type", "application/json"),
                        Api.JSON.writeValueAsBytes(rule))
                .orFail("save the rule");
        var rows = Map.of("ids", List.of(1), "fields", List.of(Map.of("text", "sky")));
        return api.post("/add", merge(collection, rows));
    }
}
