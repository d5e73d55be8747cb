package io.lynse.qdrant.server;

import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Message;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.embeddings.EmbeddingOptions;
import io.lynse.embeddings.TextVectors;
import io.lynse.http.limit.Limits;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.row.Vectors;
import io.lynse.model.text.Embedder;
import io.lynse.model.text.Embedder.Purpose;
import io.lynse.qdrant.collection.EmbeddingModels;
import io.lynse.qdrant.collection.Schemas;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.JsonWithInt;
import io.qdrant.client.grpc.Points;
import io.qdrant.client.grpc.Points.DenseVector;
import io.qdrant.client.grpc.Points.Document;
import io.qdrant.client.grpc.Points.SparseVector;
import io.qdrant.client.grpc.Points.VectorInput;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Replaces the {@code Document} inputs of a request with vectors. */
final class Documents {

    private final CatalogOperations catalog;
    private final Schemas schemas;
    private final Limits limits;
    private final TextVectors textVectors;

    Documents(Backend backend, Limits limits, TextVectors textVectors) {
        this.catalog = backend.catalog();
        this.schemas = new Schemas(backend);
        this.limits = limits;
        this.textVectors = textVectors;
    }

    /**
     * Returns the request with vectors instead of documents.
     *
     * @param recordModel executes a request of {@link EmbeddingModels} on the leader
     */
    Message embed(Message request, Purpose purpose, Call call, Consumer<Message> recordModel) {
        var bm25 = new Bm25Documents(purpose, call);
        var needsEndpoint = new AtomicBoolean();
        Message encoded =
                replace(
                        request,
                        document -> {
                            if (Bm25Documents.accepts(document)) return bm25.encode(document);
                            needsEndpoint.set(true);
                            return document;
                        });
        return needsEndpoint.get() ? embedDense(encoded, purpose, call, recordModel) : encoded;
    }

    private Message embedDense(
            Message request, Purpose purpose, Call call, Consumer<Message> recordModel) {
        if (textVectors.embedder().equals(Embedder.OFF))
            throw QdrantErrors.unsupported(
                    "server-side inference without LYNSE_EMBEDDINGS_URL; send vectors, or documents"
                            + " for Qdrant/bm25");
        String model = textVectors.embedder().model();
        var texts = new ArrayList<String>();
        Message _ =
                replace(
                        request,
                        document -> {
                            texts.add(text(document, model));
                            return DenseVector.getDefaultInstance();
                        });
        limits.batch("documents", texts.size());

        FieldDescriptor collection =
                request.getDescriptorForType().findFieldByName("collection_name");
        Schema schema = schemas.load((String) request.getField(collection), call);
        String recorded = recordedModel(schema.name());
        if (recorded != null) EmbeddingOptions.requireModel(recorded, model);
        Vectors vectors =
                textVectors.embed(
                        texts,
                        index -> place(request, index),
                        purpose,
                        dimension(schema),
                        call.memory(),
                        call.deadline());
        call.memory().countHeap(2L * vectors.data().remaining());
        if (recorded == null && purpose == Purpose.DOCUMENT)
            recordModel.accept(EmbeddingModels.request(schema.name(), model));

        var rows = IntStream.range(0, texts.size()).iterator();
        // An alias may have moved to a collection with another model in the meantime.
        return replace(request, _ -> dense(vectors.row(rows.nextInt()))).toBuilder()
                .setField(collection, schema.name().collection())
                .build();
    }

    /** Names the point that has the document with the given number, or else the document. */
    private static String place(Message request, int document) {
        FieldDescriptor points = request.getDescriptorForType().findFieldByName("points");
        if (points != null && points.isRepeated()) {
            var seen = new AtomicInteger();
            for (int point = 0; point < request.getRepeatedFieldCount(points); point++) {
                Message _ =
                        replace(
                                (Message) request.getRepeatedField(points, point),
                                _ -> {
                                    seen.incrementAndGet();
                                    return DenseVector.getDefaultInstance();
                                });
                if (seen.get() > document) return "points[" + point + "]";
            }
        }
        return "document " + (document + 1) + " of the request";
    }

    private @Nullable String recordedModel(CollectionName name) {
        if (!catalog.properties(name).containsKey(CollectionProperties.EMBEDDING_MODEL))
            catalog.refresh();
        return catalog.properties(name).get(CollectionProperties.EMBEDDING_MODEL);
    }

    private static String text(Document document, String model) {
        if (!document.getModel().equals(model))
            throw QdrantErrors.wrongInput(
                    "this server embeds documents only with the model '" + model + "'");
        if (document.getOptionsCount() > 0)
            throw QdrantErrors.unsupported("the options of a document");
        return TextVectors.checkedText("document.text", document.getText());
    }

    /** Returns the dimension that all dense vectors share, or 0 if they differ. */
    private static int dimension(Schema schema) {
        var sizes = new HashSet<Integer>();
        for (VectorSpace space : schema.vectors().values()) {
            if (!(space instanceof VectorSpace.Dense dense)) continue;
            // The elements of a unit vector would be truncated to zero.
            if (dense.datatype() == Datatype.Uint8)
                throw QdrantErrors.unsupported("documents in a collection with uint8 vectors");
            sizes.add(dense.size());
        }
        return sizes.size() == 1 ? sizes.iterator().next() : 0;
    }

    private static DenseVector dense(float[] elements) {
        DenseVector.Builder vector = DenseVector.newBuilder();
        for (float element : elements) vector.addData(element);
        return vector.build();
    }

    /**
     * Visits the documents at any depth, always in the same order.
     *
     * @param embedding returns a dense vector, a sparse vector, or the document to keep it
     */
    private static Message replace(Message message, Function<Document, Message> embedding) {
        return switch (message) {
            case Points.Vector vector when vector.hasDocument() ->
                    switch (embedding.apply(vector.getDocument())) {
                        case DenseVector dense -> vector.toBuilder().setDense(dense).build();
                        case SparseVector sparse -> vector.toBuilder().setSparse(sparse).build();
                        default -> vector;
                    };
            case VectorInput input when input.hasDocument() ->
                    switch (embedding.apply(input.getDocument())) {
                        case DenseVector dense -> input.toBuilder().setDense(dense).build();
                        case SparseVector sparse -> input.toBuilder().setSparse(sparse).build();
                        default -> input;
                    };
            case Points.Vector _, VectorInput _ -> message;
            case JsonWithInt.Value payload -> payload;
            default -> replaceInFields(message, embedding);
        };
    }

    private static Message replaceInFields(Message message, Function<Document, Message> embedding) {
        Message.Builder copy = message.toBuilder();
        message.getAllFields()
                .forEach((field, value) -> {
                    if (field.getJavaType() != FieldDescriptor.JavaType.MESSAGE) return;
                    if (value instanceof List<?> elements) {
                        copy.clearField(field);
                        for (Object each : elements)
                            copy.addRepeatedField(field, replace((Message) each, embedding));
                    } else {
                        copy.setField(field, replace((Message) value, embedding));
                    }
                });
        return copy.build();
    }
}
