package io.lynse.qdrant.server;

import com.google.protobuf.Message;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RouteMatch;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.Trait;
import io.lynse.qdrant.api.Operation;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.rest.RestEndpoint;
import io.lynse.qdrant.rest.RestExchange;
import io.lynse.qdrant.rest.RestPaths;
import io.lynse.qdrant.rest.RestRoute;
import io.lynse.qdrant.rest.RestRoutes;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.springframework.util.function.SingletonSupplier;
import org.springframework.web.util.UriUtils;

import java.io.IOException;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** Serves Qdrant's REST API. */
final class RestPort extends QdrantPort {
    private record Routing(List<RestEndpoint> endpoints, RouteTable table, RestPaths paths) {}

    private final Supplier<Dispatcher> dispatcher;
    private final Supplier<List<RestEndpoint.Source>> sources;
    private final List<String> origins;
    private final SingletonSupplier<Routing> routing = SingletonSupplier.of(this::collect);

    RestPort(
            Supplier<Dispatcher> dispatcher,
            Supplier<List<RestEndpoint.Source>> sources,
            List<String> origins) {
        this.dispatcher = dispatcher;
        this.sources = sources;
        this.origins = origins;
    }

    @Override
    public RouteTable table() {
        return routing.obtain().table();
    }

    @Override
    public String routePath(String requestPath) {
        return routing.obtain().paths().normalize(requestPath);
    }

    @Override
    public List<String> additionalOrigins() {
        return origins;
    }

    @Override
    void serve(HttpServletRequest request, HttpServletResponse response) throws IOException {
        long start = System.nanoTime();
        String method = request.getMethod();
        // The filters have checked the caller's role for exactly this path.
        String path = RouteMatch.of(request).path();
        // The table has verified that overlapping routes require the same access.
        for (RestEndpoint endpoint : routing.obtain().endpoints()) {
            Route route = endpoint.route();
            if (!route.accepts(method) || !route.path().matches(path)) continue;
            Map<String, String> variables = variables(route.path(), path);
            new RequestLabels(method, route.path().text(), variables.get("collection_name"))
                    .attachTo(request);
            endpoint.handler()
                    .handle(
                            new RestExchange(
                                    request,
                                    response,
                                    variables,
                                    dispatcher.get().defaultCall(request),
                                    start));
            return;
        }
        throw QdrantErrors.notFound("no such route: " + method + " " + path);
    }

    private Routing collect() {
        var all = new ArrayList<RestEndpoint>();
        for (RestRoute route : RestRoutes.all()) all.add(endpoint(route));
        for (RestEndpoint.Source source : sources.get()) {
            for (RestEndpoint endpoint : source.endpoints()) all.add(whileServing(endpoint));
        }
        for (String probe : List.of("healthz", "livez")) {
            all.add(
                    new RestEndpoint(
                            Dispatcher.probe("GET", "/" + probe),
                            exchange ->
                                    HttpErrors.text(
                                            exchange.response(), 200, "healthz check passed")));
        }
        all.add(new RestEndpoint(Dispatcher.probe("GET", "/readyz"), this::ready));
        List<Route> routes = all.stream().map(RestEndpoint::route).toList();
        return new Routing(
                List.copyOf(all),
                tableOf(routes),
                new RestPaths(routes.stream().map(route -> route.path().text()).toList()));
    }

    private RestEndpoint whileServing(RestEndpoint endpoint) {
        return new RestEndpoint(
                endpoint.route(),
                exchange -> {
                    dispatcher.get().requireServing();
                    endpoint.handler().handle(exchange);
                });
    }

    private void ready(RestExchange exchange) throws IOException {
        if (dispatcher.get().isReady()) {
            HttpErrors.text(exchange.response(), 200, "all shards are ready");
        } else {
            HttpErrors.text(exchange.response(), 503, "some shards are not ready");
        }
    }

    private RestEndpoint endpoint(RestRoute rest) {
        String name = rest.operation();
        Operation operation = name == null ? null : dispatcher.get().api().operation(name);
        if (operation == null) {
            String feature = name == null ? rest.refusedFeature() : name;
            return RestEndpoint.of(
                    rest.method(),
                    rest.path(),
                    Access.ANY,
                    _ -> {
                        throw QdrantErrors.unsupported(feature);
                    },
                    Trait.SCOPED);
        }
        return new RestEndpoint(
                Dispatcher.route(rest.method(), rest.path(), operation),
                exchange -> call(rest, operation, exchange));
    }

    private void call(RestRoute rest, Operation operation, RestExchange exchange)
            throws IOException {
        HttpServletRequest in = exchange.request();
        HttpServletResponse out = exchange.response();
        Dispatcher calls = dispatcher.get();
        try {
            rest.rejectUnreadParts(in.getQueryString(), in.getInputStream());
            Message request =
                    rest.decode(
                            exchange.variables(),
                            exchange.parameters()::textOrNull,
                            in.getInputStream(),
                            in.getContentLengthLong(),
                            exchange.call().memory());
            Message response =
                    calls.execute(operation, request, exchange.call().deadline(), in, out);
            JsonOut json = exchange.openJson();
            rest.encode(request, response, exchange.elapsedSeconds(), json);
            json.finish(out);
        } finally {
            calls.record(operation, exchange.startNanos());
        }
    }

    private static Map<String, String> variables(RoutePath declared, String path) {
        if (!(declared instanceof RoutePath.Template template)) return Map.of();
        var values = new HashMap<String, String>();
        String[] given = path.substring(1).split("/", -1);
        for (int i = 0; i < given.length; i++) {
            String segment = template.segments().get(i);
            if (segment.startsWith("{")) {
                String name = segment.substring(1, segment.length() - 1);
                values.put(name, decode(name, given[i]));
            }
        }
        return values;
    }

    /** Tomcat validates the percent-encoding only up to a semicolon. */
    private static String decode(String variable, String segment) {
        if (segment.indexOf('%') < 0) return segment;
        try {
            String bytes = UriUtils.decode(segment, StandardCharsets.ISO_8859_1);
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(StandardCharsets.ISO_8859_1.encode(bytes))
                    .toString();
        } catch (IllegalArgumentException | CharacterCodingException malformed) {
            throw QdrantErrors.badRequest(variable + ": the percent-encoding is not valid UTF-8");
        }
    }
}
