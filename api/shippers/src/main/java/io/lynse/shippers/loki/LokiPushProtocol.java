package io.lynse.shippers.loki;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.http.auth.Tenant;
import io.lynse.http.error.LogErrors;
import io.lynse.http.error.LogErrors.LogError;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.ingest.IngestService;
import io.lynse.http.ingest.ParseShare;
import io.lynse.http.ingest.RequestOrigin;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.Trait;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.IngestProtocol;
import io.lynse.shippers.protocol.ShipperProtocol;
import io.lynse.shippers.protocol.ShipperRoute;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/**
 * Serves Loki's push API. Its shippers retry after 429 and 5xx, and log the text of any other
 * error.
 */
public final class LokiPushProtocol implements ShipperProtocol {
    /** Loki has deprecated the second path, but still serves it. */
    private static final List<String> PATHS = List.of("/loki/api/v1/push", "/api/prom/push");

    private final IngestService ingest;
    private final List<ShipperRoute> routes =
            PATHS.stream()
                    .map(path ->
                            Route.post(
                                    path, Access.WRITE, Trait.COUNTS_AS_WRITE, Trait.SNAPPY_BODY))
                    .map(route -> ShipperRoute.of(route, this::push))
                    .toList();

    public LokiPushProtocol(IngestService ingest) {
        this.ingest = ingest;
    }

    @Override
    public List<ShipperRoute> routes() {
        return routes;
    }

    private void push(HttpServletRequest http, HttpServletResponse response) throws IOException {
        EventOrigin origin = RequestOrigin.ofTenant(http);
        IngestRequest request = ingest.begin(http, IngestProtocol.LOKI);
        var events = new PushEvents(request, origin, !Tenant.streams(http).isEmpty());
        try {
            if (ShipperProtocol.hasType(http, "application/json")) {
                ParseShare.ofThisProcess()
                        .parse(
                                request.readAll(true),
                                new PushJsonReader(events, request.parser())::read);
            } else {
                byte[] body = SnappyBody.decompress(request.readAll(false), request.memory());
                request.setDecompressedBytes(body.length);
                ParseShare.ofThisProcess()
                        .parse(body, bytes -> PushProtobufReader.read(bytes, events));
            }
        } catch (InvalidProtocolBufferException | JsonSyntaxException invalid) {
            throw LogErrors.validation(
                    "The body is not a Loki push request: " + invalid.getMessage());
        }
        request.commit();
        if (request.failed() == 0) {
            response.setStatus(204);
            return;
        }
        response.setIntHeader("X-Lynse-Refused", request.failed());
        // Loki responds with 400. winston-loki, which sends no User-Agent, repeats a batch after
        // every error, so its batch would grow without end.
        sendText(
                response,
                http.getHeader("User-Agent") == null && request.accepted() > 0 ? 200 : 400,
                "Entries stored: %d, refused: %d. Do not send the batch again. First refused %s"
                        .formatted(request.accepted(), request.failed(), request.firstFailure()));
    }

    @Override
    public void send(HttpServletRequest request, HttpServletResponse response, LogError error)
            throws IOException {
        // After a 408, a shipper would drop a batch that only arrived too slowly.
        sendText(response, error.status() == 408 ? 503 : error.status(), error.message());
    }

    private static void sendText(HttpServletResponse response, int status, String text)
            throws IOException {
        byte[] body = (text + "\n").getBytes(StandardCharsets.UTF_8);
        response.setStatus(status);
        response.setContentType("text/plain;charset=utf-8");
        response.setHeader("X-Content-Type-Options", "nosniff");
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }
}
