package io.lynse.coordinator.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.status.NodeState;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.GrpcPort;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tls.Tls;
import io.lynse.wire.GrpcWeb;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ShardGrpc;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;

/** Tests gRPC and HTTP probes over real sockets. The gRPC port is closed unless a test opens it. */
class NodeProbeIT {

    private static final ShardGroupImage GROUP =
            new ShardGroupImage(
                    new ShardGroupId("sg0"),
                    new MemberImage("http://a:1", null),
                    new Epoch(1),
                    1,
                    List.of());
    private static final GroupAssignment ASSIGNMENT =
            new GroupAssignment(
                    ClusterImage.initial("c", 1, Durability.DEFAULT, List.of(GROUP)),
                    GROUP,
                    "http://c:7637",
                    List.of());
    private static final Duration TIMEOUT = Duration.ofSeconds(9);

    private final ShardClients shards = ShardClients.overNetwork(null, Tls.NONE);
    private final NodeProbe probe = NodeProbe.over(shards, Tls.NONE);
    private final ExecutorService callers = Executors.newVirtualThreadPerTaskExecutor();
    private HttpServer node;
    private int status = 200;

    NodeProbeIT() throws IOException {
        node = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 1);
        node.setExecutor(callers);
    }

    @BeforeEach
    void listen() {
        node.createContext("/healthz", exchange -> respond(exchange, status));
        node.createContext("/", exchange -> respond(exchange, 404));
        node.start();
    }

    /**
     * Reads the request before responding, as a real node does. The JDK's default 404 closes the
     * connection, which can fail a client that is still sending.
     */
    private static void respond(HttpExchange exchange, int code) throws IOException {
        try (exchange) {
            exchange.getRequestBody().readAllBytes();
            exchange.sendResponseHeaders(code, -1);
        }
    }

    @AfterEach
    void stop() {
        node.stop(0);
        callers.shutdownNow();
        shards.close();
    }

    @Test
    void reportsNodeThatRespondsOnlyOverHttp() {
        assertThat(probe.probe(uri(node.getAddress().getPort()), ASSIGNMENT, TIMEOUT))
                .isInstanceOfSatisfying(
                        ProbeResult.HttpOnly.class,
                        only ->
                                assertThat(only.reason())
                                        .contains("responds over HTTP but not over gRPC")
                                        .contains("Connection refused"));
    }

    @Test
    void reportsApiKeyRejectedOverHttp() {
        node.createContext(GrpcWeb.PATH, exchange -> respond(exchange, 401));
        assertThat(probe.probe(uri(node.getAddress().getPort()), ASSIGNMENT, TIMEOUT))
                .isInstanceOfSatisfying(
                        ProbeResult.HttpOnly.class,
                        only ->
                                assertThat(only.reason())
                                        .contains("the node rejected this coordinator's API key"));
    }

    @Test
    void liveProcessWithHungMemberIsUnresponsive() {
        node.createContext(GrpcWeb.PATH, _ -> LockSupport.park());
        assertThat(probe.probe(uri(node.getAddress().getPort()), ASSIGNMENT, TIMEOUT))
                .isInstanceOfSatisfying(
                        ProbeResult.Unresponsive.class,
                        unresponsive ->
                                assertThat(unresponsive.reason())
                                        .contains("the process is running"));
    }

    @Test
    void nodeWithFailingHealthCheckIsUnresponsive() {
        status = 500;
        assertThat(probe.probe(uri(node.getAddress().getPort()), ASSIGNMENT, TIMEOUT))
                .isInstanceOf(ProbeResult.Unresponsive.class);
    }

    @Test
    void reportsNodeThatRequiresTls() {
        status = 400;
        assertThat(probe.probe(uri(node.getAddress().getPort()), ASSIGNMENT, TIMEOUT))
                .isInstanceOfSatisfying(
                        ProbeResult.Rejected.class,
                        rejected -> {
                            assertThat(rejected.state()).isEqualTo(NodeState.WRONG_CERTIFICATE);
                            assertThat(rejected.reason()).contains("the node requires TLS");
                        });
    }

    @ParameterizedTest
    @CsvSource({
        "https, WRONG_CERTIFICATE, the node does not use TLS",
        "http, WRONG_VERSION, the node uses an incompatible protocol version"
    })
    void reportsIncompatibleGrpcServer(String scheme, NodeState state, String reason)
            throws IOException {
        Server foreignServer =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .build()
                        .start();
        try {
            assertThat(
                            probe.probe(
                                    scheme
                                            + "://127.0.0.1:"
                                            + GrpcPort.httpPort(foreignServer.getPort()),
                                    ASSIGNMENT,
                                    TIMEOUT))
                    .isInstanceOfSatisfying(
                            ProbeResult.Rejected.class,
                            rejected -> {
                                assertThat(rejected.state()).isEqualTo(state);
                                assertThat(rejected.reason()).contains(reason);
                            });
        } finally {
            foreignServer.shutdownNow();
        }
    }

    /** The node's gRPC port is closed as well. */
    @Test
    void reportsPlaintextNodeAtHttpsAddress() throws IOException {
        try (var plain = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> respondInPlaintext(plain));
            String uri = "https://127.0.0.1:" + plain.getLocalPort();
            // The fixed connect timeout includes the handshake, so a probe in a cold JVM can miss
            // the response. The coordinator also probes again.
            ProbeResult result =
                    await().atMost(Duration.ofMinutes(2))
                            .until(
                                    () -> probe.probe(uri, ASSIGNMENT, TIMEOUT),
                                    each -> !(each instanceof ProbeResult.Unresponsive));
            assertThat(result)
                    .isInstanceOfSatisfying(
                            ProbeResult.Rejected.class,
                            rejected ->
                                    assertThat(rejected.reason())
                                            .contains("the node does not use TLS"));
        }
    }

    /** Behaves like a plain HTTP server that treats the TLS handshake as a malformed request. */
    private static void respondInPlaintext(ServerSocket plain) {
        while (!plain.isClosed()) {
            try (Socket caller = plain.accept()) {
                caller.getInputStream().read(new byte[1 << 14]);
                caller.getOutputStream()
                        .write(
                                "HTTP/1.1 400 \r\nConnection: close\r\n\r\n"
                                        .getBytes(StandardCharsets.US_ASCII));
            } catch (IOException gone) {
                // The client disconnected, or the server socket was closed.
            }
        }
    }

    @Test
    void reportsConnectionRefused() throws IOException {
        int port;
        try (var free = new ServerSocket(0)) {
            port = free.getLocalPort();
        }
        ProbeResult result = probe.probe(uri(port), ASSIGNMENT, TIMEOUT);
        assertThat(result)
                .isInstanceOfSatisfying(
                        ProbeResult.ConnectionRefused.class,
                        gone -> assertThat(gone.reason()).contains("Connection refused"));
        assertThat(result)
                .isInstanceOfAny(
                        ProbeResult.Unresponsive.class, ProbeResult.ConnectionRefused.class);
    }

    /** The open connection breaks, and a new one is refused. */
    @Test
    void detectsDeathDuringAProbeImmediately() throws IOException {
        var dying = new AtomicReference<Server>();
        dying.set(
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0))
                        .addService(
                                new ShardGrpc.ShardImplBase() {
                                    @Override
                                    public void probe(
                                            ProbeRequest request,
                                            StreamObserver<ProbeReply> reply) {
                                        dying.get().shutdownNow();
                                    }
                                })
                        .build()
                        .start());
        assertThat(probe.probe(uri(GrpcPort.httpPort(dying.get().getPort())), ASSIGNMENT, TIMEOUT))
                .isInstanceOf(ProbeResult.ConnectionRefused.class);
    }

    /**
     * A node that is shutting down or overloaded does this. The process counts as dead only if both
     * ports refuse connections.
     */
    @Test
    void nodeThatClosesAcceptedConnectionsIsUnresponsive() throws IOException {
        try (var grpc = new ServerSocket(0, 50, InetAddress.getLoopbackAddress())) {
            Thread.ofVirtual().start(() -> hangUp(grpc));
            assertThat(
                            probe.probe(
                                    uri(GrpcPort.httpPort(grpc.getLocalPort())),
                                    ASSIGNMENT,
                                    TIMEOUT))
                    .isInstanceOf(ProbeResult.Unresponsive.class);
        }
    }

    private static void hangUp(ServerSocket port) {
        while (!port.isClosed()) {
            try (Socket _ = port.accept()) {
                // Close immediately.
            } catch (IOException gone) {
                // The server socket was closed.
            }
        }
    }

    @Test
    void toleratesATinyTimeout() {
        assertThatCode(() ->
                        probe.probe(
                                uri(node.getAddress().getPort()), ASSIGNMENT, Duration.ofNanos(3)))
                .doesNotThrowAnyException();
    }

    private static String uri(int port) {
        return "http://127.0.0.1:" + port;
    }
}
