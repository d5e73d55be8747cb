package io.lynse.http.route;

import io.lynse.http.codec.BinaryOut;
import io.lynse.http.codec.BinaryRequest;
import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.JsonReader;
import io.lynse.http.codec.PlainTextRejection;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.model.request.Deadline;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * A servlet for one exact path that bypasses Spring's dispatcher. This saves about 30 us of CPU per
 * request compared to a controller.
 */
abstract class FastPathServlet extends HttpServlet {

    private final transient RouteContext routeContext;

    FastPathServlet(RouteContext routeContext) {
        this.routeContext = routeContext;
    }

    final RouteContext routeContext() {
        return routeContext;
    }

    /**
     * Handles the request and sends the response. An exception is converted to an error response.
     */
    abstract void handle(
            HttpServletRequest request, HttpServletResponse response, Deadline deadline)
            throws IOException;

    @Override
    protected final void service(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        if (!request.getMethod().equals("POST")) {
            HttpErrors.notFound(response);
            return;
        }
        try {
            handle(request, response, routeContext.deadline());
        } catch (IOException | RuntimeException failure) {
            HttpErrors.write(request, response, failure);
        }
    }

    static JsonReader json(HttpServletRequest request) throws IOException {
        requireJson(request.getContentType());
        return new JsonReader(
                request.getInputStream(),
                request.getContentLengthLong(),
                BodyFilter.memory(request));
    }

    static void requireJson(@org.jspecify.annotations.Nullable String contentType) {
        if (contentType == null || !contentType.regionMatches(true, 0, JSON, 0, JSON.length())) {
            throw PlainTextRejection.contentType(contentType);
        }
    }

    static final String JSON = "application/json";

    static ByteBuffer binary(HttpServletRequest request) throws IOException {
        return BinaryRequest.readAll(
                request.getInputStream(),
                request.getContentLengthLong(),
                BodyFilter.memory(request));
    }

    static QueryParameters query(HttpServletRequest request) {
        return new QueryParameters(request.getQueryString());
    }

    /**
     * Starts a JSON response.
     *
     * @param expected the estimated size in bytes
     */
    static JsonOut jsonOut(HttpServletResponse response, int expected) throws IOException {
        response.setContentType(JSON);
        return new JsonOut(expected, response.getOutputStream());
    }

    /**
     * Starts a binary response.
     *
     * @param expected the estimated size in bytes
     */
    static BinaryOut binaryOut(HttpServletResponse response, int expected) throws IOException {
        response.setContentType("application/octet-stream");
        return new BinaryOut(expected, response.getOutputStream());
    }
}
