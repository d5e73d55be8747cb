package io.lynse.qdrant.snapshot;

import static io.lynse.http.routetable.Access.ADMIN;
import static io.lynse.http.routetable.Access.READ;
import static io.lynse.http.routetable.Trait.BEYOND_POINTS;
import static io.lynse.http.routetable.Trait.SCOPED;
import static io.lynse.http.routetable.Trait.STREAMED_BODY;

import io.lynse.http.auth.Caller;
import io.lynse.http.codec.JsonObject;
import io.lynse.http.codec.StrictRequest;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.route.RouteContext;
import io.lynse.http.snapshot.SnapshotDownload;
import io.lynse.http.snapshot.SnapshotFiles;
import io.lynse.http.tomcat.MultipartUpload;
import io.lynse.model.collection.CollectionName;
import io.lynse.qdrant.collection.Schemas;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.rest.RestEndpoint;
import io.lynse.qdrant.rest.RestExchange;
import io.lynse.snapshots.LocalSnapshotFiles;
import io.lynse.snapshots.SnapshotFile;
import io.lynse.snapshots.SnapshotFileName;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InputStream;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Semaphore;
import java.util.function.Supplier;

/** Serves the REST routes for the snapshots of a collection. */
public final class SnapshotEndpoints implements RestEndpoint.Source {
    private static final Logger log = LoggerFactory.getLogger(SnapshotEndpoints.class);

    private static final String PATH = "/collections/{collection_name}/snapshots";
    private static final String COLLECTION = "collection_name";
    private static final String SNAPSHOT = "snapshot_name";
    private static final List<String> PRIORITIES = List.of("snapshot", "replica", "no_sync");
    private static final StrictRequest WAIT_ONLY = StrictRequest.ofParameters("wait");
    private static final StrictRequest UPLOAD =
            StrictRequest.ofParameters("wait", "priority", "checksum");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd'T'HH:mm:ss").withZone(ZoneOffset.UTC);
    private static final int BACKGROUND_JOBS_MAX = 4;

    private final Snapshots snapshots;
    private final SnapshotFiles files;
    private final RouteContext context;
    private final Semaphore backgroundSlots = new Semaphore(BACKGROUND_JOBS_MAX);

    public SnapshotEndpoints(Snapshots snapshots, SnapshotFiles files, RouteContext context) {
        this.snapshots = snapshots;
        this.files = files;
        this.context = context;
    }

    @Override
    public List<RestEndpoint> endpoints() {
        String one = PATH + "/{" + SNAPSHOT + "}";
        return List.of(
                RestEndpoint.of("GET", PATH, READ, this::list, SCOPED, BEYOND_POINTS),
                RestEndpoint.of("POST", PATH, ADMIN, this::create, SCOPED),
                RestEndpoint.of(
                        "POST", PATH + "/upload", ADMIN, this::upload, SCOPED, STREAMED_BODY),
                RestEndpoint.of("PUT", PATH + "/recover", ADMIN, this::recover, SCOPED),
                RestEndpoint.of("GET", one, ADMIN, this::download, SCOPED),
                RestEndpoint.of("DELETE", one, ADMIN, this::delete, SCOPED));
    }

    private void list(RestExchange exchange) throws IOException {
        List<SnapshotFile> found = snapshots.list(exchange.variable(COLLECTION), exchange.call());
        exchange.sendResult(found.stream().map(SnapshotEndpoints::json).toList());
    }

    private void create(RestExchange exchange) throws IOException {
        boolean wait = waits(exchange);
        CollectionName name = snapshots.existing(exchange.variable(COLLECTION), exchange.call());
        run(exchange, wait, name, () -> json(snapshots.create(name)), () -> {});
    }

    private void download(RestExchange exchange) throws IOException {
        SnapshotDownload download =
                snapshots.open(
                        exchange.variable(COLLECTION),
                        exchange.variable(SNAPSHOT),
                        exchange.call());
        // An error in the first chunk can still get an error response.
        int first = download.read();
        HttpServletResponse out = exchange.response();
        out.setContentType("application/octet-stream");
        out.setContentLengthLong(download.file().bytes());
        out.setHeader(
                "Content-Disposition", "attachment; filename=\"" + download.file().name() + "\"");
        // After a later error, the closed connection shows the client that bytes are missing.
        if (exchange.request().getProtocol().equals("HTTP/1.1"))
            out.setHeader("Connection", "close");
        out.getOutputStream().write(first);
        var part = new byte[1 << 16];
        for (int read; (read = download.read(part)) >= 0; ) {
            Caller.requireUnrevokedKey();
            out.getOutputStream().write(part, 0, read);
        }
    }

    private void delete(RestExchange exchange) throws IOException {
        WAIT_ONLY.checkQuery(exchange.request().getQueryString());
        StrictRequest.requireNoBody(exchange.request().getInputStream());
        boolean wait = waits(exchange);
        snapshots.delete(
                exchange.variable(COLLECTION), exchange.variable(SNAPSHOT), exchange.call());
        if (wait) {
            exchange.sendResult(true);
        } else {
            sendAccepted(exchange);
        }
    }

    private void upload(RestExchange exchange) throws IOException {
        boolean wait;
        CollectionName name;
        SnapshotFileName upload;
        try {
            UPLOAD.checkQuery(exchange.request().getQueryString());
            wait = waits(exchange);
            checkPriority(exchange.parameters().textOrNull("priority"));
            String checksum = checkedChecksum(exchange.parameters().textOrNull("checksum"));
            name = snapshots.target(exchange.variable(COLLECTION), exchange.call());
            upload = receive(exchange.request(), name, checksum);
        } catch (RuntimeException refused) {
            drain(exchange);
            throw refused;
        }
        run(
                exchange,
                wait,
                name,
                () -> restore(name, name, upload),
                () -> files.discard(name, upload));
    }

    private SnapshotFileName receive(
            HttpServletRequest request, CollectionName name, @Nullable String checksum)
            throws IOException {
        var body = new MultipartUpload(request, "snapshot");
        SnapshotFileName upload = files.receive(name, body.open(), checksum);
        try {
            body.requireEnd();
            Caller.requireUnrevokedKey();
        } catch (IOException | RuntimeException refused) {
            files.discard(name, upload);
            throw refused;
        }
        return upload;
    }

    /** Most clients read the response only after they have sent the whole body. */
    private static void drain(RestExchange exchange) {
        var part = new byte[1 << 16];
        try {
            InputStream body = exchange.request().getInputStream();
            int read = 0;
            while (read >= 0 && !exchange.call().deadline().passed()) read = body.read(part);
        } catch (IOException | RuntimeException disconnected) {
            log.atDebug().setCause(disconnected).log("the body of a refused upload ended early");
        }
    }

    private void recover(RestExchange exchange) throws IOException {
        HttpServletRequest in = exchange.request();
        WAIT_ONLY.checkQuery(in.getQueryString());
        boolean wait = waits(exchange);
        CollectionName target = snapshots.target(exchange.variable(COLLECTION), exchange.call());
        JsonObject body =
                JsonObject.read(
                        in.getInputStream(), in.getContentLengthLong(), exchange.call().memory());
        body.allowOnly("location", "priority", "checksum", "api_key");
        RecoveryLocation location = RecoveryLocation.parse(body.text("location"));
        checkPriority(body.textOrNull("priority"));
        String checksum = checkedChecksum(body.textOrNull("checksum"));
        String collection = location.collection();
        CollectionName source =
                collection == null ? target : Schemas.nameOrNull(collection, exchange.call());
        SnapshotFileName snapshot = location.snapshot();
        if (source == null) throw Snapshots.missing(snapshot.toString());
        SnapshotFile file =
                files.describe(source, snapshot)
                        .orElseThrow(() -> Snapshots.missing(snapshot.toString()));
        if (checksum != null) LocalSnapshotFiles.requireChecksum(checksum, file.sha256());
        run(exchange, wait, target, () -> restore(target, source, snapshot), () -> {});
    }

    private boolean restore(CollectionName target, CollectionName source, SnapshotFileName name) {
        files.restore(target, source, name);
        context.audit("restore_collection", target);
        return true;
    }

    /**
     * Sends the result of a job, or starts the job in the background.
     *
     * @param cleanup runs exactly once, also if the job is refused
     */
    private void run(
            RestExchange exchange,
            boolean wait,
            CollectionName name,
            Supplier<Object> job,
            Runnable cleanup)
            throws IOException {
        if (wait) {
            Object result;
            try {
                result = job.get();
            } finally {
                cleanup.run();
            }
            exchange.sendResult(result);
            return;
        }
        if (!backgroundSlots.tryAcquire()) {
            cleanup.run();
            throw new HttpRejection(
                    429,
                    "overloaded",
                    BACKGROUND_JOBS_MAX + " snapshot requests are already running; retry later");
        }
        ScopedValue.Carrier caller = Caller.binding();
        Thread.ofVirtual()
                .name("lynse-snapshot")
                .start(() -> caller.run(() -> runInBackground(name, job, cleanup)));
        sendAccepted(exchange);
    }

    private void runInBackground(CollectionName name, Supplier<Object> job, Runnable cleanup) {
        try {
            Object _ = job.get();
        } catch (RuntimeException failed) {
            log.atError()
                    .addKeyValue("database", name.database())
                    .addKeyValue("collection", name.collection())
                    .setCause(failed)
                    .log("snapshot request with wait=false failed");
        } finally {
            backgroundSlots.release();
            cleanup.run();
        }
    }

    private static void sendAccepted(RestExchange exchange) throws IOException {
        exchange.response().setStatus(202);
        exchange.openJson()
                .raw("{\"status\":\"accepted\",\"time\":")
                .number(exchange.elapsedSeconds())
                .raw("}")
                .finish(exchange.response());
    }

    private static boolean waits(RestExchange exchange) {
        return exchange.parameters().flag("wait", true);
    }

    /** All replicas of a collection have the same contents, so every priority means the same. */
    private static void checkPriority(@Nullable String priority) {
        if (priority != null && !PRIORITIES.contains(priority))
            throw QdrantErrors.badRequest("priority: must be one of " + PRIORITIES);
    }

    private static @Nullable String checkedChecksum(@Nullable String checksum) {
        if (checksum != null && !checksum.matches("[0-9a-fA-F]{64}"))
            throw QdrantErrors.validation(
                    "checksum", "must be a SHA-256 hash of 64 hexadecimal digits");
        return checksum;
    }

    private static Map<String, Object> json(SnapshotFile file) {
        var json = new LinkedHashMap<String, Object>();
        json.put("name", file.name().toString());
        json.put("creation_time", TIME.format(file.name().created()));
        json.put("size", file.bytes());
        json.put("checksum", file.sha256());
        return json;
    }
}
