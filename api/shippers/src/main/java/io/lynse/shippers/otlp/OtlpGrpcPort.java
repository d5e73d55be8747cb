package io.lynse.shippers.otlp;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.config.definition.HostPort;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.error.LogErrors;
import io.lynse.http.grpc.GrpcListener;
import io.lynse.http.grpc.GrpcRequests;
import io.lynse.http.grpc.GrpcResponses;
import io.lynse.http.health.ListenerFailures;
import io.lynse.http.ingest.IngestRequest;
import io.lynse.http.ingest.IngestService;
import io.lynse.http.ingest.RequestOrigin;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.SeparatePort;
import io.lynse.http.routetable.Trait;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.IngestProtocol;
import io.lynse.shippers.protocol.ShipperProtocol;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;

/**
 * Opens the optional port for OTLP over gRPC. As the last filter, it serves all requests of that
 * port, so that none reaches a servlet of the HTTP port.
 */
public final class OtlpGrpcPort implements SeparatePort, Filter {
    private static final String FLAG = "--ingest-otlp-grpc-listen";
    private static final String WRONG_PROTOCOL =
            "This port serves only OTLP over gRPC. Send OTLP/HTTP to the HTTP port.";
    private static final String EXPORT =
            "/opentelemetry.proto.collector.logs.v1.LogsService/Export";

    /** The second route lets a key of any role learn that a method is not supported. */
    private static final RouteTable TABLE =
            new RouteTable(
                    List.of(
                            Route.post(
                                    EXPORT,
                                    Access.WRITE,
                                    Trait.COUNTS_AS_WRITE,
                                    Trait.BINARY_BODY,
                                    Trait.LENIENT_SCHEME,
                                    Trait.SCOPED),
                            new Route(
                                    List.of("GET"),
                                    RoutePath.regex(".*"),
                                    Access.ANY,
                                    Set.of(Trait.ALL_METHODS, Trait.SCOPED))),
                    List.of());

    private final @Nullable HostPort address;
    private final ListenerFailures failures;
    private final long messageBytesMax;
    private final Supplier<IngestService> ingest;

    /**
     * Creates the port.
     *
     * @param address {@code host:port}, or null to keep the port closed
     * @param ingest called only for requests, because the web server is created before other beans
     */
    public OtlpGrpcPort(
            @Nullable String address,
            ListenerFailures failures,
            long payloadBytesMax,
            Supplier<IngestService> ingest) {
        this.address = address == null ? null : HostPort.parseListen(address);
        this.failures = failures;
        messageBytesMax = Math.min(payloadBytesMax, IngestLimits.BODY_BYTES_MAX);
        this.ingest = ingest;
    }

    /** Returns null if the port stays closed. */
    public @Nullable GrpcListener listener() {
        if (address == null) return null;
        String text = address.toString();
        return new GrpcListener(
                this,
                address.host(),
                address.port(),
                /* isOptional= */ true,
                WRONG_PROTOCOL,
                reason -> failures.record(FLAG, text, reason));
    }

    @Override
    public RouteTable table() {
        return TABLE;
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        if (!(SeparatePort.of(request) instanceof OtlpGrpcPort)) {
            chain.doFilter(request, response);
            return;
        }
        var in = (HttpServletRequest) request;
        var out = (HttpServletResponse) response;
        try {
            requireLogExport(in);
            export(in, out);
        } catch (IOException | RuntimeException failure) {
            HttpErrors.write(in, out, failure);
        }
    }

    private static void requireLogExport(HttpServletRequest in) {
        if (!GrpcRequests.isGrpc(in)) {
            throw new HttpRejection(415, ErrorCodes.UNSUPPORTED, WRONG_PROTOCOL);
        }
        String method = in.getRequestURI();
        if (method.equals(EXPORT)) return;
        String refused =
                switch (method) {
                    case "/opentelemetry.proto.collector.trace.v1.TraceService/Export" ->
                            "traces. Set OTEL_TRACES_EXPORTER=none, or send them elsewhere.";
                    case "/opentelemetry.proto.collector.metrics.v1.MetricsService/Export" ->
                            "metrics. Set OTEL_METRICS_EXPORTER=none, or send them elsewhere.";
                    default -> "the method " + method;
                };
        throw new HttpRejection(
                501,
                ErrorCodes.UNSUPPORTED,
                "Lynse stores only logs, and does not support " + refused);
    }

    private void export(HttpServletRequest in, HttpServletResponse out) throws IOException {
        EventOrigin origin = RequestOrigin.of(in);
        IngestRequest request = ingest.get().begin(in, out, IngestProtocol.OTLP);
        ByteBuffer block =
                GrpcRequests.message(in, request.body(), messageBytesMax, request.memory());
        // Protobuf would copy each nested message of a block outside the heap, without a budget.
        request.memory().countHeap(block.remaining());
        byte[] message = new byte[block.remaining()];
        block.get(message);
        request.memory().free(block);
        request.setDecompressedBytes(message.length);
        try {
            OtlpProtobufReader.read(
                    message, new OtlpEvents(request, origin, /* addsLabels= */ false));
        } catch (InvalidProtocolBufferException invalid) {
            throw LogErrors.validation(
                    "The message is not an ExportLogsServiceRequest: " + invalid.getMessage());
        }
        request.commit();
        request.requireAnyStored();
        GrpcResponses.send(out, OtlpProtocol.protobufResult(request));
    }

    @Override
    public void sendError(
            HttpServletRequest request,
            HttpServletResponse response,
            int status,
            String code,
            String message)
            throws IOException {
        if (GrpcRequests.isGrpc(request)) {
            // Exporters retry UNAVAILABLE, but drop a batch after RESOURCE_EXHAUSTED.
            GrpcResponses.sendError(response, status == 429 ? 503 : status, code, message);
        } else {
            ShipperProtocol.sendJson(
                    response, status, new JsonOut(128).object(Map.of("message", message)));
        }
    }
}
