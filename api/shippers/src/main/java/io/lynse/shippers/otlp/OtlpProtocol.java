package io.lynse.shippers.otlp;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.rpc.Code;
import com.google.rpc.Status;

import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrorCodes;
import io.lynse.http.error.LogErrors;
import io.lynse.http.error.LogErrors.LogError;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.ingest.IngestService;
import io.lynse.http.ingest.RequestOrigin;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.Trait;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.IngestProtocol;
import io.lynse.shippers.protocol.ShipperProtocol;
import io.lynse.shippers.protocol.ShipperRoute;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsPartialSuccess;
import io.opentelemetry.proto.collector.logs.v1.ExportLogsServiceResponse;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.util.List;
import java.util.Set;

/** Serves OTLP/HTTP for logs. Every response has the encoding of its request. */
public final class OtlpProtocol implements ShipperProtocol {
    /** On this path, the tenant header and resource labels apply as in Loki. */
    private static final String LOKI_PATH = "/otlp/v1/logs";

    public static final Set<String> PATHS = Set.of("/v1/logs", "/api/v1/otlp/v1/logs", LOKI_PATH);

    private static final String PROTOBUF = "application/x-protobuf";

    private final IngestService ingest;
    private final List<ShipperRoute> routes =
            PATHS.stream()
                    .map(path -> Route.post(path, Access.WRITE, Trait.COUNTS_AS_WRITE))
                    .map(route -> ShipperRoute.of(route, this::export))
                    .toList();

    public OtlpProtocol(IngestService ingest) {
        this.ingest = ingest;
    }

    @Override
    public List<ShipperRoute> routes() {
        return routes;
    }

    private void export(HttpServletRequest http, HttpServletResponse response) throws IOException {
        boolean protobuf = isProtobuf(http);
        if (!protobuf && !ShipperProtocol.hasType(http, "application/json")) {
            throw new HttpRejection(
                    415,
                    LogErrorCodes.INVALID_REQUEST,
                    "Content-Type must be application/json or " + PROTOBUF);
        }
        boolean loki = http.getServletPath().equals(LOKI_PATH);
        EventOrigin origin = loki ? RequestOrigin.ofTenant(http) : RequestOrigin.of(http);
        IngestRequest request = ingest.begin(http, IngestProtocol.OTLP);
        var events = new OtlpEvents(request, origin, loki);
        byte[] body = request.readAll(!protobuf);
        try {
            if (protobuf) {
                OtlpProtobufReader.read(body, events);
            } else {
                String unknown = OtlpJsonReader.read(body, events);
                // OTLP ignores unknown members, but here they may hold all the data.
                if (unknown != null && request.accepted() + request.failed() == 0)
                    throw new JsonSyntaxException(
                            "it has no log records, but the unknown member " + unknown);
            }
        } catch (InvalidProtocolBufferException | JsonSyntaxException invalid) {
            throw LogErrors.validation(
                    "The body is not an ExportLogsServiceRequest: " + invalid.getMessage());
        }
        request.commit();
        request.requireAnyStored();
        if (protobuf) {
            sendProtobuf(response, 200, protobufResult(request).toByteArray());
        } else {
            ShipperProtocol.sendJson(response, 200, jsonResult(request));
        }
    }

    static ExportLogsServiceResponse protobufResult(IngestRequest request) {
        String failure = request.firstFailure();
        if (failure == null) return ExportLogsServiceResponse.getDefaultInstance();
        return ExportLogsServiceResponse.newBuilder()
                .setPartialSuccess(
                        ExportLogsPartialSuccess.newBuilder()
                                .setRejectedLogRecords(request.failed())
                                .setErrorMessage(failure))
                .build();
    }

    private static JsonOut jsonResult(IngestRequest request) {
        String failure = request.firstFailure();
        if (failure == null) return new JsonOut(2).raw("{}");
        return new JsonOut(128)
                .raw("{\"partialSuccess\":{\"rejectedLogRecords\":")
                .string(Integer.toString(request.failed()))
                .raw(",\"errorMessage\":")
                .string(failure)
                .raw("}}");
    }

    /** Sends a {@code google.rpc.Status}. */
    @Override
    public void send(HttpServletRequest request, HttpServletResponse response, LogError error)
            throws IOException {
        Code code =
                switch (error.status()) {
                    case 401 -> Code.UNAUTHENTICATED;
                    case 403 -> Code.PERMISSION_DENIED;
                    case 413, 429 -> Code.RESOURCE_EXHAUSTED;
                    case 503 -> Code.UNAVAILABLE;
                    case 408, 504 -> Code.DEADLINE_EXCEEDED;
                    default -> error.status() < 500 ? Code.INVALID_ARGUMENT : Code.INTERNAL;
                };
        if (isProtobuf(request)) {
            var status = Status.newBuilder().setCode(code.getNumber()).setMessage(error.message());
            sendProtobuf(response, error.status(), status.build().toByteArray());
        } else {
            var status = new JsonOut(128).raw("{\"code\":").number(code.getNumber());
            status.raw(",\"message\":").string(error.message()).raw("}");
            ShipperProtocol.sendJson(response, error.status(), status);
        }
    }

    private static void sendProtobuf(HttpServletResponse response, int status, byte[] body)
            throws IOException {
        response.setStatus(status);
        response.setContentType(PROTOBUF);
        response.setContentLength(body.length);
        response.getOutputStream().write(body);
    }

    private static boolean isProtobuf(HttpServletRequest request) {
        return ShipperProtocol.hasType(request, PROTOBUF)
                || ShipperProtocol.hasType(request, "application/protobuf");
    }
}
