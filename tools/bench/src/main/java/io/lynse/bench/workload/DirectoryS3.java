package io.lynse.bench.workload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.lynse.files.FileTrees;
import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.channels.WritableByteChannel;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves a directory store on loopback, with as much of S3 as a node uses. It delays each request,
 * and counts the reads of log blocks. It verifies no signature and does not limit the bandwidth.
 */
public final class DirectoryS3 implements AutoCloseable {

    /**
     * The reads of segments and summaries.
     *
     * @param roundTrips the length of the longest chain of GETs that do not overlap in time
     */
    public record BlockReads(long gets, long bytes, long roundTrips) {
        private static final BlockReads NONE = new BlockReads(0, 0, 0);
    }

    private static final String BUCKET = "logs";
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d*)");
    private static final int PAGE_KEYS = 1000;
    private static final String BLOCKS = "/blocks/";

    /** The listings of a directory store omit this directory. */
    private static final String STAGING = ".staging";

    private final Map<String, List<ObjectInfo>> listings = new ConcurrentHashMap<>();
    private final Path root;
    private final Duration delay;
    private final ObjectStore store;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private BlockReads reads = BlockReads.NONE;
    private long chainEndNanos = System.nanoTime();

    public DirectoryS3(Path root, Duration delay) throws IOException {
        this.root = root;
        this.delay = delay;
        store = new DirectoryObjectStore(root);
        // Otherwise each response waits for a delayed acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 512, "/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    /** Returns the variables that make a node use this store. */
    public Map<String, String> environment() {
        return Map.of(
                "LYNSE_STORAGE_S3_BUCKET",
                BUCKET,
                "LYNSE_STORAGE_S3_REGION",
                "us-east-1",
                "LYNSE_STORAGE_S3_ENDPOINT",
                "http://127.0.0.1:" + server.getAddress().getPort(),
                "LYNSE_STORAGE_S3_FORCE_PATH_STYLE",
                "true",
                "AWS_ACCESS_KEY_ID",
                "test-user",
                "AWS_SECRET_ACCESS_KEY",
                "test-password",
                "AWS_EC2_METADATA_DISABLED",
                "true");
    }

    /** Returns the reads since the previous call. */
    public synchronized BlockReads takeReads() {
        BlockReads taken = reads;
        reads = BlockReads.NONE;
        return taken;
    }

    /** Returns the segments and summaries of all log blocks. */
    List<ObjectInfo> blockObjects() {
        return store.list("").stream().filter(object -> object.key().contains(BLOCKS)).toList();
    }

    /** Reads arrive here in the order of their ends, so the greedy chain is a longest one. */
    private synchronized void recordRead(long startNanos, long bytes) {
        boolean extendsChain = startNanos - chainEndNanos >= 0;
        if (extendsChain) chainEndNanos = System.nanoTime();
        reads =
                new BlockReads(
                        reads.gets + 1,
                        reads.bytes + bytes,
                        reads.roundTrips + (extendsChain ? 1 : 0));
    }

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            long startNanos = System.nanoTime();
            Thread.sleep(delay);
            String key = exchange.getRequestURI().getPath().replaceFirst("/" + BUCKET + "/?", "");
            Map<String, String> query = parameters(exchange);
            String method = exchange.getRequestMethod();
            if (!root.resolve(key).normalize().startsWith(root.normalize())) {
                fail(exchange, 400, "InvalidArgument");
            } else if (query.containsKey("uploads") || query.containsKey("uploadId")) {
                uploadInParts(exchange, key, query);
            } else if (method.equals("GET")) {
                if (key.isEmpty()) list(exchange, query);
                else get(exchange, key, startNanos);
            } else if (method.equals("PUT")) {
                long bytes =
                        Long.parseLong(exchange.getRequestHeaders().getFirst("Content-Length"));
                store.put(key, bytes, _ -> exchange.getRequestBody());
                exchange.sendResponseHeaders(200, -1);
            } else if (method.equals("DELETE")) {
                store.delete(key);
                exchange.sendResponseHeaders(204, -1);
            } else {
                fail(exchange, 501, "NotImplemented"); // A node then deletes objects one by one.
            }
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private static Map<String, String> parameters(HttpExchange exchange) {
        var query = new HashMap<String, String>();
        String text = Objects.requireNonNullElse(exchange.getRequestURI().getQuery(), "");
        for (String pair : text.split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
        return query;
    }

    private void get(HttpExchange exchange, String key, long startNanos) throws IOException {
        try (FileChannel file = FileChannel.open(root.resolve(key))) {
            Matcher range =
                    RANGE.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Range")));
            boolean partial = range.matches();
            long first = partial ? Long.parseLong(range.group(1)) : 0;
            long end =
                    partial && !range.group(2).isEmpty()
                            ? Math.min(file.size(), Long.parseLong(range.group(2)) + 1)
                            : file.size();
            if (partial && first >= end) {
                fail(exchange, 416, "InvalidRange");
                return;
            }
            if (partial)
                exchange.getResponseHeaders()
                        .set(
                                "Content-Range",
                                "bytes " + first + "-" + (end - 1) + "/" + file.size());
            if (key.contains(BLOCKS)) recordRead(startNanos, end - first);
            exchange.sendResponseHeaders(partial ? 206 : 200, first == end ? -1 : end - first);
            WritableByteChannel body = Channels.newChannel(exchange.getResponseBody());
            while (first < end) first += file.transferTo(first, end - first, body);
        } catch (NoSuchFileException absent) {
            fail(exchange, 404, "NoSuchKey");
        }
    }

    /** Keeps each part as a file. A node numbers its parts from 1, without gaps. */
    private void uploadInParts(HttpExchange exchange, String key, Map<String, String> query)
            throws IOException {
        String id = query.get("uploadId");
        UUID upload = id == null ? UUID.randomUUID() : UUID.fromString(id);
        Path parts = root.resolve(STAGING).resolve(upload.toString());
        String number = query.get("partNumber");
        if (id == null) {
            Files.createDirectories(parts);
            send(
                    exchange,
                    200,
                    "<InitiateMultipartUploadResult><UploadId>%s</UploadId></InitiateMultipartUploadResult>"
                            .formatted(upload));
        } else if (number != null) {
            try (OutputStream part = Files.newOutputStream(part(parts, Integer.parseInt(number)))) {
                exchange.getRequestBody().transferTo(part);
            }
            exchange.sendResponseHeaders(200, -1);
        } else if (exchange.getRequestMethod().equals("POST")) {
            Path whole = parts.resolve("whole");
            try (OutputStream out = Files.newOutputStream(whole)) {
                for (int i = 1; Files.exists(part(parts, i)); i++) Files.copy(part(parts, i), out);
            }
            store.put(key, Files.size(whole), _ -> Files.newInputStream(whole));
            FileTrees.deleteUnchecked(parts);
            send(exchange, 200, "<CompleteMultipartUploadResult/>");
        } else {
            FileTrees.deleteUnchecked(parts);
            exchange.sendResponseHeaders(204, -1);
        }
    }

    private static Path part(Path parts, int number) {
        return parts.resolve(Integer.toString(number));
    }

    private void list(HttpExchange exchange, Map<String, String> query) throws IOException {
        String prefix = query.getOrDefault("prefix", "");
        var xml = new StringBuilder("<ListBucketResult>");
        if (query.containsKey("delimiter")) {
            for (String name : store.listDirectories(prefix))
                xml.append(
                        "<CommonPrefixes><Prefix>%s%s/</Prefix></CommonPrefixes>"
                                .formatted(prefix, name));
        } else {
            String token = query.get("continuation-token");
            List<ObjectInfo> rest =
                    token == null
                            ? store.list(prefix)
                            : Objects.requireNonNull(listings.remove(token));
            for (ObjectInfo object : rest.subList(0, Math.min(PAGE_KEYS, rest.size())))
                xml.append(
                        "<Contents><Key>%s</Key><Size>%s</Size><LastModified>%s</LastModified></Contents>"
                                .formatted(object.key(), object.bytes(), object.modified()));
            if (rest.size() > PAGE_KEYS) {
                String next = UUID.randomUUID().toString();
                listings.put(next, rest.subList(PAGE_KEYS, rest.size()));
                xml.append(
                        "<IsTruncated>true</IsTruncated><NextContinuationToken>%s</NextContinuationToken>"
                                .formatted(next));
            }
        }
        send(exchange, 200, xml.append("</ListBucketResult>").toString());
    }

    private static void fail(HttpExchange exchange, int status, String code) throws IOException {
        send(exchange, status, "<Error><Code>" + code + "</Code></Error>");
    }

    private static void send(HttpExchange exchange, int status, String xml) throws IOException {
        byte[] body = xml.getBytes(UTF_8);
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.close();
    }
}
