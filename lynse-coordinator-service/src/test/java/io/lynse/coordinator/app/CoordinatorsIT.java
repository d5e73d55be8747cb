package io.lynse.coordinator.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.backend.Backend;
import io.lynse.backend.BlobOperations;
import io.lynse.backend.CatalogOperations;
import io.lynse.backend.FilterOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.backend.SearchOperations;
import io.lynse.backend.TextOperations;
import io.lynse.backend.ValueOperations;
import io.lynse.backend.VectorFieldOperations;
import io.lynse.backend.WriteOperations;
import io.lynse.config.settings.ApiKeys;
import io.lynse.coordinator.app.status.ClusterStatusController;
import io.lynse.coordinator.app.status.CoordinatorInfo;
import io.lynse.coordinator.config.ClusterConfigFile;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.failover.CoordinatorPeers;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.coordinator.failover.MonitorContext;
import io.lynse.coordinator.failover.MonitorScheduler;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.failover.Switchover;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.health.PendingAlarms;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.lease.LeaseElector;
import io.lynse.coordinator.metadata.InMemoryAuthority;
import io.lynse.coordinator.metadata.LaggingAuthority;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.metadata.OwnerSupervisor;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.peer.CoordinatorKeys;
import io.lynse.coordinator.peer.ForwardPolicy;
import io.lynse.coordinator.peer.HttpPeers;
import io.lynse.coordinator.peer.PeerVersions;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.http.app.BootFeatures;
import io.lynse.http.app.HttpApi;
import io.lynse.http.app.ServiceInfo;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseImage;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.HybridClock;
import io.lynse.model.version.ProductVersion;
import io.lynse.net.TcpProbe;
import io.lynse.tls.Tls;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.zip.GZIPOutputStream;

/**
 * Tests two coordinators with the real HTTP API, shared in-memory metadata and one shard node that
 * is down. The fake backend supports only creating and listing databases.
 */
class CoordinatorsIT {

    private static final String API_KEY = "sesame";
    private static final String SHARD_KEY = "cave";
    private static final String SHARD = "http://127.0.0.1:" + freePort();
    private static final HttpClient HTTP = HttpClient.newHttpClient();

    private final InMemoryAuthority metadata =
            new InMemoryAuthority(
                    ClusterConfigFile.parse(
                                    Path.of("cluster.json"),
                                    "{\"bucket_count\": 8, \"shard_groups\": [{\"primary\": \""
                                            + SHARD
                                            + "\"}]}")
                            .firstImage("cluster"));
    // The holder uses 80% of this, which must outlast any JVM pause.
    private static final Duration LEASE = Duration.ofSeconds(15);
    private static volatile CountDownLatch listing = new CountDownLatch(0);
    private static volatile boolean entered;

    @TempDir Path directory;
    private Coordinator leader;
    private Coordinator standby;

    @BeforeEach
    void start() {
        listing = new CountDownLatch(0);
        entered = false;
        leader = new Coordinator("c1", metadata, directory);
        standby = new Coordinator("c2", metadata, directory);
        await().until(() ->
                leader.status().at("/role").asString().equals("leader")
                        && standby.status().at("/role").asString().equals("standby"));
    }

    @AfterEach
    void stop() {
        standby.close();
        leader.close();
    }

    @Test
    void bothCoordinatorsReportTheLeader() {
        for (Coordinator coordinator : List.of(leader, standby)) {
            JsonNode status = coordinator.status();
            assertThat(status.at("/lease_enabled").asBoolean()).isTrue();
            assertThat(status.at("/leader/format").asString())
                    .isEqualTo("lynsedb-coordinator-lease");
            assertThat(status.at("/leader/leader_id").asString()).isEqualTo("c1");
            assertThat(status.at("/leader/leader_uri").asString()).isEqualTo(leader.uri);
            assertThat(status.at("/leader/lease_epoch").asInt()).isOne();
            assertThat(
                            status.at("/leader/expires_at").asDouble()
                                    - status.at("/leader/updated_at").asDouble())
                    .isCloseTo(LEASE.toSeconds(), within(0.01));
        }
        await().atMost(Duration.ofMinutes(1))
                .untilAsserted(() ->
                        assertThat(standby.status().at("/other_coordinators/0/version").asString())
                                .isEqualTo(ProductVersion.number()));
        assertThat(standby.status().at("/other_coordinators/0/uri").asString())
                .isEqualTo(leader.uri);
    }

    @Test
    void standbyForwardsControlRequests() {
        HttpResponse<String> response =
                standby.post(
                        "/create_database",
                        "{\"database_name\": \"db\"}",
                        "Authorization",
                        "Bearer " + API_KEY);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        assertThat(metadata.image().databases()).containsExactly("db");
        assertThat(metadata.commands())
                .contains(
                        new Command.UnderLease(
                                metadata.image().lease().epoch(),
                                new Command.CreateDatabase("db")));
    }

    @Test
    void aStandbyForwardsUnusualRequestsAndRejectsInvalidOnes() throws IOException {
        String longUrl = "/create_database?padding=" + "x".repeat(100_000);
        assertThat(standby.postGzip(longUrl, gzip("{\"database_name\": \"db\"}")).statusCode())
                .isEqualTo(200);
        assertThat(metadata.image().databases()).containsExactly("db");

        assertThat(standby.postGzip("/create_database", new byte[20]).statusCode()).isEqualTo(400);
        assertThat(standby.postGzip("/create_database", gzip(" ".repeat(2 << 20))).statusCode())
                .isEqualTo(413);
        HttpResponse<String> surrogate =
                standby.postGzip(
                        "/update_description",
                        gzip(
                                "{\"database_name\": \"db\", \"collection_name\": \"c\","
                                        + " \"description\": \"\\ud83d\"}"));
        assertThat(surrogate.statusCode()).isEqualTo(400);
        assertThat(surrogate.body()).contains("description must be valid Unicode");

        try (var connection = new Socket("127.0.0.1", URI.create(standby.uri).getPort())) {
            assertThat(createDatabase(connection, "?bad=%zz", "other")).startsWith("HTTP/1.1 400");
        }
    }

    @Test
    void aStoppingLeaderForwardsRequestsFromKeptAliveConnectionsToTheNextLeader() throws Exception {
        standby.close();
        leader.close();
        leader = new Coordinator("c3", metadata, directory, Duration.ofMinutes(5));
        await().until(() -> metadata.image().lease().holder() != null);
        standby = new Coordinator("c4", metadata, directory);
        int port = URI.create(leader.uri).getPort();
        Thread stopping;
        try (var connection = new Socket("127.0.0.1", port)) {
            assertThat(createDatabase(connection, "", "before")).startsWith("HTTP/1.1 200");
            stopping = Thread.ofVirtual().start(leader::close);
            await().until(() ->
                    TcpProbe.isRefused("127.0.0.1", port)
                            && standby.status().at("/leads").asBoolean());
            assertThat(createDatabase(connection, "", "during"))
                    .startsWith("HTTP/1.1 200")
                    .contains("Connection: close");
        }
        stopping.join();
        assertThat(metadata.image().databases()).containsExactlyInAnyOrder("before", "during");
    }

    /** Returns the status line and headers of the response. The Host header has an underscore. */
    private static String createDatabase(Socket connection, String query, String name)
            throws IOException {
        String body = "{\"database_name\": \"" + name + "\"}";
        String request =
                "POST /create_database"
                        + query
                        + " HTTP/1.1\r\nHost: vector_db\r\nAuthorization: Bearer "
                        + API_KEY
                        + "\r\nContent-Type: application/json\r\nContent-Length: "
                        + body.length()
                        + "\r\n\r\n"
                        + body;
        connection.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
        var head = new StringBuilder();
        while (head.indexOf("\r\n\r\n") < 0) {
            int next = connection.getInputStream().read();
            assertThat(next).as("the connection was closed after: %s", head).isNotNegative();
            head.append((char) next);
        }
        int length =
                Integer.parseInt(
                        head.toString().replaceAll("(?s).*Content-Length: ([0-9]+).*", "$1"));
        connection.getInputStream().skipNBytes(length);
        return head.toString();
    }

    private static byte[] gzip(String text) throws IOException {
        var bytes = new ByteArrayOutputStream();
        try (var out = new GZIPOutputStream(bytes)) {
            out.write(text.getBytes(StandardCharsets.UTF_8));
        }
        return bytes.toByteArray();
    }

    /** Otherwise the standby would serve the next request from an image without the change. */
    @Test
    void laggingStandbyWaitsForItsImageBeforeResponding() {
        var late = new LaggingAuthority(metadata, Duration.ofMillis(300));
        try (late;
                var c3 = new Coordinator("c3", late, directory)) {
            await().until(() -> c3.status().at("/leader/leader_uri").asString().equals(leader.uri));
            HttpResponse<String> response =
                    c3.post(
                            "/create_database",
                            "{\"database_name\": \"db\"}",
                            "Authorization",
                            "Bearer " + API_KEY);
            var visible = late.image().databases();
            assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
            assertThat(visible).containsExactly("db");
            assertThat(response.body())
                    .isEqualTo(
                            leader.post(
                                            "/create_database",
                                            "{\"database_name\": \"db\"}",
                                            "Authorization",
                                            "Bearer " + API_KEY)
                                    .body());
        }
    }

    @Test
    void relaysTheLeadersErrorUnchanged() {
        String wrong = "{\"database_name\": \"no such / name\"}";
        HttpResponse<String> direct =
                leader.post("/create_database", wrong, "Authorization", "Bearer " + API_KEY);
        HttpResponse<String> forwarded =
                standby.post("/create_database", wrong, "Authorization", "Bearer " + API_KEY);
        assertThat(direct.statusCode()).isEqualTo(400);
        assertThat(forwarded.statusCode()).isEqualTo(400);
        assertThat(forwarded.body()).isEqualTo(direct.body());
        assertThat(forwarded.headers().firstValue("Content-Type"))
                .isEqualTo(direct.headers().firstValue("Content-Type"));
    }

    @Test
    void doesNotForwardARequestTwice() {
        HttpResponse<String> response =
                standby.post(
                        "/create_database",
                        "{\"database_name\": \"db\"}",
                        "Authorization",
                        "Bearer " + API_KEY,
                        ForwardPolicy.PROXIED,
                        "1");
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(JsonMapper.shared().readTree(response.body()).at("/error").asString())
                .isEqualTo("coordinator is standby and cannot proxy this request");
        assertThat(response.headers().firstValue("Retry-After")).contains("1");
    }

    @Test
    void doesNotForwardUnauthenticatedRequests() {
        assertThat(standby.post("/create_database", "{\"database_name\": \"db\"}").statusCode())
                .isEqualTo(401);
        assertThat(
                        standby.post(
                                        "/create_database",
                                        "{\"database_name\": \"db\"}",
                                        "Authorization",
                                        "Bearer wrong")
                                .statusCode())
                .isEqualTo(401);
        assertThat(metadata.image().databases()).isEmpty();
    }

    @Test
    void aControlRequestIsRejectedWithoutALeader() {
        assertRejectedWithoutALeader();
    }

    @Test
    @Tag("long")
    @Tag("timing")
    void rejectsPromptlyWithoutALeader() {
        assertThat(assertRejectedWithoutALeader()).isLessThan(Duration.ofSeconds(10));
    }

    /** Returns how long the rejected request took. */
    private Duration assertRejectedWithoutALeader() {
        metadata.setUnavailable(true);
        // The leader considers its lease expired before the standby does. In between, the standby
        // forwards requests that the leader rejects.
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !leader.status().at("/leads").asBoolean());
        long before = System.nanoTime();
        HttpResponse<String> response =
                standby.post(
                        "/create_database",
                        "{\"database_name\": \"db\"}",
                        "Authorization",
                        "Bearer " + API_KEY);
        assertThat(response.statusCode()).isEqualTo(503);
        assertThat(JsonMapper.shared().readTree(response.body()).at("/error").asString())
                .startsWith("no active coordinator leader is available");
        return Duration.ofNanos(System.nanoTime() - before);
    }

    @Test
    void shutdownHandsOverTheLease() {
        leader.close();
        await().until(() -> standby.status().at("/role").asString().equals("single"));
        assertThat(standby.status().at("/leads").asBoolean()).isTrue();
        assertThat(metadata.image().lease().epoch().value()).isEqualTo(2);
        assertThat(metadata.image().coordinators().keySet())
                .extracting(LeaseImage.Holder::coordinator)
                .containsExactly("c2");
        assertThat(metadata.commands())
                .as("the lease was released, not left to expire")
                .hasAtLeastOneElementOfType(Command.ReleaseLease.class);
    }

    /** The duplicate has the same id but its own cache file. */
    @Test
    void duplicateCoordinatorIdWarnsAndDoesNotBecomeLeader() {
        var logger = (Logger) LoggerFactory.getLogger(LeaseElector.class);
        var appender = new ListAppender<ILoggingEvent>();
        appender.list = new CopyOnWriteArrayList<>(); // the lease thread appends concurrently
        appender.start();
        logger.addAppender(appender);
        try (var duplicate = new Coordinator("c2", metadata, directory.resolve("twin"))) {
            await().untilAsserted(() ->
                    assertThat(duplicate.status().at("/warning").asString(""))
                            .contains(
                                    "another process with coordinator id c2",
                                    standby.uri,
                                    "--coordinator-id"));
            await().until(() ->
                    appender.list.stream()
                            .anyMatch(event ->
                                    event.getMessage()
                                            .startsWith(
                                                    "another process with"
                                                            + " this"
                                                            + " --coordinator-id"
                                                            + " is running")));
            assertThat(standby.status().has("warning")).isFalse();
            leader.close();
            await().until(() -> standby.status().at("/leads").asBoolean());
            assertThat(duplicate.status().at("/leads").asBoolean()).isFalse();
        } finally {
            logger.detachAppender(appender);
        }
    }

    /**
     * The lease release is lost, as after a kill. The cache file identifies the previous process as
     * this one's predecessor.
     */
    @Test
    void restartAfterKillIsNotMistakenForADuplicate() {
        standby.close();
        metadata.setUnavailable(true);
        leader.close();
        metadata.setUnavailable(false);
        try (var restarted = new Coordinator("c1", metadata, directory)) {
            assertThat(restarted.status().has("warning")).isFalse();
            await().until(() -> restarted.status().at("/leads").asBoolean());
        }
    }

    /** A slow request must not delay the handover. */
    @Test
    void theLeaseIsHandedOverBeforeTheLastRequestHasEnded() throws InterruptedException {
        var gate = new CountDownLatch(1);
        listing = gate;
        try {
            Thread slow = Thread.ofVirtual().start(() -> leader.get("/list_databases"));
            await().until(() -> entered);
            Thread stopping = Thread.ofVirtual().start(leader::close);
            await().until(() -> standby.status().at("/leads").asBoolean());
            assertThat(slow.isAlive()).isTrue();
            assertThat(stopping.isAlive()).isTrue();
            gate.countDown();
            stopping.join();
        } finally {
            gate.countDown();
        }
    }

    // Messages between coordinators

    /**
     * The leader cannot reach the shard node. The message claims that the other coordinator can.
     */
    @Test
    void peerRouteRequiresTheCoordinatorKey() throws InterruptedException {
        String reached = "{\"group\": \"sg0\", \"kind\": \"reached\", \"uri\": \"" + SHARD + "\"}";
        String authorized = "Bearer " + API_KEY;
        assertThat(leader.post(HttpPeers.PATH, reached).statusCode()).isEqualTo(401);
        assertThat(leader.post(HttpPeers.PATH, reached, "Authorization", authorized).statusCode())
                .isEqualTo(401);
        assertThat(
                        leader.post(
                                        HttpPeers.PATH,
                                        reached,
                                        "Authorization",
                                        authorized,
                                        CoordinatorKeys.HEADER,
                                        API_KEY)
                                .statusCode())
                .isEqualTo(401);
        assertThat(metadata.image().lease().epoch().value()).isOne();
        await().until(() -> {
            assertThat(
                            leader.post(
                                            HttpPeers.PATH,
                                            reached,
                                            "Authorization",
                                            authorized,
                                            CoordinatorKeys.HEADER,
                                            SHARD_KEY)
                                    .statusCode())
                    .isEqualTo(204);
            return metadata.image().lease().epoch().value() == 2;
        });
        await().until(() -> standby.status().at("/role").asString().equals("leader"));
    }

    @Test
    void rejectsMalformedPeerMessage() {
        HttpResponse<String> response =
                leader.post(
                        HttpPeers.PATH,
                        "{\"group\": \"sg0\"}",
                        "Authorization",
                        "Bearer " + API_KEY,
                        CoordinatorKeys.HEADER,
                        SHARD_KEY);
        assertThat(response.statusCode()).isEqualTo(400);
        assertThat(response.body()).contains("kind");
    }

    // In-process coordinator

    private static int freePort() {
        try (var free = new ServerSocket(0)) {
            return free.getLocalPort();
        } catch (IOException none) {
            throw new AssertionError(none);
        }
    }

    private static final class Coordinator implements AutoCloseable {

        final String uri;
        private final ConfigurableApplicationContext context;

        Coordinator(String id, MetadataAuthority metadata, Path directory) {
            this(id, metadata, directory, Duration.ZERO);
        }

        Coordinator(String id, MetadataAuthority metadata, Path directory, Duration drainTimeout) {
            int port = freePort();
            uri = "http://127.0.0.1:" + port;
            var cluster =
                    ClusterConfigFile.parse(
                            Path.of("cluster.json"),
                            "{\"shard_groups\": [{\"primary\": \"" + SHARD + "\"}]}");
            var settings =
                    new CoordinatorSettings(
                            cluster,
                            directory.resolve(id),
                            ApiKeys.of(SHARD_KEY),
                            id,
                            uri,
                            LEASE,
                            cluster.inferredOwners(),
                            Duration.ofSeconds(5));
            var application =
                    HttpApi.application(
                            Wiring.class,
                            Map.of(
                                    "server.port",
                                    port,
                                    "lynse.http.api-key",
                                    API_KEY,
                                    "lynse.http.json-limit",
                                    "1MB",
                                    "lynse.http.drain-timeout",
                                    drainTimeout.toMillis() + "ms"));
            application.addInitializers(starting -> {
                starting.getBeanFactory().registerSingleton("coordinatorSettings", settings);
                starting.getBeanFactory().registerSingleton("authority", metadata);
            });
            context = application.run();
        }

        JsonNode status() {
            return JsonMapper.shared().readTree(get("/coordinator_status").body()).at("/params");
        }

        HttpResponse<String> get(String path) {
            return send(request(path, "Authorization", "Bearer " + API_KEY));
        }

        HttpResponse<String> post(String path, String body, String... headers) {
            return send(
                    request(path, headers)
                            .header("Content-Type", "application/json")
                            .POST(HttpRequest.BodyPublishers.ofString(body)));
        }

        HttpResponse<String> postGzip(String path, byte[] body) {
            return send(
                    request(
                                    path,
                                    "Authorization",
                                    "Bearer " + API_KEY,
                                    "Content-Type",
                                    "application/json")
                            .header("Content-Encoding", "gzip")
                            .POST(HttpRequest.BodyPublishers.ofByteArray(body)));
        }

        private HttpRequest.Builder request(String path, String... headers) {
            var request = HttpRequest.newBuilder(URI.create(uri + path));
            return headers.length == 0 ? request : request.headers(headers);
        }

        private static HttpResponse<String> send(HttpRequest.Builder request) {
            try {
                return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
            } catch (IOException | InterruptedException failed) {
                throw new AssertionError(failed);
            }
        }

        @Override
        public void close() {
            context.close();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @Import({BootFeatures.class, HttpApi.class, CoordinatorPeering.class})
    static class Wiring {

        @Bean
        StateFile cache(CoordinatorSettings settings) {
            return StateFile.open(settings.statePath());
        }

        @Bean
        ClusterHealth health() {
            return new ClusterHealth();
        }

        @Bean(initMethod = "start")
        MonitorScheduler monitorScheduler(
                MetadataAuthority authority,
                LeaseElector lease,
                CoordinatorPeers peers,
                ClusterHealth health,
                CoordinatorSettings settings) {
            ShardClients shards = ShardClients.overNetwork(SHARD_KEY, Tls.NONE);
            var promotions = new PromotionStats();
            var monitorContext =
                    new MonitorContext(
                            authority,
                            lease,
                            peers,
                            NodeProbe.over(shards, Tls.NONE),
                            new Switchover(
                                    authority, shards, promotions, settings.coordinatorUri()),
                            promotions,
                            health,
                            new HybridClock(System::currentTimeMillis),
                            new PendingAlarms(health),
                            settings.coordinatorUri(),
                            Duration.ofMillis(200));
            return new MonitorScheduler(
                    monitorContext,
                    NodeBreaker.registry(2),
                    _ -> {},
                    new GroupMonitorCore.Settings(Duration.ofMillis(100), true));
        }

        @Bean
        ClusterStatusController clusterController(
                CoordinatorSettings settings,
                MetadataAuthority authority,
                ClusterHealth health,
                LeaseElector lease,
                PeerVersions versions) {
            var noOwners =
                    new OwnerSupervisor(
                            authority::image,
                            List.of(),
                            List.of(),
                            _ -> {
                                throw new UnsupportedOperationException("there are none");
                            },
                            Optional::empty,
                            Duration.ofDays(1));
            return new ClusterStatusController(
                    settings, authority, health, lease, noOwners, versions);
        }

        @Bean
        ServiceInfo serviceInfo(MetadataAuthority authority, ClusterHealth health) {
            return new CoordinatorInfo("test", authority, health, () -> false);
        }

        @Bean
        Backend backend(LeaderCommands commands) {
            InvocationHandler handler =
                    (_, method, arguments) -> {
                        switch (method.getName()) {
                            case "createDatabase" ->
                                    commands.propose(
                                            new Command.CreateDatabase((String) arguments[0]),
                                            (Deadline) arguments[2]);
                            case "listDatabases" -> {
                                entered = true;
                                listing.await();
                                return List.of();
                            }
                            default -> throw new UnsupportedOperationException(method.toString());
                        }
                        return null;
                    };
            return new Backend(
                    proxy(CatalogOperations.class, handler),
                    proxy(WriteOperations.class, handler),
                    proxy(SearchOperations.class, handler),
                    proxy(ReadOperations.class, handler),
                    proxy(MaintenanceOperations.class, handler),
                    proxy(VectorFieldOperations.class, handler),
                    proxy(TextOperations.class, handler),
                    proxy(BlobOperations.class, handler),
                    proxy(FilterOperations.class, handler),
                    proxy(ValueOperations.class, handler));
        }

        private static <T> T proxy(Class<T> type, InvocationHandler handler) {
            return type.cast(
                    Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
        }
    }
}
