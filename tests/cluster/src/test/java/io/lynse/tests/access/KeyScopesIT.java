package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;
import io.lynse.backend.Backend;
import io.lynse.query.api.LogQueries;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;

/** A limited key on a standalone node. {@link KeyScopesE2E} covers the cluster layouts. */
class KeyScopesIT {
    @Test
    void noRouteShowsOrChangesOtherData(@TempDir Path directory) throws Exception {
        List<Integer> ports = FreePorts.find(4);
        Path keys = Files.writeString(directory.resolve("keys"), ScopeChecks.KEYS);
        var properties =
                Map.of(
                        "lynse.http.api-keys-file",
                        keys.toString(),
                        "lynse.logs.otlp-grpc-listen",
                        "127.0.0.1:" + ports.get(3),
                        "lynse.qdrant.http-port",
                        ports.get(1),
                        "lynse.qdrant.grpc-port",
                        ports.get(2));
        try (Server node =
                Server.node(directory.resolve("node"), "127.0.0.1", ports.get(0), properties)) {
            new ScopeChecks(node).run();
            checkPinOfBackup(node, directory.resolve("node/catalog.pinned"));
            QdrantScopeChecks.run(node, ports.get(1), ports.get(2));
            CollectionScopeChecks.run(node, ports.get(1), ports.get(2));
            assertThat(exportOverGrpc(ports.get(3), ScopeChecks.MINE)).isEmpty();
            assertThatThrownBy(() -> exportOverGrpc(ports.get(3), ScopeChecks.HIDDEN))
                    .hasMessageContaining("no access to the stream");
            assertThat(node.context().getBeanFactory().getDependenciesForBean("compactionLoop"))
                    .as("background work has no caller")
                    .contains("backend")
                    .doesNotContain("scopedBackend");

            // This thread serves no request, like one to which a route has passed its work.
            assertThatThrownBy(
                            () -> node.context().getBean(Backend.class).catalog().listDatabases())
                    .isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() -> node.context().getBean(LogQueries.class).tail("", 0, 0))
                    .isInstanceOf(IllegalStateException.class);
        }
    }

    /** The pinned catalog names the commits that a copy of the data directory needs. */
    private static void checkPinOfBackup(Server node, Path pinned) throws IOException {
        Api operator = node.api().withKey(ScopeChecks.UNLIMITED);
        Api limited = node.api().withKey(ScopeChecks.LIMITED);
        Map<String, Object> own = Map.of("database_name", "mill", "collection_name", "c");
        limited.call("/create_database", Map.of("database_name", "mill"));
        limited.call("/required_collection", own);
        operator.call("/checkpoint", own);
        byte[] before = Files.readAllBytes(pinned);
        var row = new HashMap<>(own);
        row.putAll(Map.of("ids", List.of(1), "vectors", List.of(List.of(1, 2))));
        limited.call("/add", row);

        for (String route :
                List.of("/commit", "/flush", "/checkpoint", "/close_collection", "/compact")) {
            limited.call(route, own);
            assertThat(pinned).as(route).hasBinaryContent(before);
        }

        operator.call("/checkpoint", own);
        assertThat(Files.readAllBytes(pinned)).isNotEqualTo(before);
        limited.call("/drop_database", Map.of("database_name", "mill"));
    }

    /** Sends one OTLP log record, whose body is {@code x}. */
    private static byte[] exportOverGrpc(int port, String stream) {
        var headers = new Metadata();
        Map.of("authorization", "Bearer " + ScopeChecks.LIMITED, "x-index", stream)
                .forEach((name, value) ->
                        headers.put(
                                Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER), value));
        try (var channel =
                new QdrantChannel(
                        Grpc.newChannelBuilderForAddress(
                                        "127.0.0.1", port, InsecureChannelCredentials.create())
                                .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                                .build())) {
            return channel.call(
                    "opentelemetry.proto.collector.logs.v1.LogsService/Export",
                    "",
                    HexFormat.of().parseHex("0a09120712052a030a0178"),
                    CallOptions.DEFAULT);
        }
    }
}
