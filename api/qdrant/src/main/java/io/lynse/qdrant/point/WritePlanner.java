package io.lynse.qdrant.point;

import io.lynse.http.limit.Limits;
import io.lynse.memory.RequestMemory;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.KeyPath;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.qdrant.filter.PayloadPath;
import io.lynse.qdrant.model.JsonValues;
import io.lynse.qdrant.model.PointIds;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.qdrant.client.grpc.Common.Filter;
import io.qdrant.client.grpc.JsonWithInt.Value;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.PointVectors;
import io.qdrant.client.grpc.Points.PointsSelector;
import io.qdrant.client.grpc.Points.PointsUpdateOperation;
import io.qdrant.client.grpc.Points.UpdateMode;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Validates the writes of a request against a schema, without reading or writing any point. */
final class WritePlanner {
    private final Schema schema;
    private final Limits limits;
    private final RequestMemory memory;

    WritePlanner(Schema schema, Limits limits, RequestMemory memory) {
        this.schema = schema;
        this.limits = limits;
        this.memory = memory;
    }

    @SuppressWarnings("deprecation") // old clients send the deprecated operations
    PointWrite operation(PointsUpdateOperation operation) {
        return switch (operation.getOperationCase()) {
            case UPSERT ->
                    upsert(
                            operation.getUpsert().getPointsList(),
                            operation.getUpsert().getUpdateFilter(),
                            operation.getUpsert().getUpdateMode());
            case DELETE_POINTS -> delete(operation.getDeletePoints().getPoints());
            case DELETE_DEPRECATED -> delete(operation.getDeleteDeprecated());
            case SET_PAYLOAD ->
                    setPayload(
                            operation.getSetPayload().getPointsSelector(),
                            operation.getSetPayload().getPayloadMap(),
                            operation.getSetPayload().hasKey()
                                    ? operation.getSetPayload().getKey()
                                    : null);
            case OVERWRITE_PAYLOAD ->
                    overwritePayload(
                            operation.getOverwritePayload().getPointsSelector(),
                            operation.getOverwritePayload().getPayloadMap(),
                            operation.getOverwritePayload().getKey());
            case DELETE_PAYLOAD ->
                    deletePayload(
                            operation.getDeletePayload().getPointsSelector(),
                            operation.getDeletePayload().getKeysList());
            case CLEAR_PAYLOAD ->
                    overwritePayload(operation.getClearPayload().getPoints(), Map.of(), "");
            case CLEAR_PAYLOAD_DEPRECATED ->
                    overwritePayload(operation.getClearPayloadDeprecated(), Map.of(), "");
            case UPDATE_VECTORS ->
                    updateVectors(
                            operation.getUpdateVectors().getPointsList(),
                            operation.getUpdateVectors().getUpdateFilter());
            case DELETE_VECTORS ->
                    deleteVectors(
                            operation.getDeleteVectors().getPointsSelector(),
                            operation.getDeleteVectors().getVectors().getNamesList());
            case OPERATION_NOT_SET ->
                    throw QdrantErrors.wrongInput("operations: an operation is empty");
        };
    }

    /** Plans an upsert. Of several points with the same id, the last one is written. */
    PointWrite upsert(List<PointStruct> points, Filter updateFilter, UpdateMode mode) {
        limits.batch("points", points.size());
        record Row(VectorEdits vectors, Fields fields) {}
        var rows = new LinkedHashMap<RowId, Row>();
        int dimension = schema.mainDimension();
        for (int i = 0; i < points.size(); i++) {
            PointStruct point = points.get(i);
            memory.countHeap(point.getSerializedSize());
            var vectors =
                    new VectorEdits(schema).set("points[" + i + "].vector", point.getVectors());
            float[] main = vectors.main();
            if (main != null && dimension == 0) dimension = main.length;
            if (main != null && main.length != dimension) {
                throw QdrantErrors.wrongInput(
                        "Vector dimension error: expected dim: "
                                + dimension
                                + ", got "
                                + main.length);
            }
            rows.put(
                    PointIds.toRowId(point.getId(), schema),
                    new Row(vectors, JsonValues.toFields(point.getPayloadMap())));
        }
        if (dimension == 0 && !rows.isEmpty())
            throw QdrantErrors.wrongInput(
                    "the first point of this collection needs a vector, which sets its dimension");

        ByteBuffer matrix = memory.allocate((long) rows.size() * dimension * Float.BYTES);
        var fields = new FieldBlock.Builder(rows.size(), memory);
        var attachments = new ArrayList<VectorChanges>();
        for (Row row : rows.values()) {
            float[] main = row.vectors().main();
            if (main != null) matrix.asFloatBuffer().put(attachments.size() * dimension, main);
            fields.add(row.fields());
            attachments.add(row.vectors().forReplace());
        }
        var batch =
                new RowBatch(
                        WriteKind.UPSERT,
                        new Vectors(rows.size(), dimension, ElementType.FLOAT32, matrix),
                        Ids.of(List.copyOf(rows.keySet())),
                        fields.build());
        Presence presence =
                switch (mode) {
                    case Upsert -> Presence.ANY;
                    case InsertOnly -> Presence.ABSENT;
                    case UpdateOnly -> Presence.PRESENT;
                    case UNRECOGNIZED -> throw QdrantErrors.wrongInput("update_mode is unknown");
                };
        boolean plain = attachments.stream().allMatch(VectorChanges.NONE::equals);
        return new PointWrite.Upsert(
                new RowChange.Replace(
                        batch,
                        plain ? List.of() : attachments,
                        presence,
                        WriteFilters.translate(updateFilter, schema)));
    }

    PointWrite updateVectors(List<PointVectors> points, Filter updateFilter) {
        limits.batch("points", points.size());
        if (points.isEmpty())
            throw QdrantErrors.validation("points", "must specify points to update");
        var rows = new LinkedHashMap<RowId, VectorEdits>();
        for (int i = 0; i < points.size(); i++) {
            PointVectors point = points.get(i);
            String field = "points[" + i + "].vector";
            if (!point.getVectors().hasVector()
                    && point.getVectors().getVectors().getVectorsCount() == 0) {
                throw QdrantErrors.validation(field, "must specify vectors to update for point");
            }
            memory.countHeap(2L * point.getSerializedSize());
            rows.computeIfAbsent(
                            PointIds.toRowId(point.getId(), schema), _ -> new VectorEdits(schema))
                    .set(field, point.getVectors());
        }
        List<VectorChanges> changes = rows.values().stream().map(VectorEdits::forPatch).toList();
        return new PointWrite.Update(
                new RowChange.Patch(
                        Ids.of(List.copyOf(rows.keySet())),
                        List.of(),
                        changes,
                        WriteFilters.translate(updateFilter, schema)));
    }

    PointWrite deleteVectors(PointsSelector points, List<String> names) {
        if (names.isEmpty())
            throw QdrantErrors.validation("vector", "must specify vector names to delete");
        return update(points, List.of(), VectorEdits.removing(names, schema));
    }

    /**
     * Plans a merge into the payload. As in Qdrant, a null value removes its key.
     *
     * @param key the path of the object that receives the values, or null for the whole payload
     */
    PointWrite setPayload(PointsSelector points, Map<String, Value> payload, @Nullable String key) {
        KeyPath at = key == null ? KeyPath.ROOT : PayloadPath.parse("key", key);
        var changes = new ArrayList<FieldChange>();
        changes.add(new FieldChange.Set(at, JsonValues.toFields(payload)));
        payload.forEach((name, value) -> {
            if (JsonValues.toJava(value) != null) return;
            var path = new ArrayList<>(at.segments());
            path.add(new KeyPath.Key(name));
            changes.add(new FieldChange.Remove(new KeyPath(path)));
        });
        return update(points, changes, VectorChanges.NONE);
    }

    PointWrite overwritePayload(PointsSelector points, Map<String, Value> payload, String key) {
        if (!key.isEmpty()) throw QdrantErrors.unsupported("`key` when overwriting a payload");
        return update(
                points,
                List.of(new FieldChange.Overwrite(JsonValues.toFields(payload))),
                VectorChanges.NONE);
    }

    PointWrite deletePayload(PointsSelector points, List<String> keys) {
        limits.batch("keys", keys.size());
        return update(
                points,
                keys.stream()
                        .<FieldChange>map(
                                key -> new FieldChange.Remove(PayloadPath.parse("keys", key)))
                        .toList(),
                VectorChanges.NONE);
    }

    PointWrite delete(PointsSelector points) {
        return points.hasFilter()
                ? new PointWrite.DeleteMatching(WriteFilters.translate(points.getFilter(), schema))
                : new PointWrite.Delete(ids(points));
    }

    private PointWrite update(
            PointsSelector points, List<FieldChange> fields, VectorChanges vectors) {
        var matching =
                new PointWrite.UpdateMatching(
                        WriteFilters.translate(points.getFilter(), schema), fields, vectors);
        return points.hasFilter() ? matching : new PointWrite.Update(matching.of(ids(points)));
    }

    private Ids ids(PointsSelector points) {
        if (!points.hasPoints())
            throw QdrantErrors.wrongInput("Either list of point ids or filter must be provided");
        limits.batch("points", points.getPoints().getIdsCount());
        return Ids.of(PointIds.toRowIds(points.getPoints().getIdsList(), schema));
    }
}
