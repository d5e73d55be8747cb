package io.lynse.objectstore.store;

import static io.lynse.objectstore.store.ObjectStoreContract.BYTES;
import static io.lynse.objectstore.store.ObjectStoreContract.assertFails;
import static io.lynse.objectstore.store.S3ObjectStore.PART_BYTES;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import com.sun.net.httpserver.HttpsConfigurator;
import com.sun.net.httpserver.HttpsServer;

import io.lynse.files.CaBundle;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.objectstore.store.ObjectStoreSettings.S3Bucket;
import io.lynse.testkit.process.Certificate;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Phaser;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** The requests of the S3 store against a scripted HTTPS server with a private CA. */
@Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class S3TransportIT {

    private static final String CREATED =
            "<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>";

    private static Certificate authority;
    private static Certificate signed;
    private static Certificate unrelated;

    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final CompletableFuture<Boolean> testEnded = new CompletableFuture<>();
    private final List<String> requests = new CopyOnWriteArrayList<>();
    private volatile HttpHandler handler = exchange -> reply(exchange, 200, "");
    private HttpsServer server;
    private ObjectStore store;

    @BeforeAll
    static void createCertificates(@TempDir Path directory) throws IOException {
        authority = Certificate.authority(directory, "ca");
        signed = authority.sign("s3");
        unrelated = Certificate.authority(directory, "other");
    }

    @BeforeEach
    void start() throws IOException {
        server = HttpsServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.setHttpsConfigurator(new HttpsConfigurator(signed.serverContext()));
        server.setExecutor(threads);
        server.createContext(
                "/",
                exchange -> {
                    requests.add(exchange.getRequestMethod() + " " + exchange.getRequestURI());
                    handler.handle(exchange);
                });
        server.start();
        store = open("127.0.0.1", authority.certificate(), S3HttpClient.STALL_TIMEOUT);
    }

    @AfterEach
    void stop() {
        store.close();
        testEnded.complete(true);
        server.stop(0);
        threads.shutdown();
    }

    @Test
    void stalledUploadIsRetried() {
        handler =
                exchange -> {
                    if (requests.size() == 1) testEnded.join();
                    else reply(exchange, 200, "");
                };
        store.put("key", new byte[PART_BYTES]);
        assertThat(requests).containsExactly("PUT /bucket/key", "PUT /bucket/key");
    }

    @Test
    void uploadThatAlwaysStallsFails() {
        handler = _ -> testEnded.join();
        try (ObjectStore other =
                open("127.0.0.1", authority.certificate(), Duration.ofMillis(500))) {
            assertFails(
                    () -> other.put("key", new byte[PART_BYTES]),
                    StoreFailure.UNAVAILABLE,
                    "s3://bucket/key",
                    "no progress");
        }
    }

    @Test
    void thePlannedPartsAreInFlightAndCompleteInOrder() {
        int parts = UploadBuffers.PARTS_IN_FLIGHT_MAX;
        long fullBytes = (2L * parts - 1) * PART_BYTES;
        var inFlight = new Phaser(parts);
        var buffered = new AtomicInteger();
        var completion = new CompletableFuture<String>();
        handler =
                exchange -> {
                    String query = exchange.getRequestURI().getQuery();
                    if (query.startsWith("uploads")) reply(exchange, 200, CREATED);
                    else if (query.contains("partNumber")) {
                        inFlight.arriveAndAwaitAdvance();
                        buffered.decrementAndGet();
                        reply(exchange, 200, "");
                    } else {
                        completion.complete(
                                new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                        reply(exchange, 200, "<CompleteMultipartUploadResult/>");
                    }
                };
        var part = new byte[PART_BYTES];
        store.put(
                "key",
                fullBytes + 1,
                offset -> {
                    if (offset < fullBytes)
                        assertThat(buffered.incrementAndGet()).isLessThanOrEqualTo(parts);
                    return new ByteArrayInputStream(part);
                });
        assertThat(completion.join())
                .containsSubsequence(
                        IntStream.rangeClosed(1, 2 * parts)
                                .mapToObj(n -> "<PartNumber>" + n)
                                .toList());
    }

    @Test
    void failedPartAbortsTheUploadAndFreesItsBuffers() {
        handler =
                exchange -> {
                    if (exchange.getRequestMethod().equals("PUT")) reply(exchange, 403, "");
                    else reply(exchange, 200, CREATED);
                };
        var part = new byte[PART_BYTES];
        for (int i = 0; i < 2; i++) {
            requests.clear();
            assertFails(
                    () -> store.put("key", 100L * PART_BYTES, _ -> new ByteArrayInputStream(part)),
                    StoreFailure.MISCONFIGURED,
                    "s3://bucket/key",
                    "denied");
            assertThat(requests)
                    .hasSizeLessThanOrEqualTo(UploadBuffers.PARTS_IN_FLIGHT_MAX + 2)
                    .endsWith("DELETE /bucket/key?uploadId=1");
        }
    }

    @Test
    void concurrentCallersReuseTheirConnections() throws Exception {
        var allCallers = new Phaser(32);
        Set<InetSocketAddress> connections = ConcurrentHashMap.newKeySet();
        handler =
                exchange -> {
                    connections.add(exchange.getRemoteAddress());
                    allCallers.arriveAndAwaitAdvance();
                    reply(exchange, 200, "abc");
                };
        Callable<Integer> read =
                () -> {
                    try (InputStream in = store.get("key", 0)) {
                        return in.read();
                    }
                };
        for (int round = 0; round < 2; round++) {
            for (var result : threads.invokeAll(Collections.nCopies(32, read)))
                assertThat(result.get()).isEqualTo('a');
        }
        assertThat(connections).hasSize(32);
    }

    @Test
    void closingADownloadSkipsItsRemainder() throws IOException {
        var sentAll = new CompletableFuture<Boolean>();
        handler =
                exchange -> {
                    try {
                        exchange.sendResponseHeaders(200, 64 << 20);
                        for (int i = 0; i < 4_096; i++)
                            exchange.getResponseBody().write(new byte[16 << 10]);
                        sentAll.complete(true);
                    } finally {
                        sentAll.complete(false);
                    }
                };
        store.get("key", 0).close();
        assertThat(sentAll.join()).isFalse();
    }

    @Test
    void deletionIsBatchedAndReportsARejectedKey() {
        List<String> keys = IntStream.range(0, 1_500).mapToObj(i -> "k" + i).toList();
        handler =
                exchange -> {
                    if (exchange.getRequestHeaders().getFirst("Content-MD5") == null) {
                        reply(exchange, 403, "");
                        return;
                    }
                    String results =
                            Pattern.compile("<Key>.*?</Key>")
                                    .matcher(
                                            new String(
                                                    exchange.getRequestBody().readAllBytes(),
                                                    UTF_8))
                                    .results()
                                    .map(key -> key.group())
                                    .map(key ->
                                            key.contains("k1499")
                                                    ? "<Error>"
                                                            + key
                                                            + "<Code>AccessDenied</Code></Error>"
                                                    : "<Deleted>" + key + "</Deleted>")
                                    .collect(Collectors.joining());
                    reply(exchange, 200, "<DeleteResult>" + results + "</DeleteResult>");
                };
        assertFails(
                () -> store.deleteAll(keys),
                StoreFailure.MISCONFIGURED,
                "s3://bucket/k1499",
                "denied");
        assertThat(requests)
                .containsExactly(
                        "POST /bucket?delete", "POST /bucket?delete", "DELETE /bucket/k1499");
    }

    @Test
    void deletionWorksOnAServerWithoutBatches() {
        handler =
                exchange ->
                        reply(exchange, exchange.getRequestMethod().equals("POST") ? 501 : 204, "");
        store.deleteAll(List.of("a", "b"));
        store.deleteAll(List.of("c", "d"));
        assertThat(requests)
                .containsExactly(
                        "POST /bucket?delete",
                        "DELETE /bucket/a",
                        "DELETE /bucket/b",
                        "DELETE /bucket/c",
                        "DELETE /bucket/d");
    }

    @Test
    void anotherCaOrHostNameIsRejected() {
        Map.of("127.0.0.1", unrelated, "localhost", authority)
                .forEach((host, ca) -> {
                    try (ObjectStore other =
                            open(host, ca.certificate(), S3HttpClient.STALL_TIMEOUT)) {
                        assertFails(
                                () -> other.put("key", BYTES),
                                StoreFailure.UNAVAILABLE,
                                host,
                                "storage.s3_ca_bundle");
                    }
                });
        assertThat(requests).isEmpty();
    }

    @Test
    void caFileCanHaveCommonVariations(@TempDir Path directory) throws IOException {
        String pem = Files.readString(authority.certificate());
        String others =
                "# other\n"
                        + Files.readString(unrelated.privateKey())
                        + Files.readString(unrelated.certificate()).strip();
        List<byte[]> variants =
                List.of(
                        ("\uFEFF" + pem.replace("\n", "\r\n")).getBytes(UTF_8),
                        pem.getBytes(UTF_16),
                        pem.indent(4).getBytes(UTF_8),
                        pem.replace('\n', ' ').getBytes(UTF_8),
                        (others + pem).getBytes(UTF_8));
        for (byte[] variant : variants) {
            try (ObjectStore other =
                    open(
                            "127.0.0.1",
                            Files.write(directory.resolve("my ca.pem"), variant),
                            S3HttpClient.STALL_TIMEOUT)) {
                other.put("key", BYTES);
            }
        }
        assertThat(requests).hasSameSizeAs(variants);

        Path truncated =
                Files.writeString(directory.resolve("cut.pem"), pem + pem.substring(0, 99));
        for (Path invalid : List.of(truncated, authority.privateKey(), directory)) {
            assertThatIllegalArgumentException()
                    .isThrownBy(() -> open("127.0.0.1", invalid, S3HttpClient.STALL_TIMEOUT))
                    .withMessageContaining("storage.s3_ca_bundle " + invalid);
        }
    }

    @Test
    void caSettingTakesPrecedenceOverTheAwsVariable() {
        String file = authority.certificate().toString();
        assertThat(CaBundle.configured("key", null, Map.of("AWS_CA_BUNDLE", ""))).isEmpty();
        assertThat(CaBundle.configured("key", "", Map.of("AWS_CA_BUNDLE", file))).isPresent();
        assertThat(CaBundle.configured("key", file, Map.of("AWS_CA_BUNDLE", "absent"))).isPresent();
    }

    private ObjectStore open(String host, Path ca, Duration writeTimeout) {
        URI endpoint = URI.create("https://" + host + ":" + server.getAddress().getPort());
        var bucket =
                new S3Bucket("bucket", S3StoreContract.REGION, "", endpoint, true, ca.toString());
        return new S3ObjectStore(bucket, S3StoreContract.CREDENTIALS, 10, writeTimeout);
    }

    private static void reply(HttpExchange exchange, int status, String body) throws IOException {
        try (exchange) {
            exchange.getRequestBody().transferTo(OutputStream.nullOutputStream());
            exchange.sendResponseHeaders(status, body.isEmpty() ? -1 : body.length());
            if (!body.isEmpty()) exchange.getResponseBody().write(body.getBytes(UTF_8));
        }
    }
}
