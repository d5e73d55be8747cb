package io.lynse.qdrant.collection;

import static io.lynse.model.collection.CollectionProperties.EMBEDDING_MODEL;

import com.google.protobuf.Struct;
import com.google.protobuf.Value;

import io.lynse.backend.CatalogOperations;
import io.lynse.embeddings.EmbeddingOptions;
import io.lynse.model.collection.CollectionName;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.Completed;
import io.qdrant.client.grpc.Points.PointsOperationResponse;

import java.util.List;
import java.util.Map;

/** Records the model of a collection's first document. Only the leader can change properties. */
public final class EmbeddingModels {

    private static final String COLLECTION = "collection";

    private EmbeddingModels() {}

    public static Struct request(CollectionName name, String model) {
        return Struct.newBuilder()
                .putFields(COLLECTION, Value.newBuilder().setStringValue(name.collection()).build())
                .putFields(EMBEDDING_MODEL, Value.newBuilder().setStringValue(model).build())
                .build();
    }

    /** Executes a {@link #request}. Of two concurrent requests with different models, one fails. */
    public static synchronized PointsOperationResponse record(
            CatalogOperations catalog, Struct request, Call call) {
        var name =
                new CollectionName(
                        call.database(), request.getFieldsOrThrow(COLLECTION).getStringValue());
        String model = request.getFieldsOrThrow(EMBEDDING_MODEL).getStringValue();
        String recorded = catalog.properties(name).get(EMBEDDING_MODEL);
        if (recorded == null) {
            catalog.updateProperties(
                    name, Map.of(EMBEDDING_MODEL, model), List.of(), call.deadline());
        } else {
            EmbeddingOptions.requireModel(recorded, model);
        }
        return Completed.RESPONSE;
    }
}
