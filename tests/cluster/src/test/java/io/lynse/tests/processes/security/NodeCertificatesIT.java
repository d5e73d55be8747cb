package io.lynse.tests.processes.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.StatusRuntimeException;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthGrpc;
import io.lynse.config.settings.TlsSettings;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.status.NodeState;
import io.lynse.http.tomcat.TlsBeans;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.Certificate;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;
import io.lynse.tls.CertificateRejection;
import io.lynse.tls.Tls;
import io.lynse.wire.GrpcWeb;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.autoconfigure.ssl.SslAutoConfiguration;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.core.env.MapPropertySource;

import java.io.IOException;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.cert.X509Certificate;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

import javax.net.ssl.SSLSocket;

/** A shard node in this JVM that requires node certificates, and callers with various ones. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class NodeCertificatesIT {

    private static final String PROBE = "/internal/grpc/lynse.v1.Shard/Probe";

    private Path directory;
    private Certificate authority;
    private Certificate valid;
    private Certificate foreign;
    private Server node;
    private int port;
    private int otlpPort;

    @BeforeAll
    void start(@TempDir Path temporary) throws IOException {
        directory = temporary;
        authority = Certificate.authority(directory, "authority");
        valid = authority.sign("valid");
        foreign = Certificate.generate(directory, "foreign");
        List<Integer> ports = FreePorts.find(2);
        port = ports.get(0);
        otlpPort = ports.get(1);
        var properties = new HashMap<>(mount("node", valid, authority));
        properties.put("lynse.tls.require-node-certificates", true);
        properties.put("lynse.logs.otlp-listen", "127.0.0.1:" + otlpPort);
        node = Server.node(directory.resolve("data"), "127.0.0.1", port, properties);
    }

    @AfterAll
    void stop() {
        node.close();
    }

    @Test
    void acceptsACertificateOfTheAuthorityOnBothPorts() throws IOException {
        assertThat(probe(presenting(valid))).isInstanceOf(ProbeOutcome.Responded.class);
        assertThat(internalCall(presenting(valid), PROBE).status()).isEqualTo(200);
    }

    @Test
    void rejectsACallerWithoutACertificateOnBothPorts() throws IOException {
        assertRejected(anonymous(), "no certificate");
    }

    @Test
    void rejectsACertificateOfAnotherAuthorityOnBothPorts() throws IOException {
        assertRejected(presenting(foreign), "no valid chain");
    }

    @Test
    void everyGrpcServiceRequiresTheCertificate() {
        int grpcPort;
        try (var clients = ShardClients.overNetwork(null, Tls.NONE)) {
            grpcPort = clients.at(uri(port)).address().grpcPort();
        }
        ManagedChannel channel =
                NodeChannels.factory(null, presenting(foreign)).apply("127.0.0.1:" + grpcPort);
        try {
            assertThatThrownBy(() ->
                            HealthGrpc.newBlockingStub(channel)
                                    .check(HealthCheckRequest.getDefaultInstance()))
                    .isInstanceOfSatisfying(
                            StatusRuntimeException.class,
                            rejected ->
                                    assertThat(CertificateRejection.causeOf(rejected.getStatus()))
                                            .isNotNull());
        } finally {
            channel.shutdownNow();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "/internal/coordinator",
                "/%69nternal/grpc/lynse.v1.Shard/Probe",
                "/internal;a=b/grpc/lynse.v1.Shard/Probe",
                "/docs/../internal/grpc/lynse.v1.Shard/Probe"
            })
    void everySpellingOfAnInternalPathRequiresTheCertificate(String path) throws IOException {
        assertThat(
                        internalCall(anonymous(), path)
                                .headers()
                                .firstValue(CertificateRejection.HEADER))
                .isPresent();
    }

    @Test
    void publicRoutesAndOtlpIgnoreTheCertificate() throws IOException {
        for (Tls caller : List.of(anonymous(), presenting(foreign))) {
            assertThat(api(port, caller).get("/healthz").status()).isEqualTo(200);
            assertThat(api(otlpPort, caller).postJson("/v1/logs", "{}").status()).isEqualTo(200);
        }
    }

    @Test
    void aClientThatOffersHttp2LikeABrowserIsNotAskedForACertificate() throws IOException {
        try (SSLSocket socket = handshake(presenting(valid), port, "h2", "http/1.1")) {
            assertThat(socket.getSession().getLocalCertificates()).isNull();
        }
        try (SSLSocket socket = handshake(presenting(valid), port, "http/1.1")) {
            assertThat(socket.getSession().getLocalCertificates()).isNotEmpty();
        }
    }

    @Test
    void exportsTheExpiryOfTheCertificate() throws IOException {
        assertThat(api(port, anonymous()).metric("lynse_tls_certificate_expiry_time_seconds"))
                .isEqualTo(
                        (double)
                                served(anonymous(), port)
                                        .getNotAfter()
                                        .toInstant()
                                        .getEpochSecond());
    }

    @Test
    void aRejectedCallerIsAcceptedAfterItReloadsItsCertificate() throws IOException {
        try (var context = reloading(mount("rejected", foreign, authority));
                var clients = ShardClients.overNetwork(null, context.getBean(Tls.class))) {
            ShardClient client = clients.at(uri(port));
            Api http = api(port, context.getBean(Tls.class));
            assertThat(probe(client)).isInstanceOf(ProbeOutcome.Rejected.class);
            assertThat(internalCall(http, PROBE).status()).isEqualTo(401);

            mount("rejected", valid, authority);

            await().atMost(Server.TIMEOUT)
                    .until(() -> probe(client) instanceof ProbeOutcome.Responded);
            assertThat(internalCall(http, PROBE).status()).isEqualTo(200);
        }
    }

    /** Runs last, because the node no longer accepts the first authority afterward. */
    @Test
    @Order(Integer.MAX_VALUE)
    void rotatesTheAuthorityWhileCallsContinue() throws IOException {
        Certificate nextAuthority = Certificate.authority(directory, "next-authority");
        Certificate renewed = nextAuthority.sign("renewed");
        mount("observer", renewed, authority, nextAuthority);
        Tls observer = Tls.of(settings("observer"));
        mount("outdated", valid, authority, nextAuthority);
        Tls outdated = Tls.of(settings("outdated"));
        // The caller's authority file already has both, and its certificate is from the first.
        try (var context = reloading(mount("caller", valid, authority, nextAuthority));
                var clients = ShardClients.overNetwork(null, context.getBean(Tls.class))) {
            Tls caller = context.getBean(Tls.class);
            ShardClient client = clients.at(uri(port));
            Api http = api(port, caller);
            assertThat(probe(observer)).isInstanceOf(ProbeOutcome.Rejected.class);

            mount("node", valid, authority, nextAuthority);
            callUntil(client, http, () -> probe(observer) instanceof ProbeOutcome.Responded);

            mount("node", renewed, authority, nextAuthority);
            mount("caller", renewed, authority, nextAuthority);
            callUntil(
                    client,
                    http,
                    () -> {
                        try (SSLSocket socket = handshake(caller, port)) {
                            return nameOf(socket.getSession().getLocalCertificates()[0])
                                            .equals("CN=renewed")
                                    && nameOf(socket.getSession().getPeerCertificates()[0])
                                            .equals("CN=renewed");
                        }
                    });

            mount("node", renewed, nextAuthority);
            mount("caller", renewed, nextAuthority);
            callUntil(client, http, () -> probe(outdated) instanceof ProbeOutcome.Rejected);

            assertThat(internalCall(outdated, PROBE).status()).isEqualTo(401);
            Tls onlyNext = Tls.of(settings("caller"));
            assertThat(probe(onlyNext)).isInstanceOf(ProbeOutcome.Responded.class);
            assertThat(nameOf(served(onlyNext, otlpPort))).isEqualTo("CN=renewed");
        }
    }

    /** Calls the node on both ports until the condition holds. Every call must succeed. */
    private static void callUntil(ShardClient client, Api http, Callable<Boolean> condition) {
        await().atMost(Server.TIMEOUT)
                .until(() -> {
                    boolean done = condition.call();
                    assertThat(probe(client)).isInstanceOf(ProbeOutcome.Responded.class);
                    assertThat(internalCall(http, PROBE).status()).isEqualTo(200);
                    return done;
                });
    }

    private void assertRejected(Tls caller, String cause) throws IOException {
        assertThat(probe(caller))
                .isInstanceOfSatisfying(
                        ProbeOutcome.Rejected.class,
                        rejected -> {
                            assertThat(rejected.state()).isEqualTo(NodeState.WRONG_CERTIFICATE);
                            assertThat(rejected.reason()).contains(cause, "--tls-authority");
                        });
        ApiResponse response = internalCall(caller, PROBE);
        assertThat(response.status()).isEqualTo(401);
        assertThat(response.headers().firstValue(CertificateRejection.HEADER).orElseThrow())
                .contains(cause);
    }

    /** Replaces a directory of TLS files as Kubernetes does, and returns their properties. */
    private Map<String, Object> mount(String name, Certificate own, Certificate... authorities)
            throws IOException {
        Path version = Files.createTempDirectory(directory, name);
        Files.copy(own.certificate(), version.resolve("tls.crt"));
        Files.copy(own.privateKey(), version.resolve("tls.key"));
        var trusted = new StringBuilder();
        for (Certificate each : authorities) trusted.append(Files.readString(each.certificate()));
        Files.writeString(version.resolve("ca.crt"), trusted);
        Path link = Files.createSymbolicLink(directory.resolve("link"), version);
        Files.move(link, directory.resolve(name), StandardCopyOption.ATOMIC_MOVE);
        Path files = directory.resolve(name);
        return Map.of(
                "lynse.tls.certificate", files.resolve("tls.crt").toString(),
                "lynse.tls.private-key", files.resolve("tls.key").toString(),
                "lynse.tls.authority", files.resolve("ca.crt").toString());
    }

    private TlsSettings settings(String mount) {
        Path files = directory.resolve(mount);
        return new TlsSettings(
                files.resolve("tls.crt"), files.resolve("tls.key"), files.resolve("ca.crt"), false);
    }

    /** Starts only the TLS beans of a process. */
    private static AnnotationConfigApplicationContext reloading(Map<String, Object> properties) {
        var context = new AnnotationConfigApplicationContext();
        context.getEnvironment()
                .getPropertySources()
                .addFirst(new MapPropertySource("tls", properties));
        context.register(SslAutoConfiguration.class, TlsBeans.class);
        context.refresh();
        return context;
    }

    private Tls anonymous() {
        return Tls.of(new TlsSettings(null, null, authority.certificate(), false));
    }

    private Tls presenting(Certificate own) {
        return Tls.of(
                new TlsSettings(
                        own.certificate(), own.privateKey(), authority.certificate(), false));
    }

    private ProbeOutcome probe(Tls caller) {
        try (var clients = ShardClients.overNetwork(null, caller)) {
            return probe(clients.at(uri(port)));
        }
    }

    private static ProbeOutcome probe(ShardClient client) {
        return client.probe(Deadline.after(Server.TIMEOUT));
    }

    private ApiResponse internalCall(Tls caller, String path) throws IOException {
        Api api = api(port, caller);
        try (HttpClient _ = api.client()) {
            return internalCall(api, path);
        }
    }

    /** Sends a gRPC-Web call with an empty message. */
    private static ApiResponse internalCall(Api api, String path) throws IOException {
        return api.send(
                "POST",
                path,
                Map.of(
                        "Content-Type",
                        GrpcWeb.CONTENT_TYPE,
                        GrpcWeb.TIMEOUT,
                        GrpcWeb.timeout(Server.TIMEOUT)),
                new byte[5]);
    }

    private static X509Certificate served(Tls caller, int listener) throws IOException {
        try (SSLSocket socket = handshake(caller, listener)) {
            return (X509Certificate) socket.getSession().getPeerCertificates()[0];
        }
    }

    private static SSLSocket handshake(Tls caller, int listener, String... protocols)
            throws IOException {
        var socket =
                (SSLSocket) caller.context().getSocketFactory().createSocket("127.0.0.1", listener);
        var parameters = socket.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        socket.setSSLParameters(parameters);
        socket.startHandshake();
        return socket;
    }

    private static String nameOf(Object certificate) {
        return ((X509Certificate) certificate).getSubjectX500Principal().getName();
    }

    private static Api api(int listener, Tls caller) {
        return new Api(uri(listener), "").trusting(caller.context());
    }

    private static String uri(int listener) {
        return "https://127.0.0.1:" + listener;
    }
}
