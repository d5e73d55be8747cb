package io.lynse.http.snapshot;

import io.lynse.http.auth.Caller;
import io.lynse.http.codec.QueryParameters;
import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.error.HttpRejection;
import io.lynse.http.limit.BodyFilter;
import io.lynse.http.routetable.Access;
import io.lynse.http.routetable.Route;
import io.lynse.http.routetable.ServletRoutes;
import io.lynse.http.routetable.Trait;
import io.lynse.model.collection.CollectionName;
import io.lynse.snapshots.LocalSnapshotFiles;
import io.lynse.snapshots.SnapshotFileName;
import io.lynse.snapshots.SnapshotFileStore;
import io.lynse.snapshots.SnapshotSizes;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.time.Instant;
import java.util.List;

/** Receives the {@link SnapshotCalls} of other coordinators. */
public final class SnapshotFileServlet extends HttpServlet {
    private interface Handler {
        byte[] handle(QueryParameters parameters, HttpServletRequest request);
    }

    private final transient Handler handler;

    private SnapshotFileServlet(Handler handler) {
        this.handler = handler;
    }

    /** Returns the routes that every coordinator must have, because any of them can lead. */
    public static ServletRoutes routes(SnapshotFiles files, SnapshotSizes sizes) {
        var routes = new ServletRoutes();
        routes.add(
                Route.post(SnapshotCalls.FILES, Access.NODE, Trait.EVERY_NODE, Trait.UNAUDITED),
                new SnapshotFileServlet((query, in) -> access(files.local(), sizes, query, in)));
        routes.add(
                Route.post(SnapshotCalls.JOBS, Access.NODE, Trait.LEADER_ONLY, Trait.LONG_RUNNING),
                new SnapshotFileServlet((query, _) -> run(files, query)));
        return routes;
    }

    private static byte[] access(
            LocalSnapshotFiles local,
            SnapshotSizes sizes,
            QueryParameters query,
            HttpServletRequest request) {
        if (query.text("operation").equals("sizes"))
            return JsonMapper.shared().writeValueAsBytes(ClusterSnapshotMeter.measureLocal(sizes));
        CollectionName collection = collection(query, "collection_name");
        return switch (query.text("operation")) {
            case "list" -> SnapshotCalls.encode(local.list(collection));
            case "older" ->
                    JsonMapper.shared()
                            .writeValueAsBytes(
                                    local.findOlder(
                                            collection,
                                            Instant.ofEpochMilli(
                                                    query.nonNegativeLong("before", 0))));
            case "read" -> {
                BodyFilter.memory(request).countHeap(SnapshotFileStore.CHUNK_BYTES);
                yield local.read(collection, name(query), query.nonNegativeLong("offset", 0));
            }
            case "delete" -> new byte[local.delete(collection, name(query)) ? 1 : 0];
            default -> throw unknownOperation();
        };
    }

    private static byte[] run(SnapshotFiles files, QueryParameters query) {
        Caller.actFor(query.text("caller"));
        Caller.require(Access.ADMIN, "Creating or restoring a snapshot");
        CollectionName collection = collection(query, "collection_name");
        return switch (query.text("operation")) {
            case "create" -> SnapshotCalls.encode(List.of(files.local().create(collection)));
            case "restore" -> {
                files.restoreHere(collection, collection(query, "source"), name(query));
                yield new byte[0];
            }
            default -> throw unknownOperation();
        };
    }

    private static CollectionName collection(QueryParameters query, String parameter) {
        return new CollectionName(query.text("database_name"), query.text(parameter));
    }

    private static SnapshotFileName name(QueryParameters query) {
        return SnapshotCalls.name(query.text("name"));
    }

    private static HttpRejection unknownOperation() {
        return new HttpRejection(400, ErrorCodes.UNSUPPORTED, "operation: unknown value");
    }

    @Override
    protected void service(HttpServletRequest request, HttpServletResponse response)
            throws IOException {
        if (!request.getMethod().equals("POST")) {
            HttpErrors.notFound(response);
            return;
        }
        try {
            byte[] body = handler.handle(new QueryParameters(request.getQueryString()), request);
            response.setContentType("application/octet-stream");
            response.setContentLength(body.length);
            response.getOutputStream().write(body);
        } catch (IOException | RuntimeException failure) {
            HttpErrors.write(request, response, failure);
        }
    }
}
