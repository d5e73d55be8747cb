package io.lynse.tests.streams;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;

import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.LongAdder;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Serves a directory store on loopback, with as much of S3 as a node uses for objects of one part.
 */
final class DirectoryS3 implements AutoCloseable {
    private static final String BUCKET = "logs";
    private static final Pattern RANGE = Pattern.compile("bytes=(\\d+)-(\\d*)");

    private static final int PAGE_KEYS = 1000;

    final LongAdder gets = new LongAdder();
    private final Map<String, List<ObjectInfo>> listings = new ConcurrentHashMap<>();
    private final Path root;
    private final ObjectStore store;
    private final HttpServer server;
    private final ExecutorService threads = Executors.newCachedThreadPool();

    DirectoryS3(Path root) throws IOException {
        this.root = root;
        store = new DirectoryObjectStore(root);
        // Otherwise each response waits for a delayed acknowledgement.
        System.setProperty("sun.net.httpserver.nodelay", "true");
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 512, "/", this::handle);
        server.setExecutor(threads);
        server.start();
    }

    Map<String, String> environment() {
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

    private void handle(HttpExchange exchange) throws IOException {
        try (exchange) {
            String key = exchange.getRequestURI().getPath().replaceFirst("/" + BUCKET + "/?", "");
            byte[] body = exchange.getRequestBody().readAllBytes();
            switch (exchange.getRequestMethod()) {
                case "GET" -> {
                    if (key.isEmpty()) list(exchange);
                    else get(exchange, root.resolve(key));
                }
                case "PUT" -> {
                    store.put(key, body);
                    exchange.sendResponseHeaders(200, -1);
                }
                case "DELETE" -> {
                    store.delete(key);
                    exchange.sendResponseHeaders(204, -1);
                }
                default -> fail(exchange, 501, "NotImplemented");
            }
        }
    }

    private void get(HttpExchange exchange, Path file) throws IOException {
        gets.increment();
        if (!Files.exists(file)) {
            fail(exchange, 404, "NoSuchKey");
            return;
        }
        byte[] object = Files.readAllBytes(file);
        Matcher range =
                RANGE.matcher(String.valueOf(exchange.getRequestHeaders().getFirst("Range")));
        if (!range.matches()) {
            send(exchange, 200, object);
            return;
        }
        int first = Integer.parseInt(range.group(1));
        int last =
                range.group(2).isEmpty()
                        ? object.length - 1
                        : Math.min(object.length - 1, Integer.parseInt(range.group(2)));
        exchange.getResponseHeaders()
                .set("Content-Range", "bytes " + first + "-" + last + "/" + object.length);
        send(exchange, 206, Arrays.copyOfRange(object, first, last + 1));
    }

    private void list(HttpExchange exchange) throws IOException {
        var query = new HashMap<String, String>();
        for (String pair : exchange.getRequestURI().getQuery().split("&", -1)) {
            String[] parts = pair.split("=", 2);
            query.put(parts[0], parts.length == 2 ? parts[1] : "");
        }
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
        send(exchange, 200, xml.append("</ListBucketResult>").toString().getBytes(UTF_8));
    }

    private static void fail(HttpExchange exchange, int status, String code) throws IOException {
        send(exchange, status, ("<Error><Code>" + code + "</Code></Error>").getBytes(UTF_8));
    }

    private static void send(HttpExchange exchange, int status, byte[] body) throws IOException {
        exchange.sendResponseHeaders(status, body.length);
        exchange.getResponseBody().write(body);
    }

    @Override
    public void close() {
        server.stop(0);
        threads.close();
    }
}
