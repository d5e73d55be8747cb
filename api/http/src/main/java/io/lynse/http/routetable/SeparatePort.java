package io.lynse.http.routetable;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;

/**
 * A port with its own routes and its own error format. Its paths may equal those of the HTTP port.
 * Its requests pass the same filters.
 */
public interface SeparatePort {
    String ATTRIBUTE = SeparatePort.class.getName();

    /** Returns the port on which a request arrived, or null if it is not a separate port. */
    static @Nullable SeparatePort of(ServletRequest request) {
        return request.getAttribute(ATTRIBUTE) instanceof SeparatePort port ? port : null;
    }

    /** A bean that assigns some paths of the HTTP port to a separate port. */
    interface Mount {
        /** Returns the port that serves a path, or null. The path is not decoded. */
        @Nullable SeparatePort portOf(String requestPath);
    }

    /** Returns the table that the filters use for this port's requests. Must be cheap. */
    RouteTable table();

    /**
     * Returns the path by which the table selects the route of a request. The port must serve the
     * request by the same path.
     *
     * @param requestPath the path before decoding, without the query
     */
    default String routePath(String requestPath) {
        return requestPath;
    }

    /** Returns the foreign origins that may call this port, besides those of all ports. */
    default List<String> additionalOrigins() {
        return List.of();
    }

    /** Returns a header that can carry the API key, in addition to {@code Authorization}. */
    default @Nullable String keyHeader() {
        return null;
    }

    /**
     * Writes the response to a failed request, including failures in filters and in Tomcat.
     *
     * @param status the status that the error has on the HTTP port
     * @param code the code that the error has on the HTTP port, such as {@code not_found}
     */
    void sendError(
            HttpServletRequest request,
            HttpServletResponse response,
            int status,
            String code,
            String message)
            throws IOException;
}
