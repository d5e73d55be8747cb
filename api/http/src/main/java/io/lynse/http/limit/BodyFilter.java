package io.lynse.http.limit;

import io.lynse.http.codec.PlainTextRejection;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.Trait;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.wire.GrpcWeb;

import jakarta.servlet.Filter;
import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletException;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.time.Duration;
import java.util.function.LongConsumer;
import java.util.function.Supplier;

/**
 * Enforces the size limit of JSON and binary bodies (413). A body with a Content-Length is checked
 * before it is read. Compressed bodies are decompressed, and limits and budgets then apply to the
 * decompressed bytes.
 *
 * <p>The filter also gives every request a {@link RequestMemory} for its body and response, within
 * the node's budgets (429).
 */
public final class BodyFilter implements Filter {

    private static final String MEMORY = RequestMemory.class.getName();

    /** A body up to this size arrives at once and needs no deadline. */
    private static final int SMALL_BODY_BYTES = 64 * 1024;

    private static final String DECOMPRESSED_NOTE =
            " (The limit applies to the decompressed body.)";

    private final long jsonMax;
    private final long binaryMax;
    private final Duration readTimeout;
    private final Supplier<RequestMemory> memoryFactory;

    /**
     * Creates the filter.
     *
     * @param readTimeout how long a large body may take to arrive
     * @param memoryFactory creates the memory for each request
     */
    public BodyFilter(
            long jsonMax,
            long binaryMax,
            Duration readTimeout,
            Supplier<RequestMemory> memoryFactory) {
        this.jsonMax = jsonMax;
        this.binaryMax = binaryMax;
        this.readTimeout = readTimeout;
        this.memoryFactory = memoryFactory;
    }

    /** Returns the request's memory. It is freed after the response unless it is retained. */
    public static RequestMemory memory(ServletRequest request) {
        if (request.getAttribute(MEMORY) instanceof RequestMemory memory) return memory;
        throw new IllegalStateException("the request did not pass the body filter");
    }

    @Override
    public void doFilter(ServletRequest request, ServletResponse response, FilterChain chain)
            throws IOException, ServletException {
        var http = (HttpServletRequest) request;
        // Calls between nodes are limited as on the gRPC port: per message, and in total by the
        // receiving service.
        if (http.getServletPath().equals(GrpcWeb.PATH)) {
            chain.doFilter(request, response);
            return;
        }
        var httpResponse = (HttpServletResponse) response;
        ContentCoding coding;
        try {
            coding = DecompressedRequest.codingOf(http);
        } catch (HttpRejection unsupported) {
            httpResponse.setHeader("Accept-Encoding", ContentCoding.NAMES);
            HttpErrors.write(http, httpResponse, unsupported);
            return;
        }
        long length = http.getContentLengthLong();
        boolean small =
                length >= 0
                        ? length <= SMALL_BODY_BYTES && length <= jsonMax && length <= binaryMax
                        : !mayHaveBodyWithoutLength(http);
        try (RequestMemory memory = memoryFactory.get()) {
            request.setAttribute(MEMORY, memory);
            if (small && coding == null) {
                chain.doFilter(request, response);
            } else {
                filterBounded(http, httpResponse, coding, chain);
            }
        }
    }

    private static boolean mayHaveBodyWithoutLength(HttpServletRequest request) {
        return request.getHeader("transfer-encoding") != null
                || "HTTP/2.0".equals(request.getProtocol());
    }

    private void filterBounded(
            HttpServletRequest request,
            HttpServletResponse response,
            @Nullable ContentCoding coding,
            FilterChain chain)
            throws IOException, ServletException {
        if (RouteMatch.of(request).has(Trait.STREAMED_BODY)) {
            if (coding != null) {
                String reason = "Content-Encoding: this route accepts no compressed body";
                HttpErrors.write(
                        request, response, new HttpRejection(415, ErrorCodes.UNSUPPORTED, reason));
            } else {
                chain.doFilter(request, response);
            }
            return;
        }
        boolean binary = RouteMatch.of(request).has(Trait.BINARY_BODY);
        long bytesMax = binary ? binaryMax : jsonMax;
        if (request.getContentLengthLong() > bytesMax) {
            HttpErrors.write(
                    request, response, tooLarge(binary, request.getContentLengthLong(), ""));
            return;
        }
        Deadline deadline = Deadline.after(readTimeout);
        var received =
                BodyBounds.wrap(request, bytesMax, deadline, bytes -> tooLarge(binary, bytes, ""));
        if (coding == null) {
            chain.doFilter(received, response);
            return;
        }
        LongConsumer sizeCheck =
                bytes -> {
                    if (bytes > bytesMax) throw tooLarge(binary, bytes, DECOMPRESSED_NOTE);
                };
        // The compressed stream stays bounded too, because endless input can decompress to
        // nothing.
        try (var decompressed =
                new DecompressedRequest(received, coding, sizeCheck, memory(request))) {
            chain.doFilter(
                    BodyBounds.wrap(
                            decompressed,
                            bytesMax,
                            deadline,
                            bytes -> tooLarge(binary, bytes, DECOMPRESSED_NOTE)),
                    response);
        }
    }

    private RuntimeException tooLarge(boolean binary, long bytes, String note) {
        return new PlainTextRejection(
                413,
                (binary
                                ? "payload reached size limit"
                                : "JSON payload ("
                                        + bytes
                                        + " bytes) is larger than allowed (limit: "
                                        + jsonMax
                                        + " bytes).")
                        + note);
    }
}
