package io.lynse.qdrant.rest;

import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.Trait;

import java.io.IOException;
import java.util.List;

/**
 * A route of the REST port with a handler that reads the request and writes the response itself.
 * Use a {@link RestRoute} instead if both are the messages of a gRPC method.
 */
public record RestEndpoint(Route route, Handler handler) {
    /** Responds to a request that has passed all filters, or throws its error. */
    public interface Handler {
        void handle(RestExchange exchange) throws IOException;
    }

    /** A bean that adds endpoints to the REST port. */
    public interface Source {
        List<RestEndpoint> endpoints();
    }

    /**
     * Declares an endpoint.
     *
     * @param path a template such as {@code /collections/{collection_name}/snapshots}
     * @param traits without {@link Trait#SCOPED}, a key that is limited to some data is refused
     */
    public static RestEndpoint of(
            String method, String path, Access access, Handler handler, Trait... traits) {
        return new RestEndpoint(Route.of(List.of(method), path, access, traits), handler);
    }
}
