package io.lynse.qdrant.point;

import io.lynse.backend.Backend;
import io.lynse.embeddings.TextVectors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.auth.Caller;
import io.lynse.http.limit.Limits;
import io.lynse.http.routetable.Access;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.filter.Condition;
import io.lynse.qdrant.collection.Schemas;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Completed;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Points.ClearPayloadPoints;
import io.qdrant.client.grpc.Points.DeletePayloadPoints;
import io.qdrant.client.grpc.Points.DeletePointVectors;
import io.qdrant.client.grpc.Points.DeletePoints;
import io.qdrant.client.grpc.Points.PointsOperationResponse;
import io.qdrant.client.grpc.Points.SetPayloadPoints;
import io.qdrant.client.grpc.Points.UpdateBatchPoints;
import io.qdrant.client.grpc.Points.UpdateBatchResponse;
import io.qdrant.client.grpc.Points.UpdatePointVectors;
import io.qdrant.client.grpc.Points.UpsertPoints;

import org.jspecify.annotations.Nullable;

import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;

/**
 * Writes points, payloads and vectors. The whole request is validated before any part is written.
 */
public final class PointWrites {
    /** The limit for the operations of one batch. */
    public static final int OPERATIONS_MAX = 10_000;

    private final Backend backend;
    private final Limits limits;
    private final Schemas schemas;
    private final boolean requiresConditions;

    public PointWrites(
            Backend backend, Limits limits, Schemas schemas, boolean requiresConditions) {
        this.backend = backend;
        this.limits = limits;
        this.schemas = schemas;
        this.requiresConditions = requiresConditions;
    }

    public PointsOperationResponse upsert(UpsertPoints request, Call call) {
        return write(
                request.getCollectionName(),
                call,
                plan ->
                        plan.upsert(
                                request.getPointsList(),
                                request.getUpdateFilter(),
                                request.getUpdateMode()));
    }

    public PointsOperationResponse delete(DeletePoints request, Call call) {
        return write(request.getCollectionName(), call, plan -> plan.delete(request.getPoints()));
    }

    public PointsOperationResponse updateVectors(UpdatePointVectors request, Call call) {
        return write(
                request.getCollectionName(),
                call,
                plan -> plan.updateVectors(request.getPointsList(), request.getUpdateFilter()));
    }

    public PointsOperationResponse deleteVectors(DeletePointVectors request, Call call) {
        return write(
                request.getCollectionName(),
                call,
                plan ->
                        plan.deleteVectors(
                                request.getPointsSelector(), request.getVectors().getNamesList()));
    }

    public PointsOperationResponse setPayload(SetPayloadPoints request, Call call) {
        return write(
                request.getCollectionName(),
                call,
                plan ->
                        plan.setPayload(
                                request.getPointsSelector(),
                                request.getPayloadMap(),
                                request.hasKey() ? request.getKey() : null));
    }

    public PointsOperationResponse overwritePayload(SetPayloadPoints request, Call call) {
        return write(
                request.getCollectionName(),
                call,
                plan ->
                        plan.overwritePayload(
                                request.getPointsSelector(),
                                request.getPayloadMap(),
                                request.getKey()));
    }

    public PointsOperationResponse deletePayload(DeletePayloadPoints request, Call call) {
        return write(
                request.getCollectionName(),
                call,
                plan -> plan.deletePayload(request.getPointsSelector(), request.getKeysList()));
    }

    public PointsOperationResponse clearPayload(ClearPayloadPoints request, Call call) {
        return write(
                request.getCollectionName(),
                call,
                plan -> plan.overwritePayload(request.getPoints(), Map.of(), ""));
    }

    public UpdateBatchResponse batch(UpdateBatchPoints request, Call call) {
        if (request.getOperationsCount() > OPERATIONS_MAX) {
            throw QdrantErrors.badRequest(
                    "operations: a batch can have at most "
                            + OPERATIONS_MAX
                            + ", got "
                            + request.getOperationsCount());
        }
        writeAll(
                request.getCollectionName(),
                call,
                plan -> request.getOperationsList().stream().map(plan::operation).toList());
        UpdateBatchResponse.Builder response = UpdateBatchResponse.newBuilder();
        for (int i = 0; i < request.getOperationsCount(); i++) response.addResult(Completed.RESULT);
        return response.build();
    }

    private PointsOperationResponse write(
            String collection, Call call, Function<WritePlanner, PointWrite> write) {
        writeAll(collection, call, plan -> List.of(write.apply(plan)));
        return Completed.RESPONSE;
    }

    private void writeAll(
            String collection, Call call, Function<WritePlanner, List<PointWrite>> writes) {
        var unrepeatable = new AtomicReference<@Nullable Schema>();
        boolean _ =
                schemas.with(
                        collection,
                        call,
                        schema -> {
                            // If the collection was replaced, this function is called again even
                            // after a success.
                            Schema used = unrepeatable.get();
                            if (used != null) {
                                requireSameSchema(used, schema);
                                return true;
                            }
                            List<PointWrite> planned =
                                    writes.apply(new WritePlanner(schema, limits, call.memory()));
                            run(planned, schema, call);
                            if (!RetryAdvice.isIdempotent(planned)) unrepeatable.set(schema);
                            return true;
                        });
    }

    private static void requireSameSchema(Schema used, Schema current) {
        if (used.equals(current)) return;
        throw new LynseException(
                new LynseError.OutcomeUnknown(
                        "All operations completed, but the collection was replaced by one with"
                            + " other settings at the same time. Do not repeat the batch before you"
                            + " have read its points."));
    }

    private void run(List<PointWrite> planned, Schema schema, Call call) {
        // The effect of a filter reveals payload values.
        if (planned.stream().anyMatch(write -> write.where() != null))
            Caller.require(Access.READ, "Writing with a filter");
        checkFilters(planned, schema, call);
        if (planned.stream().anyMatch(PointWrite::deletesByFilter))
            Caller.deletesByFilter(schema.name());
        if (planned.stream().anyMatch(write -> !write.fields().isEmpty()))
            requireSameText(planned, schema);
        new WriteRunner(backend, schema.name(), call).run(planned, schema.mainDimension());
    }

    private void checkFilters(List<PointWrite> planned, Schema schema, Call call) {
        var checked = new HashSet<Condition>();
        for (PointWrite write : planned) {
            boolean selectsByFilter =
                    write instanceof PointWrite.DeleteMatching
                            || write instanceof PointWrite.UpdateMatching;
            Condition where = write.where();
            if (where == null && selectsByFilter && requiresConditions) {
                throw QdrantErrors.badRequest(
                        "filter: the filter has no condition, so the write would change all points."
                                + " The server refuses this, because --qdrant-require-conditions is"
                                + " set. Add a condition.");
            }
            // A single write by id is one entry, which the shard checks before it appends it.
            if (where != null && (selectsByFilter || planned.size() > 1) && checked.add(where)) {
                backend.filters()
                        .checkWriteFilter(schema.name(), where, call.memory(), call.deadline());
            }
        }
    }

    /** A payload operation keeps the vector, so it must also keep the text that was embedded. */
    private void requireSameText(List<PointWrite> planned, Schema schema) {
        String field =
                backend.catalog().properties(schema.name()).get(CollectionProperties.EMBED_FIELD);
        if (field != null
                && planned.stream()
                        .flatMap(write -> write.fields().stream())
                        .anyMatch(change -> TextVectors.affects(change, field))) {
            throw QdrantErrors.wrongInput(
                    "the vector is computed from the payload key '"
                            + field
                            + "'. To change that key, upsert the point.");
        }
    }
}
