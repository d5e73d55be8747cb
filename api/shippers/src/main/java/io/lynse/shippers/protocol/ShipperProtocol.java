package io.lynse.shippers.protocol;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.ErrorFormat;
import io.lynse.http.routetable.PathGroup;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.jspecify.annotations.Nullable;
import org.springframework.web.HttpRequestHandler;

import java.io.IOException;
import java.util.List;

/** The routes and the error format of one shipper protocol. */
public interface ShipperProtocol extends ErrorFormat {

    /** Returns the routes in the order in which they are tried. */
    List<ShipperRoute> routes();

    default List<PathGroup> groups() {
        return List.of();
    }

    /**
     * Returns the handler of a request, or null if the protocol has no such route.
     *
     * @param path the decoded and normalized path
     */
    default @Nullable HttpRequestHandler route(String method, String path) {
        return ShipperRoute.find(routes(), method, path);
    }

    /** Sets the headers that every response has, including errors. */
    default void setHeaders(HttpServletResponse response) {}

    static boolean hasType(HttpServletRequest request, String type) {
        String given = request.getContentType();
        return given != null && given.regionMatches(true, 0, type, 0, type.length());
    }

    static void sendJson(HttpServletResponse response, int status, JsonOut body)
            throws IOException {
        response.setStatus(status);
        response.setContentType("application/json");
        body.finish(response);
    }

    /** Returns a handler that always sends the same JSON. */
    static HttpRequestHandler constant(int status, String json) {
        return (_, response) -> sendJson(response, status, new JsonOut(json.length()).raw(json));
    }
}
