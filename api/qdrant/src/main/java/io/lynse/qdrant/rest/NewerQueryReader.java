package io.lynse.qdrant.rest;

import io.lynse.qdrant.model.BatchError;
import io.lynse.qdrant.model.NewerField;
import io.lynse.qdrant.model.PrefetchResult;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.Query;
import io.qdrant.client.grpc.Points.QueryBatchPoints;
import io.qdrant.client.grpc.Points.QueryPoints;
import io.qdrant.client.grpc.Points.TextQuery;

import java.util.List;
import java.util.stream.Stream;

/**
 * Reads text queries, and the kinds and options of a query that are {@linkplain NewerField newer
 * fields}.
 */
final class NewerQueryReader {
    private static final List<String> KINDS =
            Stream.concat(
                            JsonMapping.of(Query.getDescriptor()).alternatives().stream(),
                            Stream.of("dbsf"))
                    .toList();

    private NewerQueryReader() {}

    /** Returns false, and reads nothing, if the query is of another kind. */
    static boolean read(Query.Builder query, JsonNode json) {
        if (!json.has("dbsf") && !json.has("text")) return false;
        if (KINDS.stream().filter(json::has).count() > 1)
            throw json.invalid("expected exactly " + JsonNode.oneOf(KINDS));
        if (json.has("text")) {
            query.setText(text(json.get("text")));
        } else {
            NewerField.DBSF.set(query, weights(json.get("dbsf")).toByteString());
        }
        return true;
    }

    static void readOptions(QueryPoints.Builder request, JsonNode json) {
        JsonNode withScores = json.get("with_prefetch_scores");
        if (withScores.isPresent() && withScores.bool()) PrefetchResult.request(request);
    }

    static void readOptions(QueryBatchPoints.Builder batch, JsonNode json) {
        JsonNode mode = json.get("on_error");
        if (!mode.isPresent()) return;
        switch (mode.string()) {
            case "fail_batch" -> {}
            case "fail_query" -> NewerField.ON_ERROR.set(batch, BatchError.FAIL_QUERY);
            default -> throw mode.wrongType("`fail_batch` or `fail_query`");
        }
    }

    /** Refuses unknown keys, because an ignored parameter would change the scores. */
    private static TextQuery.Builder text(JsonNode json) {
        TextQuery.Builder text = TextQuery.newBuilder();
        if (json.isString()) return text.setQueryBytes(json.utf8());
        json.allowOnly(List.of("query", "scoring"));
        text.setQueryBytes(json.require("query").utf8());
        if (!json.has("scoring")) return text;
        json.get("scoring").allowOnly(List.of("bm25"));
        JsonNode bm25 = json.get("scoring").require("bm25");
        bm25.allowOnly(List.of("k", "b"));
        if (bm25.has("k")) text.getBm25Builder().setK(bm25.get("k").float32());
        if (bm25.has("b")) text.getBm25Builder().setB(bm25.get("b").float32());
        return text;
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
