package io.lynse.shard.app;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.grpc.Status;
import io.lynse.wire.GrpcWeb;
import io.lynse.wire.GrpcWeb.Frame;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.DescribeCollectionRequest;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.WriteChunk;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Tests gRPC calls over the HTTP port of a node that has an API key and no gRPC listener. */
class HttpCallsIT {

    private static final String KEY = "sesame";
    private static final HttpClient CLIENT = HttpClient.newHttpClient();
    private static final byte[] PROBE = body(ProbeRequest.getDefaultInstance());

    static final List<String> METHODS =
            ShardGrpc.getServiceDescriptor().getMethods().stream()
                    .map(method -> "/" + method.getFullMethodName())
                    .toList();

    @TempDir static Path directory;

    private static RunningNode node;

    @BeforeAll
    static void start() {
        node =
                RunningNode.start(
                        directory,
                        Map.of(
                                "lynse.http.api-key",
                                KEY,
                                "lynse.grpc.enabled",
                                false,
                                "lynse.grpc.entry-bytes-max",
                                "1MB"),
                        KEY);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @FieldSource("METHODS")
    void everyMethodIsRoutedAndRequiresTheKey(String method) throws Exception {
        assertThat(
                        CLIENT.send(request(method, PROBE).build(), BodyHandlers.ofByteArray())
                                .statusCode())
                .isEqualTo(401);
        assertThat(
                        CLIENT.send(
                                        request(method, PROBE)
                                                .header("Authorization", "Bearer wrong")
                                                .build(),
                                        BodyHandlers.ofByteArray())
                                .statusCode())
                .isEqualTo(401);
        assertThat(send(method, PROBE).headers().firstValue("content-type"))
                .hasValue(GrpcWeb.CONTENT_TYPE);
    }

    @Test
    void returnsReplyAndStatusFrames() throws Exception {
        HttpResponse<byte[]> response = send("/lynse.v1.Shard/Probe", PROBE);
        assertThat(response.statusCode()).isEqualTo(200);
        var in = new ByteArrayInputStream(response.body());
        assertThat(
                        ProbeReply.parseFrom(
                                        Objects.requireNonNull(Frame.read(in, 1 << 20)).bytes())
                                .getRole())
                .isEqualTo("standalone");
        assertThat(Objects.requireNonNull(Frame.read(in, 1 << 20)).parseStatus().getStatus())
                .isEqualTo(Status.OK);
        assertThat(in.available()).isZero();
    }

    static final List<Arguments> REJECTED =
            List.of(
                    arguments(
                            "not a frame",
                            "Probe",
                            new byte[] {7, 7},
                            400,
                            "body: invalid gRPC-Web frame flags: 7"),
                    arguments(
                            "a truncated frame",
                            "Probe",
                            new byte[] {0, 0, 0, 0, 9, 1},
                            400,
                            "body: the body ends 8 bytes early"),
                    arguments(
                            "no message",
                            "Probe",
                            new byte[0],
                            400,
                            "body: the message is missing"),
                    arguments(
                            "two messages",
                            "Probe",
                            concat(PROBE, PROBE),
                            400,
                            "body: this method accepts only one message"),
                    arguments(
                            "a malformed message",
                            "Probe",
                            new byte[] {0, 0, 0, 0, 2, (byte) 0xff, (byte) 0xff},
                            400,
                            "body: malformed message"),
                    arguments(
                            "a fence without a group",
                            "DescribeCollection",
                            body(DescribeCollectionRequest.getDefaultInstance()),
                            400,
                            "shard group name"),
                    arguments(
                            "a node that is not a primary",
                            "DescribeCollection",
                            body(
                                    DescribeCollectionRequest.newBuilder()
                                            .setFence(
                                                    ReadFence.newBuilder()
                                                            .setGroup("sg0")
                                                            .setPrimaryEpoch(1))
                                            .build()),
                            503,
                            ""),
                    arguments(
                            "a body above the entry size limit",
                            "BatchSearch",
                            large(),
                            413,
                            "1048576"),
                    arguments(
                            "a write without its header",
                            "Write",
                            body(
                                    WriteChunk.newBuilder()
                                            .setData(ByteString.copyFromUtf8("x"))
                                            .build()),
                            400,
                            "header"));

    @ParameterizedTest(name = "{0}")
    @FieldSource("REJECTED")
    void rejectsInvalidCallWithClearError(
            String what, String method, byte[] body, int status, String reason) throws Exception {
        HttpResponse<byte[]> response = send("/lynse.v1.Shard/" + method, body);
        assertThat(response.statusCode())
                .as(new String(response.body(), StandardCharsets.UTF_8))
                .isEqualTo(status);
        assertThat(
                        Objects.requireNonNull(
                                        Frame.read(
                                                new ByteArrayInputStream(response.body()), 1 << 20))
                                .parseStatus()
                                .getStatus()
                                .getDescription())
                .contains(reason);
    }

    @Test
    void requiresContentTypeAndDeadline() throws Exception {
        var untimed =
                HttpRequest.newBuilder(uri("/lynse.v1.Shard/Probe"))
                        .header("Authorization", "Bearer " + KEY);
        HttpResponse<String> noDeadline =
                CLIENT.send(
                        untimed.copy()
                                .header("Content-Type", GrpcWeb.CONTENT_TYPE)
                                .POST(BodyPublishers.ofByteArray(PROBE))
                                .build(),
                        BodyHandlers.ofString());
        assertThat(noDeadline.statusCode()).isEqualTo(400);
        assertThat(noDeadline.body()).contains("grpc-timeout: a call must carry a deadline");
        HttpResponse<String> json =
                CLIENT.send(
                        untimed.copy()
                                .header("Content-Type", "application/json")
                                .POST(BodyPublishers.ofString("{}"))
                                .build(),
                        BodyHandlers.ofString());
        assertThat(json.statusCode()).isEqualTo(400);
        assertThat(json.body()).contains("content-type: must be application/grpc-web+proto");
        assertThat(send("/lynse.v1.Replication/Tell", PROBE).statusCode())
                .as("replication calls are not available over HTTP")
                .isEqualTo(404);
    }

    private static HttpResponse<byte[]> send(String method, byte[] body)
            throws IOException, InterruptedException {
        return CLIENT.send(
                request(method, body).header("Authorization", "Bearer " + KEY).build(),
                BodyHandlers.ofByteArray());
    }

    private static HttpRequest.Builder request(String method, byte[] body) {
        return HttpRequest.newBuilder(uri(method))
                .header("Content-Type", GrpcWeb.CONTENT_TYPE)
                .header(GrpcWeb.TIMEOUT, "20S")
                .POST(BodyPublishers.ofByteArray(body));
    }

    private static URI uri(String method) {
        return URI.create("http://127.0.0.1:" + node.httpPort() + GrpcWeb.PATH + method);
    }

    private static byte[] body(MessageLite message) {
        return concat(Frame.message(message.toByteArray()).head(), message.toByteArray());
    }

    /** Returns 2 MiB in eight chunks. The last chunks arrive after the call has been rejected. */
    private static byte[] large() {
        byte[] chunk =
                body(Chunk.newBuilder().setData(ByteString.copyFrom(new byte[256 << 10])).build());
        byte[] all = new byte[0];
        for (int i = 0; i < 8; i++) all = concat(all, chunk);
        return all;
    }

    private static byte[] concat(byte[] first, byte[] second) {
        var out = new ByteArrayOutputStream();
        out.writeBytes(first);
        out.writeBytes(second);
        return out.toByteArray();
    }
}
