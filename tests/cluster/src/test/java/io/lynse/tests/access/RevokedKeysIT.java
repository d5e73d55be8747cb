package io.lynse.tests.access;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import io.grpc.ClientCall;
import io.grpc.Status;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.Server;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** Requests that are running while their key is removed or changed. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class RevokedKeysIT {
    private static final String SUFFIX = "-0123456789abcdef";
    private static final String REASON = "removed or narrowed";
    private static final String SNAPSHOTS = "/collections/c/snapshots";
    private static final String WEB_SOCKET =
            "Connection: Upgrade\r\n"
                    + "Upgrade: websocket\r\n"
                    + "Sec-WebSocket-Version: 13\r\n"
                    + "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n";

    private final List<Socket> sockets = new ArrayList<>();
    private Path keys;
    private Server node;
    private Api root;
    private Api qdrant;
    private int grpcPort;

    @BeforeAll
    void start(@TempDir Path directory) throws IOException {
        keys =
                Files.writeString(
                        directory.resolve("keys"),
                        """
                        root     admin root#
                        gone     read  gone#
                        narrowed read  narrowed# streams=*
                        widened  read  widened#  streams=main
                        searcher read  searcher#
                        copier   admin copier#
                        """
                                .replace("#", SUFFIX));
        List<Integer> ports = FreePorts.find(3);
        grpcPort = ports.get(2);
        node =
                Server.node(
                        directory.resolve("node"),
                        "127.0.0.1",
                        ports.get(0),
                        Map.of(
                                "lynse.http.api-keys-file",
                                keys.toString(),
                                "lynse.qdrant.http-port",
                                ports.get(1),
                                "lynse.qdrant.grpc-port",
                                grpcPort));
        root = node.api().withKey("root" + SUFFIX);
        qdrant = Api.at(ports.get(1)).withTimeout(Server.TIMEOUT).withKey(root.apiKey());
        byte[] schema =
                "{\"vectors\": {\"size\": 1024, \"distance\": \"Dot\"}}".getBytes(ISO_8859_1);
        qdrant.send("PUT", "/collections/c", Map.of(), schema).orFail("create");
    }

    @AfterAll
    void stop() throws IOException {
        for (Socket socket : sockets) socket.close();
        node.close();
    }

    @Test
    void tailsEndUnlessTheKeyKeepsItsAccess() throws IOException {
        ingest("before");
        List<Socket> removed = openTails("gone");
        List<Socket> narrowed = openTails("narrowed");
        List<Socket> widened = openTails("widened");

        revoke(
                "gone",
                text ->
                        text.replace("streams=*", "streams=web")
                                .replace("streams=main", "streams=m*,web"));
        ingest("salary");

        for (Socket tail : removed) assertThat(readUntil(tail, REASON, "salary")).endsWith(REASON);
        for (Socket tail : narrowed) assertThat(readUntil(tail, REASON, "salary")).endsWith(REASON);
        for (Socket tail : widened)
            assertThat(readUntil(tail, REASON, "salary")).endsWith("salary");
    }

    /** Each query runs until its client has sent the body. */
    @Test
    void queriesOfEveryApiAreCancelled() throws IOException {
        String names = "{\"database_name\": \"qdrant\", \"collection_name\": \"c\"}";
        String query = "{\"q\": \"*\"}";
        Map<Socket, String> bodies =
                Map.of(
                        startPost(root, "searcher", "/count", "application/json", names), names,
                        startPost(
                                        root,
                                        "searcher",
                                        "/api/v1/query/stream",
                                        "application/json",
                                        query),
                                query,
                        startPost(
                                        qdrant,
                                        "searcher",
                                        "/collections/c/points/scroll",
                                        "application/json",
                                        "{}"),
                                "{}");
        try (var channel = QdrantChannel.at(grpcPort)) {
            var status = new CompletableFuture<Status>();
            ClientCall<byte[], byte[]> call =
                    channel.start("qdrant.Points/Scroll", "searcher" + SUFFIX, status::complete);
            awaitQueries("searcher", "running", 4);

            revoke("searcher", text -> text);
            awaitQueries("searcher", "cancelled", 4);

            call.sendMessage(new byte[] {0x0a, 1, 'c'}); // collection_name
            call.halfClose();
            assertThat(status.join().getCode()).isEqualTo(Status.Code.CANCELLED);
        }
        for (var entry : bodies.entrySet()) {
            write(entry.getKey(), entry.getValue());
            assertThat(readUntil(entry.getKey(), "\r\n"))
                    .as(entry.getValue())
                    .startsWith("HTTP/1.1 499");
        }
    }

    @Test
    void aSnapshotDownloadStopsAndAnUploadIsNotRestored() throws IOException {
        // The snapshot must not fit into the buffers of a connection.
        var vectors = ByteBuffer.allocate(6000 * 1024 * Float.BYTES).order(ByteOrder.LITTLE_ENDIAN);
        for (var random = new Random(1); vectors.hasRemaining(); )
            vectors.putFloat(random.nextFloat());
        String empty = new String(qdrant.get(createSnapshot()).body(), ISO_8859_1);
        root.postBinary(
                        "/bulk_add_binary?database_name=qdrant&collection_name=c&dim=1024&n_vectors=6000",
                        vectors.array())
                .orFail("add");
        String full = createSnapshot();
        int size = qdrant.get(full).body().length;
        String form =
                "--BOUNDARY\r\n"
                    + "Content-Disposition: form-data; name=\"snapshot\"; filename=\"s\"\r\n\r\n"
                        + empty
                        + "\r\n--BOUNDARY--\r\n";
        Socket upload =
                startPost(
                        qdrant,
                        "copier",
                        "/collections/copy/snapshots/upload",
                        "multipart/form-data; boundary=BOUNDARY",
                        form);
        Socket download = open(qdrant, "copier", "GET " + full, "");
        assertThat(readUntil(download, "\r\n\r\n")).startsWith("HTTP/1.1 200");

        revoke("copier", text -> text);

        assertThat(download.getInputStream().readAllBytes().length).isLessThan(size);
        write(upload, form);
        assertThat(readUntil(upload, "\r\n")).startsWith("HTTP/1.1 403");
        assertThat(qdrant.get("/collections/copy").status()).isEqualTo(404);
    }

    private String createSnapshot() throws IOException {
        return SNAPSHOTS
                + "/"
                + qdrant.send("POST", SNAPSHOTS, Map.of(), new byte[0])
                        .json()
                        .requiredAt("/result/name")
                        .asString();
    }

    private void revoke(String name, UnaryOperator<String> otherChanges) throws IOException {
        String text =
                otherChanges
                        .apply(Files.readString(keys))
                        .replaceFirst("(?m)^" + name + " .*\n", "");
        Files.move(
                Files.writeString(keys.resolveSibling("next"), text),
                keys,
                StandardCopyOption.ATOMIC_MOVE);
        await().atMost(Server.TIMEOUT)
                .until(() -> root.withKey(name + SUFFIX).get("/api/v1/key").status() == 401);
    }

    private void awaitQueries(String key, String state, int count) {
        await().atMost(Server.TIMEOUT)
                .untilAsserted(() ->
                        assertThat(
                                        root.get("/api/v1/cluster/queries")
                                                .json()
                                                .at("/data/queries")
                                                .valueStream())
                                .filteredOn(query -> query.path("key").asString().equals(key))
                                .map(query -> query.path("state").asString())
                                .isEqualTo(Collections.nCopies(count, state)));
    }

    private void ingest(String line) throws IOException {
        root.send("POST", "/api/v1/ingest/raw", Map.of(), line.getBytes(ISO_8859_1))
                .orFail("ingest");
    }

    private List<Socket> openTails(String key) throws IOException {
        List<Socket> tails =
                List.of(
                        open(root, key, "GET /api/v1/tail", ""),
                        open(
                                root,
                                key,
                                "GET /loki/api/v1/tail?query=%7Bindex%3D%22main%22%7D",
                                WEB_SOCKET),
                        open(
                                root,
                                key,
                                "GET /loki/api/v1/tail?query=%7Bindex%3D%22main%22%7D",
                                "Accept: text/event-stream\r\n"));
        for (Socket tail : tails) assertThat(readUntil(tail, "before")).endsWith("before");
        return tails;
    }

    /** Sends the headers, and waits until the route reads the body. */
    private Socket startPost(Api api, String key, String path, String type, String body)
            throws IOException {
        Socket socket =
                open(
                        api,
                        key,
                        "POST " + path,
                        "Expect: 100-continue\r\nContent-Type: %s\r\nContent-Length: %s\r\n"
                                .formatted(type, body.length()));
        assertThat(readUntil(socket, "\r\n\r\n")).startsWith("HTTP/1.1 100");
        return socket;
    }

    private Socket open(Api api, String key, String request, String headers) throws IOException {
        var socket = new Socket();
        sockets.add(socket);
        socket.setReceiveBufferSize(128 << 10);
        socket.setSoTimeout((int) Server.TIMEOUT.toMillis());
        URI address = URI.create(api.base());
        socket.connect(new InetSocketAddress(address.getHost(), address.getPort()));
        write(
                socket,
                "%s HTTP/1.1\r\nHost: db\r\nAuthorization: Bearer %s\r\n%s\r\n"
                        .formatted(request, key + SUFFIX, headers));
        return socket;
    }

    private static void write(Socket socket, String text) throws IOException {
        socket.getOutputStream().write(text.getBytes(ISO_8859_1));
    }

    private static String readUntil(Socket socket, String... endings) throws IOException {
        var text = new StringBuilder();
        while (Stream.of(endings).noneMatch(text.toString()::endsWith)) {
            int next = socket.getInputStream().read();
            if (next < 0) break;
            text.append((char) next);
        }
        return text.toString();
    }
}
