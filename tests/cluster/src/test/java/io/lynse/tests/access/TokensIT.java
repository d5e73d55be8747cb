package io.lynse.tests.access;

import static io.lynse.tests.access.Credentials.ago;
import static io.lynse.tests.access.Credentials.with;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.http.auth.AuditLog;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;

/** The life of tokens and of a gateway's requests on one node that audits every request. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class TokensIT {
    private static final String GATEWAY = "gateway-key-0123456789";
    private static final String QUERIES = "/api/v1/cluster/queries";
    private static final String LOKI_LABELS = "/loki/api/v1/label/team/values";
    private static final String[] POLICY = {
        "X-Prom-Label-Policy", "acme:%7Bteam%3D%22x%22%7D", "X-Scope-OrgID", "acme"
    };

    private final Logger auditLogger = (Logger) LoggerFactory.getLogger(AuditLog.class);
    private final Logger deletionLogger =
            (Logger) LoggerFactory.getLogger("io.lynse.http.logs.DeleteRoute");
    private final List<String> audit = new CopyOnWriteArrayList<>();
    private final AppenderBase<ILoggingEvent> appender =
            new AppenderBase<>() {
                @Override
                protected void append(ILoggingEvent event) {
                    audit.add(event.getKeyValuePairs().toString().replace("\"", ""));
                }
            };
    private TestProvider provider;
    private Server node;
    private Api qdrant;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        provider = new TestProvider();
        Path keys = Files.writeString(directory.resolve("keys"), Credentials.KEYS_FILE);
        int qdrantPort = FreePorts.find(1).getFirst();
        var properties = new HashMap<>(provider.properties());
        properties.put("lynse.http.api-key", Credentials.NODE);
        properties.put("lynse.http.accepted-api-keys", Credentials.NODE + "-next");
        properties.put("lynse.http.api-keys-file", keys.toString());
        properties.put("lynse.qdrant.http-port", qdrantPort);
        properties.put("lynse.qdrant.jwt-rbac", true);
        properties.put("lynse.audit.level", "all");
        node = Server.node(directory.resolve("node"), properties);
        qdrant = Api.at(qdrantPort).withTimeout(Server.TIMEOUT).withKey(Credentials.NODE);
        send(qdrant, "PUT", "/collections/c", "{'vectors': {'size': 1, 'distance': 'Dot'}}")
                .orFail("create");
        for (String stream : List.of("own", "acme", "globex")) {
            String push =
                    "{'streams': [{'stream': {'team': '%s'}, 'values': [['%d000000', 'of %1$s']]}]}"
                            .formatted(stream, System.currentTimeMillis() - 1000);
            assertThat(
                            send(
                                            as(Credentials.NODE),
                                            "POST",
                                            "/loki/api/v1/push",
                                            push,
                                            "X-Scope-OrgID",
                                            stream)
                                    .status())
                    .isEqualTo(204);
        }
        appender.start();
        auditLogger.addAppender(appender);
        deletionLogger.addAppender(appender);
        deletionLogger.setLevel(Level.INFO);
        auditLogger.setLevel(Level.INFO);
    }

    @AfterAll
    void stop() {
        deletionLogger.detachAppender(appender);
        deletionLogger.setLevel(null);
        auditLogger.detachAppender(appender);
        auditLogger.setLevel(null);
        node.close();
        provider.close();
    }

    @Test
    void neitherARotationNorAnOutageOfTheProviderFailsARequest() throws Exception {
        try (BufferedReader tail = tail(provider.token("ann", "/a team"))) {
            provider.rotate();
            assertThat(as(provider.token("ann", "/a team")).get("/api/v1/key").status())
                    .isEqualTo(200);

            provider.setDown(true);
            try (var stranger = new TestProvider()) {
                ApiResponse unknownKey = as(stranger.token("ann", "operators")).get("/api/v1/key");
                assertThat(unknownKey.status()).as("%s", unknownKey).isEqualTo(503);
            }
            assertThat(as(Credentials.NODE).metric("lynse_oidc_refresh_failed")).isOne();
            int downloads = provider.downloads();
            Api duringOutage = as(provider.token("bea", "/a team"));
            send(duringOutage, "POST", "/api/v1/ingest/raw", "rotated", "X-Index", "own")
                    .orFail("ingest");

            assertThat(provider.downloads()).isEqualTo(downloads);
            assertThat(tail.lines().anyMatch(line -> line.contains("rotated"))).isTrue();
        } finally {
            provider.setDown(false);
        }
    }

    @Test
    void aKeyThatIsReplacedUnderItsIdIsFoundAndTheOldOneRejected() throws IOException {
        String old = provider.token("unseen", "guests");
        as(provider.token("ann", "guests")).get("/api/v1/key").orFail("old key");

        provider.rotateWithSameId();

        Api renewed = as(provider.token("ann", "guests"));
        await().until(() -> renewed.get("/api/v1/key").status() == 200);
        assertThat(as(old).get("/api/v1/key").status()).isEqualTo(401);
    }

    @Test
    void aTailEndsWhenItsTokenExpires() throws Exception {
        // The leeway is 30 s. A slow machine can need a longer life to open the tail.
        for (long seconds = 2; ; seconds *= 2) {
            String token =
                    provider.sign(
                            with(provider.claims("ann", "/a team"), "exp", ago(30 - seconds)));
            HttpResponse<InputStream> response = openTail(token);
            try (InputStream events = response.body()) {
                if (response.statusCode() == 401) continue;
                assertThat(new String(events.readAllBytes(), UTF_8)).contains("token expired");
                assertThat(as(token).get("/api/v1/key").status()).isEqualTo(401);
                return;
            }
        }
    }

    @Test
    void aUserOwnsItsQueriesAndItsGroupIsCharged() throws Exception {
        Api ann = as(provider.token("ann; 1|2", "/a team"));
        Api colleague = as(provider.token("bea", "/a team"));
        try (BufferedReader _ = tail(ann.apiKey())) {
            var listed = ann.get(QUERIES).json().at("/data/queries");
            assertThat(listed).hasSize(1);
            assertThat(listed.at("/0/key").asString()).isEqualTo("team");
            assertThat(listed.at("/0/subject").asString()).isEqualTo("ann; 1|2");
            String query = QUERIES + "/" + listed.at("/0/id").asString();

            assertThat(colleague.get(QUERIES).json().at("/data/queries")).isEmpty();
            assertThat(send(colleague, "DELETE", query, "").status()).isEqualTo(404);
            assertThat(send(ann, "DELETE", query, "").status()).isEqualTo(200);
        }
        assertThat(as(Credentials.NODE).get("/api/v1/cluster/usage").text())
                .contains("\"team\"")
                .doesNotContain("ann", "bea");
    }

    @Test
    void aTokenWithAnUnusableClaimIsRejected() throws IOException {
        Map<String, Object> valid = provider.claims("ann", "operators");
        var withoutExpiry = new HashMap<>(valid);
        withoutExpiry.remove("exp");
        for (String token :
                List.of(
                        provider.sign(withoutExpiry),
                        provider.sign(with(valid, "nbf", ago(-600))),
                        provider.sign(with(valid, "sub", "")),
                        provider.sign(with(valid, "sub", "ann\nforged line")),
                        provider.sign(with(valid, "groups", List.of(1))),
                        provider.sign(with(valid, "cnf", Map.of("jkt", "x"))),
                        provider.signAs("logout+jwt", valid))) {
            assertThat(as(token).get("/list_databases").toString()).startsWith("401 ");
        }

        Map<String, Object> entry = Map.of("collection", "c", "access", "r");
        for (Map<String, Object> claims :
                List.<Map<String, Object>>of(
                        Map.of("value_exists", Map.of("collection", "c", "matches", List.of())),
                        Map.of("access", List.of(with(entry, "payload", Map.of("n", 1)))),
                        Map.of("access", List.of(entry, with(entry, "access", "rw"))),
                        Map.of("access", List.of(with(entry, "access", "m"))),
                        Map.of("access", "rw"),
                        Map.of("access", entry),
                        Map.of("exp", "tomorrow"),
                        Map.of("nbf", ago(-600)))) {
            assertThat(qdrant.withKey(Credentials.qdrant(claims)).get("/collections").toString())
                    .as("%s", claims)
                    .startsWith("401 ")
                    .contains("The token is invalid");
        }
    }

    @Test
    void aRefusalShowsTheClaimOfASignedTokenOnly() throws IOException {
        Map<String, Object> valid = provider.claims("ann", "operators");
        Map<Map<String, Object>, String> statusAndExcerpt =
                Map.of(
                        with(valid, "iss", "https://received.example/"),
                        "401 .*'https://received.example/'",
                        with(valid, "aud", Arrays.asList("received", null, "account")),
                        "401 .*'account', 'received'",
                        with(valid, "groups", List.of("/received")),
                        "403 .*'/received'");
        for (var refused : statusAndExcerpt.entrySet()) {
            assertThat(describeKey(provider.sign(refused.getKey())))
                    .containsPattern("^" + refused.getValue());
            assertThat(describeKey(provider.signWithForeignKey(refused.getKey())))
                    .startsWith("401 ")
                    .doesNotContain("received");
        }
        for (String claim : List.of("iss", "aud")) {
            var incomplete = new HashMap<>(valid);
            incomplete.remove(claim);
            assertThat(describeKey(provider.sign(incomplete)))
                    .startsWith("401 ")
                    .contains("no claim " + claim);
        }
    }

    @Test
    void aRefusalNamesTheGroupOverflowOfEntraId() throws IOException {
        Map<String, Object> claims = provider.claims("ann");
        claims.remove("groups");
        for (Map<String, Object> overflow :
                List.of(
                        with(claims, "_claim_names", Map.of("groups", "src1")),
                        with(claims, "hasgroups", true))) {
            assertThat(describeKey(provider.sign(overflow)))
                    .startsWith("403 ")
                    .contains("--oidc-groups-claim roles");
        }
        assertThat(describeKey(provider.sign(with(claims, "_claim_names", Map.of("x", "src1")))))
                .startsWith("403 ")
                .doesNotContain("Entra");
    }

    @Test
    void qdrantsTokensWorkWithEachProcessKeyAndInEitherHeader() throws IOException {
        String next = TestProvider.signWithSecret(Credentials.NODE + "-next", Map.of("iat", 1));

        assertThat(qdrant.withKey(next).get("/collections/c").status()).isEqualTo(200);
        assertThat(send(qdrant.withKey(""), "GET", "/collections/c", "", "api-key", next).status())
                .isEqualTo(200);
        assertThat(as(next).get("/list_databases").status()).as("a cached token").isEqualTo(401);
    }

    @Test
    void aGatewaysKeyReachesOnlyItsTenant() throws Exception {
        Api gateway = as(GATEWAY);
        String[] acme = {"X-Scope-OrgID", "acme"};
        for (String path : List.of("/api/v1/query?q=from+*", "/api/v1/indexes", LOKI_LABELS)) {
            assertThat(send(gateway, "GET", path, "", acme).text())
                    .contains("acme")
                    .doesNotContain("globex");
        }
        assertThat(send(gateway, "DELETE", "/api/v1/indexes/globex", "", acme).status())
                .isEqualTo(403);
        assertThat(send(gateway, "GET", "/api/v1/query?q=*", "", "X-Scope-OrgID", "fake").status())
                .isEqualTo(403);
        HttpRequest twoHeaders =
                request(GATEWAY, LOKI_LABELS, "X-Scope-OrgID", "globex", acme[0], acme[1]);
        assertThat(
                        gateway.client()
                                .send(twoHeaders, HttpResponse.BodyHandlers.discarding())
                                .statusCode())
                .isEqualTo(403);

        try (BufferedReader _ = tail(GATEWAY, acme)) {
            assertThat(send(gateway, "GET", QUERIES, "", acme).json().at("/data/queries"))
                    .hasSize(1);
            assertThat(
                            send(gateway, "GET", QUERIES, "", acme[0], "globex")
                                    .json()
                                    .at("/data/queries"))
                    .isEmpty();
        }
        assertThat(send(as(Credentials.READ), "GET", "/api/v1/query?q=from+*", "", acme).text())
                .as("the native routes ignore the header of another key")
                .contains("globex");
        awaitAudit("action=GET /api/v1/indexes, key=proxy", "tenant=acme");
    }

    @Test
    void theLabelPolicyOfAGatewayOrATokenIsRefusedExceptInAPush() throws Exception {
        for (Api api : List.of(as(GATEWAY), as(provider.token("ann", "operators")))) {
            for (String path : List.of(LOKI_LABELS, "/api/v1/query?q=from+*")) {
                assertThat(send(api, "GET", path, "", POLICY).toString())
                        .startsWith("400 ")
                        .contains(POLICY[0]);
            }
            assertThat(send(api, "DELETE", "/api/v1/indexes/acme", "", POLICY).status())
                    .isEqualTo(400);
            send(api, "POST", "/api/v1/ingest/raw", "line", POLICY).orFail("push");
        }
    }

    @Test
    void theLabelPolicyOfAnOrdinaryKeyCausesOneWarning() throws IOException {
        var logger = (Logger) LoggerFactory.getLogger("io.lynse.http.auth.LabelPolicyCheck");
        var warnings = new ListAppender<ILoggingEvent>();
        warnings.start();
        logger.addAppender(warnings);
        logger.setLevel(Level.WARN);
        try {
            for (String key : List.of(Credentials.READ, Credentials.NODE))
                assertThat(send(as(key), "GET", LOKI_LABELS, "", POLICY).text()).contains("acme");
        } finally {
            logger.detachAppender(warnings);
            logger.setLevel(null);
        }
        assertThat(warnings.list).hasSize(1);
    }

    @Test
    void aMonitorSeesTheHealthButNoData() throws IOException {
        Api monitor = as("monitor-key-0123456789");

        assertThat(monitor.get("/api/v1/key").json().at("/data/roles").toString())
                .isEqualTo("[\"monitor\"]");
        assertThat(monitor.get("/api/v1/cluster/health").status()).isEqualTo(200);
        assertThat(monitor.get("/list_databases").params().get("databases")).isEmpty();
        assertThat(
                        monitor.post(
                                        "/max_id",
                                        Map.of("database_name", "qdrant", "collection_name", "c"))
                                .status())
                .isEqualTo(403);
    }

    @Test
    void theAuditLogHasEachRequestWithItsSubjectAndNoToken() throws IOException {
        String token = Credentials.qdrant(Map.of("subject", "billing-job"));
        Api application = qdrant.withKey(token);
        String expired = provider.sign(with(provider.claims("ann", "guests"), "exp", ago(120)));

        send(application, "POST", "/collections/c/points/scroll", "{}").orFail("scroll");
        send(application, "POST", "/collections/c/points/delete", "{'filter': {}}")
                .orFail("delete");
        as(expired).get("/list_databases");

        String caller =
                "key=(qdrant-token), address=127.0.0.1, subject=billing-job, database=qdrant,"
                        + " collection=c, outcome=done";
        awaitAudit("action=POST /collections/c/points/scroll, " + caller);
        awaitAudit("action=delete_where, " + caller);
        awaitAudit(
                "action=GET /list_databases",
                "subject=ann",
                "outcome=denied",
                "reason=The token expired");
        assertThat(audit).noneMatch(event -> event.contains("eyJ") || event.contains("0123456789"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "query",
                "query_range",
                "labels",
                "label/team/values",
                "series",
                "index/stats",
                "index/volume",
                "index/volume_range",
                "detected_labels",
                "detected_fields",
                "patterns"
            })
    void theAuditLogNamesTheStreamOfALokiRoute(String route) throws IOException {
        String path = "/loki/api/v1/" + route;
        String selector = "{team=\"acme\"}";
        String query = route.equals("query") ? "count_over_time(" + selector + "[1h])" : selector;
        String parameter = route.equals("series") ? "?match=" : "?query=";
        String uri = path + parameter + URLEncoder.encode(query, UTF_8);

        send(as(Credentials.READ), "GET", uri, "", "X-Scope-OrgID", "acme|own").orFail(route);
        awaitAudit("action=GET " + path + ",", "stream=acme,own, outcome=done");
        send(as(Credentials.READ), "GET", uri.replace("team%3D", "index%3D"), "").orFail(route);
        awaitAudit("action=GET " + path + ",", "stream=acme, outcome=done");
    }

    @Test
    void theAuditLogNamesTheTargetsOfNativeRoutes() throws Exception {
        Api api = as(Credentials.NODE);
        send(api, "POST", "/api/v1/query", "{'q': 'from first | append [from second]'}")
                .orFail("query");
        awaitAudit("action=POST /api/v1/query,", "stream=first,second, outcome=done");
        send(api, "POST", "/api/v1/query", "{'q': 'from unused | delete'}");
        awaitAudit("action=delete_events,", "stream=unused, outcome=begun");
        send(api, "POST", "/api/v1/ingest/raw", "line", "X-Index", "own").orFail("ingest");
        awaitAudit("action=POST /api/v1/ingest/raw,", "stream=own, outcome=done");
        api.get("/api/v1/fields?index=globex");
        awaitAudit("action=GET /api/v1/fields,", "stream=globex, outcome=done");
        send(api, "DELETE", "/api/v1/indexes/globex?dry_run=true", "").orFail("dry run");
        awaitAudit("action=DELETE /api/v1/indexes/globex,", "stream=globex, outcome=done");
        send(api, "POST", "/show_collections", "{'database_name': 'qdrant'}").orFail("list");
        awaitAudit("action=POST /show_collections,", "database=qdrant, outcome=done");

        String tail = "/loki/api/v1/tail?query=" + URLEncoder.encode("{index=\"own\"}", UTF_8);
        api.client()
                .send(
                        request(Credentials.NODE, tail, "Accept", "text/event-stream"),
                        HttpResponse.BodyHandlers.ofInputStream())
                .body()
                .close();
        awaitAudit("action=GET /loki/api/v1/tail,", "stream=own,");
    }

    /** The event follows the response. */
    private void awaitAudit(String... parts) {
        await().untilAsserted(() ->
                assertThat(audit).anySatisfy(event -> assertThat(event).contains(parts)));
    }

    private String describeKey(String credential) throws IOException {
        ApiResponse response = as(credential).get("/api/v1/key");
        return response.status() + " " + response.text();
    }

    private Api as(String credential) {
        return node.api().withKey(credential);
    }

    /** Returns a tail that has begun to stream. */
    private BufferedReader tail(String credential, String... headers) throws Exception {
        HttpResponse<InputStream> response = openTail(credential, headers);
        assertThat(response.statusCode()).isEqualTo(200);
        return new BufferedReader(new InputStreamReader(response.body(), UTF_8));
    }

    private HttpResponse<InputStream> openTail(String credential, String... headers)
            throws Exception {
        return node.api()
                .client()
                .send(
                        request(credential, "/api/v1/tail?q=from+*", headers),
                        HttpResponse.BodyHandlers.ofInputStream());
    }

    private HttpRequest request(String credential, String path, String... headers) {
        var request =
                HttpRequest.newBuilder(URI.create(node.api().base() + path))
                        .header("Authorization", "Bearer " + credential);
        return (headers.length == 0 ? request : request.headers(headers)).build();
    }

    private static ApiResponse send(
            Api api, String method, String path, String body, String... header) throws IOException {
        var headers = new HashMap<>(Map.of("Content-Type", "application/json"));
        for (int i = 0; i < header.length; i += 2) headers.put(header[i], header[i + 1]);
        return api.send(method, path, headers, body.replace('\'', '"').getBytes(UTF_8));
    }
}
