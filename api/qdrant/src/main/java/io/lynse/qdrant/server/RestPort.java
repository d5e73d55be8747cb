package io.lynse.qdrant.server;

import com.google.protobuf.Message;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.Trait;
import io.lynse.model.Deadline;
import io.lynse.qdrant.api.Operation;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.rest.RestRoute;
import io.lynse.qdrant.rest.RestRoutes;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.util.UriUtils;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Serves Qdrant's REST API. */
final class RestPort extends QdrantPort {
    private static final int RESPONSE_BYTES_EXPECTED = 1024;

    private interface Handler {
        void handle(HttpServletRequest request, HttpServletResponse response) throws IOException;
    }

    private record Endpoint(Route route, Handler handler) {}

    private final Supplier<Dispatcher> dispatcher;
    private final SingletonSupplier<List<Endpoint>> endpoints = SingletonSupplier.of(this::collect);
    private final SingletonSupplier<RouteTable> table =
            SingletonSupplier.of(
                    () -> tableOf(endpoints.obtain().stream().map(Endpoint::route).toList()));

    RestPort(Supplier<Dispatcher> dispatcher) {
        this.dispatcher = dispatcher;
    }

    @Override
    public RouteTable table() {
        return table.obtain();
    }

    @Override
    void serve(HttpServletRequest request, HttpServletResponse response) throws IOException {
        String method = request.getMethod();
        String path = request.getRequestURI();
        // The table has verified that overlapping routes require the same access.
        for (Endpoint endpoint : endpoints.obtain()) {
            if (endpoint.route().accepts(method) && endpoint.route().path().matches(path)) {
                endpoint.handler().handle(request, response);
                return;
            }
        }
        throw QdrantErrors.notFound("no such route: " + method + " " + path);
    }

    private List<Endpoint> collect() {
        var all = new ArrayList<Endpoint>();
        for (RestRoute route : RestRoutes.all()) all.add(endpoint(route));
        for (String probe : List.of("healthz", "livez")) {
            all.add(
                    new Endpoint(
                            Dispatcher.probe("GET", "/" + probe),
                            (_, response) ->
                                    HttpErrors.text(response, 200, "healthz check passed")));
        }
        all.add(new Endpoint(Dispatcher.probe("GET", "/readyz"), (_, response) -> ready(response)));
        return List.copyOf(all);
    }

    private void ready(HttpServletResponse response) throws IOException {
        if (dispatcher.get().isReady()) {
            HttpErrors.text(response, 200, "all shards are ready");
        } else {
            HttpErrors.text(response, 503, "some shards are not ready");
        }
    }

    private Endpoint endpoint(RestRoute rest) {
        String name = rest.operation();
        Operation operation = name == null ? null : dispatcher.get().api().operation(name);
        if (operation == null) {
            String feature = name == null ? rest.refusedFeature() : name;
            return new Endpoint(
                    Route.of(List.of(rest.method()), rest.path(), Access.ANY, Trait.SCOPED),
                    (_, _) -> {
                        throw QdrantErrors.unsupported(feature);
                    });
        }
        Route route = Dispatcher.route(rest.method(), rest.path(), operation);
        return new Endpoint(route, (in, out) -> call(rest, route.path(), operation, in, out));
    }

    private void call(
            RestRoute rest,
            RoutePath path,
            Operation operation,
            HttpServletRequest in,
            HttpServletResponse out)
            throws IOException {
        long start = System.nanoTime();
        Dispatcher calls = dispatcher.get();
        Deadline deadline = calls.deadline();
        try {
            rest.rejectUnreadParts(in.getQueryString(), in.getInputStream());
            Message request =
                    rest.decode(
                            variables(path, in.getRequestURI()),
                            new QueryParameters(in.getQueryString())::textOrNull,
                            in.getInputStream(),
                            in.getContentLengthLong(),
                            BodyFilter.memory(in));
            Message response = calls.execute(operation, request, deadline, in, out);
            out.setContentType("application/json");
            var json = new JsonOut(RESPONSE_BYTES_EXPECTED, out.getOutputStream());
            rest.encode(request, response, Dispatcher.secondsSince(start), json);
            json.finish(out);
        } finally {
            calls.record(operation, start);
        }
    }

    /** Tomcat has already rejected a path with invalid percent-encoding. */
    private static Map<String, String> variables(RoutePath declared, String path) {
        if (!(declared instanceof RoutePath.Template template)) return Map.of();
        var values = new HashMap<String, String>();
        String[] given = path.substring(1).split("/", -1);
        for (int i = 0; i < given.length; i++) {
            String segment = template.segments().get(i);
            if (segment.startsWith("{")) {
                values.put(
                        segment.substring(1, segment.length() - 1),
                        UriUtils.decode(given[i], StandardCharsets.UTF_8));
            }
        }
        return values;
    }
}
