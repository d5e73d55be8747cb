package io.lynse.shippers;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;

import io.lynse.http.TestServer;
import io.lynse.http.auth.AuditLog;
import io.lynse.http.logs.LogTestServer;

import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

import java.net.http.HttpRequest;
import java.util.Map;

/** Requests with the headers of an ingress that ends TLS, to a node in a Kubernetes pod. */
class ReverseProxyIT {
    private static final String KEY = "key-0123456789abcdef";

    @Test
    void noProxyIsTrustedByDefault() {
        try (LogTestServer server = startInPod("")) {
            assertThat(auditedAddress(server, forwarded(server, "/list_databases")))
                    .isEqualTo("127.0.0.1");
        }
    }

    @Test
    void aTrustedProxyReportsTheClientOfEachRequest() {
        try (LogTestServer server = startInPod("127.0.0.0/8")) {
            assertThat(auditedAddress(server, forwarded(server, "/list_databases")))
                    .isEqualTo("192.0.2.2");
            var direct = HttpRequest.newBuilder(server.http.uri("/list_databases"));
            assertThat(auditedAddress(server, direct)).isEqualTo("127.0.0.1");
        }
    }

    @Test
    void theConsoleAndNodeDiscoveryNeedNoTrustedProxy() {
        try (LogTestServer server = startInPod("")) {
            var redirect = server.http.send(forwarded(server, "/console").build());
            assertThat(redirect.headers().allValues("Location")).containsExactly("console/");

            // Without a key, 401 shows that the origin was accepted.
            var write =
                    forwarded(server, "/create_database")
                            .header("Origin", "https://db.example")
                            .POST(HttpRequest.BodyPublishers.noBody());
            assertThat(server.http.send(write.build()).statusCode()).isEqualTo(401);

            var nodes = forwarded(server, "/_nodes/http").header("Authorization", "Bearer " + KEY);
            assertThat(TestServer.text(server.http.send(nodes.build()))).contains("db.example:443");
            nodes.header("X-Forwarded-Port", "8443");
            assertThat(TestServer.text(server.http.send(nodes.build())))
                    .contains("db.example:8443");
        }
    }

    private static LogTestServer startInPod(String trustedProxies) {
        return new LogTestServer(
                Map.of(
                        "spring.main.cloud-platform",
                        "kubernetes",
                        "lynse.http.api-key",
                        KEY,
                        "lynse.clients.trusted-proxies",
                        trustedProxies),
                ShipperRoutes.class);
    }

    private static HttpRequest.Builder forwarded(LogTestServer server, String path) {
        return HttpRequest.newBuilder(server.http.uri(path))
                .header("X-Forwarded-For", "192.0.2.1")
                .header("X-Forwarded-For", "192.0.2.2")
                .header("X-Forwarded-Host", "db.example")
                .header("X-Forwarded-Proto", "https");
    }

    /** A denial is logged before its response is sent. */
    private static Object auditedAddress(LogTestServer server, HttpRequest.Builder request) {
        var logger = (Logger) LoggerFactory.getLogger(AuditLog.class);
        var events = new ListAppender<ILoggingEvent>();
        events.start();
        logger.addAppender(events);
        logger.setLevel(Level.INFO);
        try {
            assertThat(server.http.send(request.build()).statusCode()).isEqualTo(401);
        } finally {
            logger.detachAppender(events);
            logger.setLevel(null);
        }
        return events.list.getFirst().getKeyValuePairs().stream()
                .filter(pair -> pair.key.equals("address"))
                .findFirst()
                .orElseThrow()
                .value;
    }
}
