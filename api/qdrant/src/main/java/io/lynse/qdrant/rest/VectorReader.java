package io.lynse.qdrant.rest;

import io.lynse.qdrant.model.JsonValues;
import io.lynse.qdrant.model.QdrantErrors;
import io.qdrant.client.grpc.Common.PointId;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.NamedVectors;
import io.qdrant.client.grpc.Points.PointStruct;
import io.qdrant.client.grpc.Points.VectorInput;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/** Reads point ids, vectors in all their forms, and batches of points. */
final class VectorReader {
    private VectorReader() {}

    /** Reads an id. The operation validates a string, because that depends on the collection. */
    static PointId id(JsonNode json) {
        if (json.isString()) return PointId.newBuilder().setUuid(json.string()).build();
        if (json.isUint64()) return PointId.newBuilder().setNum(json.uint64()).build();
        throw json.wrongType("a valid point ID: either an unsigned integer or a UUID");
    }

    static DenseVector dense(JsonNode json) {
        DenseVector.Builder vector = DenseVector.newBuilder();
        for (float component : json.floats()) vector.addData(component);
        return vector.build();
    }

    static Points.Vector vector(JsonNode json) {
        Points.Vector.Builder vector = Points.Vector.newBuilder();
        if (isDense(json)) return vector.setDense(dense(json)).build();
        RequestReader.set(vector, variant(json), json);
        return vector.build();
    }

    static void read(VectorInput.Builder input, JsonNode json) {
        if (isDense(json)) {
            input.setDense(dense(json));
        } else if (json.isArray() || json.isObject()) {
            RequestReader.set(input, variant(json), json);
        } else {
            input.setId(id(json));
        }
    }

    static void read(Points.Vectors.Builder vectors, JsonNode json) {
        if (!json.isObject() || isInference(json)) {
            vectors.setVector(vector(json));
            return;
        }
        NamedVectors.Builder named = vectors.getVectorsBuilder();
        for (String name : json.keys()) named.putVectors(name, vector(json.get(name)));
    }

    private static boolean isDense(JsonNode json) {
        return json.value() instanceof float[]
                || (json.value() instanceof List<?> elements
                        && (elements.isEmpty() || !json.elements().getFirst().isArray()));
    }

    private static boolean isInference(JsonNode json) {
        return json.isObject() && json.get("model").isString();
    }

    /** Returns the field, in both Vector and VectorInput, for a vector that is not dense. */
    private static String variant(JsonNode json) {
        if (json.isArray()) return "multi_dense";
        if (!json.isObject()) throw json.wrongType("a vector");
        if (!isInference(json)) return "sparse";
        if (json.has("text")) return "document";
        return json.has("image") ? "image" : "object";
    }

    /**
     * Reads the {@code batch} of an upsert, which has one list each of ids, vectors and payloads.
     */
    static List<PointStruct> batch(JsonNode upsert) {
        if (!upsert.has("batch")) throw upsert.invalid("missing field `points` or `batch`");
        JsonNode batch = upsert.get("batch");
        batch.allowOnlyIfStrict(List.of("ids", "vectors", "payloads"));
        List<PointStruct.Builder> points = new ArrayList<>();
        for (JsonNode id : batch.require("ids").elements()) {
            points.add(PointStruct.newBuilder().setId(id(id)));
        }
        JsonNode vectors = batch.require("vectors");
        if (vectors.isObject()) {
            for (PointStruct.Builder point : points) point.getVectorsBuilder().getVectorsBuilder();
            for (String name : vectors.keys()) {
                column(
                        points,
                        vectors.get(name),
                        "vectors",
                        (point, json) ->
                                point.getVectorsBuilder()
                                        .getVectorsBuilder()
                                        .putVectors(name, vector(json)));
            }
        } else {
            column(
                    points,
                    vectors,
                    "vectors",
                    (point, json) -> point.getVectorsBuilder().setVector(vector(json)));
        }
        if (batch.has("payloads")) {
            column(
                    points,
                    batch.get("payloads"),
                    "payloads",
                    (point, json) -> {
                        if (json.isPresent())
                            point.putAllPayload(JsonValues.toValues(json.object()));
                    });
        }
        return points.stream().map(PointStruct.Builder::build).toList();
    }

    private static void column(
            List<PointStruct.Builder> points,
            JsonNode column,
            String noun,
            BiConsumer<PointStruct.Builder, JsonNode> reader) {
        List<JsonNode> values = column.elements();
        if (values.size() != points.size()) {
            throw QdrantErrors.validation(
                    column.path(),
                    "number of ids and "
                            + noun
                            + " must be equal ("
                            + points.size()
                            + " != "
                            + values.size()
                            + ")");
        }
        for (int i = 0; i < values.size(); i++) reader.accept(points.get(i), values.get(i));
    }
}
