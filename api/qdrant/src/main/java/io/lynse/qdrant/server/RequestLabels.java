package io.lynse.qdrant.server;

import io.lynse.http.error.HttpErrors;
import io.lynse.http.grpc.GrpcResponses;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.service.RequestStatistics.Series;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.atomic.AtomicBoolean;

/**
 * The labels under which the statistics count a request. A request without a route has none.
 *
 * @param method the HTTP method, or null for gRPC
 * @param collection the collection or alias that the request names
 */
record RequestLabels(@Nullable String method, String endpoint, @Nullable String collection) {
    private static final String ATTRIBUTE = RequestLabels.class.getName();
    private static final String FOUND_ATTRIBUTE = ATTRIBUTE + ".found";
    private static final int NAME_CHARS_MAX = 512;

    static @Nullable RequestLabels of(ServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof RequestLabels labels ? labels : null;
    }

    void attachTo(ServletRequest request) {
        request.setAttribute(ATTRIBUTE, this);
    }

    /** Lets {@link #series} see whether the request's call has found its collection. */
    static void observe(Call call, ServletRequest request) {
        request.setAttribute(FOUND_ATTRIBUTE, call.foundCollection());
    }

    /**
     * A name gets no series of its own if it is too long or outside the key's scope, or if the
     * request failed before it found the collection.
     */
    Series series(HttpServletRequest request, HttpServletResponse response) {
        int httpStatus = HttpErrors.status(request, response);
        int status = method == null ? GrpcResponses.statusCode(response) : httpStatus;
        boolean found =
                request.getAttribute(FOUND_ATTRIBUTE) instanceof AtomicBoolean flag && flag.get();
        boolean named =
                collection != null
                        && collection.length() <= NAME_CHARS_MAX
                        && httpStatus != 403
                        && (found || httpStatus < 400);
        return new Series(method, endpoint, status, named ? collection : null);
    }
}
