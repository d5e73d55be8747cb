package io.lynse.shippers.protocol;

import io.lynse.http.routetable.Route;

import org.jspecify.annotations.Nullable;
import org.springframework.web.HttpRequestHandler;

import java.util.List;
import java.util.function.Function;

/**
 * A route of a shipper protocol, with its handler.
 *
 * @param handler returns the handler for a decoded path, or null if the route does not serve it
 */
public record ShipperRoute(
        Route declaration, Function<String, @Nullable HttpRequestHandler> handler) {

    public static ShipperRoute of(Route declaration, HttpRequestHandler handler) {
        return new ShipperRoute(
                declaration, path -> declaration.path().matches(path) ? handler : null);
    }

    /** Returns the handler of the first route that serves the request, or null. */
    public static @Nullable HttpRequestHandler find(
            List<ShipperRoute> routes, String method, String path) {
        for (ShipperRoute route : routes) {
            if (!route.declaration().accepts(method)) continue;
            HttpRequestHandler handler = route.handler().apply(path);
            if (handler != null) return handler;
        }
        return null;
    }
}
