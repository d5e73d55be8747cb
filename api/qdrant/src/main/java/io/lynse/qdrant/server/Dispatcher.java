package io.lynse.qdrant.server;

import com.google.protobuf.Message;

import io.lynse.compute.ComputePool;
import io.lynse.http.app.HealthChecks;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.meter.RequestActivity;
import io.lynse.http.route.ReadOptions;
import io.lynse.http.route.ResponseLimit;
import io.lynse.http.route.RouteContext;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.RoutePath;
import io.lynse.http.routetable.SeparatePort;
import io.lynse.http.routetable.Trait;
import io.lynse.http.running.RunningQuery;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.text.Embedder.Purpose;
import io.lynse.qdrant.api.Operation;
import io.lynse.qdrant.api.QdrantApi;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Computations;
import io.lynse.qdrant.model.DocumentFound;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.qdrant.client.grpc.Points.UpdateBatchPoints;
import io.qdrant.client.grpc.Points.UpsertPoints;

import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** Executes the operations of both ports, locally or on the leader. Thread-safe. */
final class Dispatcher implements AutoCloseable {
    private final QdrantApi api;
    private final Documents documents;
    private final String database;
    private final RouteContext context;
    private final Deployment deployment;
    private final HealthChecks health;
    private final RequestActivity activity;
    private final MeterRegistry registry;
    private final Map<String, Timer> timers = new ConcurrentHashMap<>();
    private final ComputePool pool = Computations.newPool();

    Dispatcher(
            QdrantApi api,
            Documents documents,
            String database,
            RouteContext context,
            Deployment deployment,
            HealthChecks health,
            RequestActivity activity,
            MeterRegistry registry) {
        this.api = api;
        this.documents = documents;
        this.database = database;
        this.context = context;
        this.deployment = deployment;
        this.health = health;
        this.activity = activity;
        this.registry = registry;
    }

    QdrantApi api() {
        return api;
    }

    Deadline deadline() {
        return context.deadline();
    }

    /** Returns the context of a request that has no options. */
    Call defaultCall(HttpServletRequest request) {
        return new Call(
                database, BodyFilter.memory(request), ReadContext.defaults(), deadline(), pool);
    }

    /** Throws if this process must not serve collections. */
    void requireServing() {
        deployment.requireServing();
    }

    boolean isReady() {
        return health.isReady();
    }

    /** Declares the route of an operation. This class forwards it, so the filters must not. */
    static Route route(String method, String path, Operation operation, Trait... protocolTraits) {
        if (operation.access() == Access.PUBLIC) return probe(method, path);
        Set<Trait> traits = new HashSet<>(operation.traits());
        traits.remove(Trait.LEADER_ONLY);
        traits.add(Trait.SCOPED);
        traits.addAll(List.of(protocolTraits));
        return new Route(List.of(method), RoutePath.of(path), operation.access(), traits);
    }

    /** Declares a route that needs no key, and that a process serves in every state. */
    static Route probe(String method, String path) {
        return Route.of(
                List.of(method), path, Access.PUBLIC, Trait.EVERY_NODE, Trait.DURING_RESTORE);
    }

    /** Returns the response, and sets the headers that mark an unconfirmed read. */
    Message execute(
            Operation operation,
            Message request,
            Deadline limit,
            HttpServletRequest in,
            HttpServletResponse out) {
        if (operation.access() != Access.PUBLIC) deployment.requireServing();
        RunningQuery.describe(CallOptions.details(request));
        var call =
                new Call(
                        database,
                        BodyFilter.memory(in),
                        // The reads of a write decide what it changes, so they go to the primary.
                        operation.access() == Access.READ
                                ? CallOptions.reading(request, ReadOptions.from(in, null))
                                : ReadContext.defaults(),
                        CallOptions.deadline(request, limit),
                        pool,
                        SeparatePort.of(in) instanceof GrpcPort,
                        new AtomicBoolean());
        RequestLabels.observe(call, in);
        Message response;
        try {
            response = run(operation, request, call);
        } catch (DocumentFound found) {
            Purpose purpose = operation.access() == Access.READ ? Purpose.QUERY : Purpose.DOCUMENT;
            Message embedded =
                    documents.embed(
                            request, purpose, call, model -> run(api.recordModel(), model, call));
            response = run(operation, embedded, call);
        } finally {
            ReadOptions.markIfUnconfirmed(call.reading(), out);
        }
        activity.recordRows(upsertedRows(request));
        ReadOptions.setHeaders(call.reading(), out);
        return response;
    }

    private Message run(Operation operation, Message request, Call call) {
        if (operation.traits().contains(Trait.LEADER_ONLY)) {
            Optional<Message> forwarded = ForwardedCalls.send(deployment, operation, request, call);
            if (forwarded.isPresent()) return forwarded.get();
        }
        return operation.access() == Access.READ
                ? ResponseLimit.check(() -> operation.handler().apply(request, call))
                : operation.handler().apply(request, call);
    }

    /** Times a request under the name of its operation, which is the same for both protocols. */
    void record(Operation operation, long startNanos) {
        timers.computeIfAbsent(
                        operation.name(),
                        name ->
                                Timer.builder("lynse.http.route")
                                        .tag("route", name)
                                        .register(registry))
                .record(System.nanoTime() - startNanos, TimeUnit.NANOSECONDS);
    }

    static double secondsSince(long startNanos) {
        return (System.nanoTime() - startNanos) / 1e9;
    }

    private static int upsertedRows(Message request) {
        return switch (request) {
            case UpsertPoints upsert -> upsert.getPointsCount();
            case UpdateBatchPoints batch ->
                    batch.getOperationsList().stream()
                            .mapToInt(step -> step.getUpsert().getPointsCount())
                            .sum();
            default -> 0;
        };
    }

    @Override
    public void close() {
        pool.close();
    }
}
