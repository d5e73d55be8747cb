package io.lynse.qdrant.rest;

import io.lynse.qdrant.model.NewerField;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.Query;

import java.util.List;
import java.util.stream.Stream;

/** Reads the kinds and options of a query that are {@linkplain NewerField newer fields}. */
final class NewerQueryReader {
    private static final List<String> KINDS =
            Stream.concat(
                            JsonMapping.of(Query.getDescriptor()).alternatives().stream(),
                            Stream.of("dbsf"))
                    .toList();

    private NewerQueryReader() {}

    /** Returns false, and reads nothing, if the query is of another kind. */
    static boolean read(Query.Builder query, JsonNode json) {
        if (!json.has("dbsf")) return false;
        if (KINDS.stream().filter(json::has).count() > 1)
            throw json.invalid("expected exactly " + JsonNode.oneOf(KINDS));
        NewerField.DBSF.set(query, weights(json.get("dbsf")).toByteString());
        return true;
    }

    private static DenseVector weights(JsonNode dbsf) {
        dbsf.allowOnly(List.of("weights"));
        DenseVector.Builder weights = DenseVector.newBuilder();
        if (dbsf.has("weights")) {
            for (float weight : dbsf.get("weights").floats()) weights.addData(weight);
        }
        return weights.build();
    }
}
