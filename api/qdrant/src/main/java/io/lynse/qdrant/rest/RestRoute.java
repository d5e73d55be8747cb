package io.lynse.qdrant.rest;

import com.google.protobuf.Message;

import io.lynse.http.codec.JsonOut;
import io.lynse.http.codec.StrictRequest;
import io.lynse.http.error.HttpRejection;
import io.lynse.memory.RequestMemory;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points.DiscoverBatchPoints;
import io.qdrant.client.grpc.Points.GetPoints;
import io.qdrant.client.grpc.Points.GetResponse;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.RecommendBatchPoints;
import io.qdrant.client.grpc.Points.SearchBatchPoints;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;

/** A route of Qdrant's REST API, which either maps to an operation or is refused. */
public final class RestRoute {
    /** The operations that delete or overwrite data. */
    private static final Set<String> DESTRUCTIVE =
            Set.of(
                    "qdrant.Collections/Delete",
                    "qdrant.Points/Upsert",
                    "qdrant.Points/Delete",
                    "qdrant.Points/UpdateVectors",
                    "qdrant.Points/DeleteVectors",
                    "qdrant.Points/DeleteVectorName",
                    "qdrant.Points/SetPayload",
                    "qdrant.Points/OverwritePayload",
                    "qdrant.Points/DeletePayload",
                    "qdrant.Points/ClearPayload",
                    "qdrant.Points/UpdateBatch");

    private static final StrictRequest DESTRUCTIVE_URL =
            new StrictRequest(List.of(), List.of(), UrlReader.WRITE_OPTIONS);

    private final String method;
    private final String path;
    private final @Nullable String operation;
    private final @Nullable Message prototype;
    private final @Nullable String refusedFeature;

    private RestRoute(
            String method,
            String path,
            @Nullable String operation,
            @Nullable Message prototype,
            @Nullable String refusedFeature) {
        this.method = method;
        this.path = path;
        this.operation = operation;
        this.prototype = prototype;
        this.refusedFeature = refusedFeature;
    }

    static RestRoute served(String method, String path, String operation, Message prototype) {
        return new RestRoute(method, path, operation, prototype, null);
    }

    static RestRoute refused(String method, String path, String feature) {
        return new RestRoute(method, path, null, null, feature);
    }

    public String method() {
        return method;
    }

    /** Returns a template such as {@code /collections/{collection_name}/points}. */
    public String path() {
        return path;
    }

    /** Returns the full gRPC method name, or null if the route is refused. */
    public @Nullable String operation() {
        return operation;
    }

    /**
     * Returns the name of the feature, for {@link QdrantErrors#unsupported}.
     *
     * @throws IllegalStateException if the route is not refused
     */
    public String refusedFeature() {
        if (refusedFeature == null) throw new IllegalStateException(this + " is not refused");
        return refusedFeature;
    }

    private boolean isDestructive() {
        return operation != null && DESTRUCTIVE.contains(operation);
    }

    /**
     * If the route deletes or overwrites data, rejects what {@link #decode} would not read: an
     * unknown parameter, or the body of a {@code DELETE}.
     */
    public void rejectUnreadParts(@Nullable String query, InputStream body) throws IOException {
        if (!isDestructive()) return;
        DESTRUCTIVE_URL.checkQuery(query);
        if (method.equals("DELETE")) StrictRequest.requireNoBody(body);
    }

    /**
     * Returns the request of the operation.
     *
     * @param pathVariables the decoded value of each variable in {@link #path}
     * @param bodyBytes the length of the body, or -1 if unknown
     * @throws HttpRejection if the request is malformed, or if the route is refused
     */
    public Message decode(
            Map<String, String> pathVariables,
            Function<String, @Nullable String> queryParameter,
            InputStream body,
            long bodyBytes,
            RequestMemory memory) {
        if (prototype == null) throw QdrantErrors.unsupported(refusedFeature());
        Message.Builder request = prototype.newBuilderForType();
        UrlReader.readPath(request, pathVariables);
        UrlReader.readQuery(request, queryParameter);
        if (!method.equals("GET") && !method.equals("DELETE")) {
            RequestReader.read(request, JsonNode.parse(body, bodyBytes, memory, isDestructive()));
        }
        // In protobuf, each search of a batch repeats the name of the collection.
        switch (request) {
            case QueryBatchPoints.Builder batch ->
                    batch.getQueryPointsBuilderList()
                            .forEach(query -> query.setCollectionName(batch.getCollectionName()));
            case SearchBatchPoints.Builder batch ->
                    batch.getSearchPointsBuilderList()
                            .forEach(search -> search.setCollectionName(batch.getCollectionName()));
            case RecommendBatchPoints.Builder batch ->
                    batch.getRecommendPointsBuilderList()
                            .forEach(search -> search.setCollectionName(batch.getCollectionName()));
            case DiscoverBatchPoints.Builder batch ->
                    batch.getDiscoverPointsBuilderList()
                            .forEach(search -> search.setCollectionName(batch.getCollectionName()));
            default -> {}
        }
        return request.build();
    }

    /**
     * Writes the whole body of a successful response.
     *
     * @param seconds the time that the operation took
     * @throws HttpRejection before anything is written, if a request for one point found none
     */
    public void encode(Message request, Message response, double seconds, JsonOut out) {
        var writer = new ResponseWriter(out);
        if (path.equals("/")) {
            writer.message(response);
            return;
        }
        if (method.equals("GET") && response instanceof GetResponse found) {
            if (found.getResultCount() == 0) throw missingPoint(((GetPoints) request).getIds(0));
            out.raw("{\"result\":");
            writer.point(found.getResult(0), request);
        } else {
            out.raw("{\"result\":");
            writer.result(request, response);
        }
        out.raw(",\"status\":\"ok\",\"time\":").number(seconds).raw("}");
    }

    private static HttpRejection missingPoint(PointId id) {
        String text = id.hasNum() ? Long.toUnsignedString(id.getNum()) : id.getUuid();
        return QdrantErrors.notFound("No point with id " + text + " found");
    }

    @Override
    public String toString() {
        return method + " " + path;
    }
}
