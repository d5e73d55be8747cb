package io.lynse.http.logs;

import io.lynse.backend.LogBackend;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.http.auth.Caller;
import io.lynse.http.auth.KeyScope;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.ServletRoutes;
import io.lynse.http.routetable.Trait;
import io.lynse.http.running.RunningQuery;
import io.lynse.http.scope.CallerLookupTables;
import io.lynse.http.scope.ScopedLookupTables;
import io.lynse.maintenance.retention.ActiveLogSettings;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryUse;
import io.lynse.model.text.Embedder;
import io.lynse.model.version.FormatLevel;
import io.lynse.query.api.LogQueries;
import io.lynse.query.execution.DistributedQueries;
import io.lynse.query.lookup.LookupTables;
import io.micrometer.core.instrument.MeterRegistry;

import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.annotation.Qualifier;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Primary;
import org.springframework.util.function.SingletonSupplier;

import java.util.List;

/**
 * Registers the routes that read log streams. In a service without a {@link LogBackend}, they are
 * unknown routes.
 */
@Configuration(proxyBeanMethods = false)
public class LogRoutes {

    @Bean
    DistributedQueries unscopedLogQueries(
            ObjectProvider<LogBackend> backends,
            ObjectProvider<LookupTables> lookups,
            ObjectProvider<Embedder> embedder) {
        SingletonSupplier<LogBackend> backend = SingletonSupplier.of(backends::getObject);
        return new DistributedQueries(
                        () -> backend.obtain().shards(),
                        MemoryPlan.ofThisProcess().bytesMax(MemoryUse.COORDINATOR_QUERIES),
                        lookups.getIfAvailable(),
                        embedder.getIfAvailable(() -> Embedder.OFF))
                // READ_LEASES is the first format level that release 0.7.0 lacks.
                .derivingLevelIf(() -> backend.obtain().isFinalized(FormatLevel.READ_LEASES));
    }

    /** Reads only the current caller's data. Background work asks for the unscoped bean by name. */
    @Bean
    @Primary
    LogQueries logQueries(
            @Qualifier("unscopedLogQueries") DistributedQueries all, RouteContext context) {
        return all.readingFrom(RunningQuery::currentReadFrom)
                .reportingStreamsTo(Caller::streamRecorder)
                .scoped(
                        () -> Caller.scope().names(KeyScope.Kind.STREAM),
                        tables ->
                                new CallerLookupTables(
                                        new ScopedLookupTables(tables, context.auditing()),
                                        Caller.binding()));
    }

    @Bean
    LabelSetSupport labelSetSupport(ObjectProvider<LogBackend> backends) {
        SingletonSupplier<LogBackend> backend = SingletonSupplier.of(backends::getObject);
        return () -> backend.obtain().allowsLabelSets();
    }

    @Bean
    QueryGate queryGate(LogApiSettings settings, RouteContext context, MeterRegistry registry) {
        return new QueryGate(settings.maxConcurrentQueries(), context.requestTimeout(), registry);
    }

    @Bean
    TailRoute tailRoute(LogQueries queries, QueryGate gate, MeterRegistry registry) {
        return new TailRoute(queries, gate, registry);
    }

    @Bean
    ServletRoutes logReadServlets(
            ObjectProvider<LogBackend> backends,
            LogQueries queries,
            QueryGate gate,
            TailRoute tail,
            LogApiSettings settings,
            ObjectProvider<ActiveLogSettings> active,
            ServiceHealth health) {
        var routes = new ServletRoutes();
        LogBackend backend = backends.getIfAvailable();
        if (backend == null) return routes;
        var query =
                new QueryRoutes(
                        queries, gate, new DeleteRoute(queries, gate, backend::deletionTarget));
        var status =
                new StatusRoutes(
                        queries,
                        gate,
                        active.getIfAvailable(() -> ActiveLogSettings.of(settings)),
                        backend::replicationFactor,
                        health::isDegraded);
        add(
                routes,
                Route.of(
                        List.of("GET", "POST"),
                        "/api/v1/query",
                        Access.READ,
                        Trait.SCOPED,
                        Trait.COUNTS_AS_LOG_QUERY),
                query::query);
        add(
                routes,
                Route.post(
                        "/api/v1/query/stream",
                        Access.READ,
                        Trait.SCOPED,
                        Trait.COUNTS_AS_LOG_QUERY),
                query::stream);
        add(
                routes,
                Route.of(
                        List.of("GET", "POST"), "/api/v1/query/explain", Access.READ, Trait.SCOPED),
                query::explain);
        add(
                routes,
                Route.get("/api/v1/query/language", Access.READ, Trait.SCOPED),
                (_, response) -> LanguageRoute.send(response));
        add(
                routes,
                Route.get("/api/v1/tail", Access.READ, Trait.SCOPED, Trait.ENDLESS),
                tail::tail);
        add(
                routes,
                Route.get(
                        "/api/v1/histogram", Access.READ, Trait.SCOPED, Trait.COUNTS_AS_LOG_QUERY),
                new HistogramRoute(queries, gate)::histogram);
        add(routes, Route.get("/api/v1/sources", Access.READ, Trait.SCOPED), status::sources);
        add(
                routes,
                Route.get("/api/v1/indexes", Access.READ, Trait.SCOPED),
                (_, response) -> status.indexes(response));
        add(routes, Route.get("/api/v1/stats", Access.READ, Trait.SCOPED), status::stats);
        add(routes, Route.get("/api/v1/status", Access.READ, Trait.SCOPED), status::status);
        Route fields = Route.get("/api/v1/fields", Access.READ, Trait.SCOPED);
        RoutePath values = RoutePath.regex("/api/v1/fields/([^/]+/values)?");
        routes.add(
                "/api/v1/fields/*",
                List.of(fields, new Route(fields.methods(), values, Access.READ, fields.traits())),
                new LogServlet(new FieldRoutes(queries, gate)::serve, fields.methods()));
        return routes;
    }

    private static void add(ServletRoutes routes, Route route, LogServlet.RouteAction action) {
        routes.add(route, new LogServlet(action, route.methods()));
    }
}
