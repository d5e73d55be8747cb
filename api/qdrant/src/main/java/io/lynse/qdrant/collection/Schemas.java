package io.lynse.qdrant.collection;

import io.lynse.backend.Backend;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.error.HttpRejection;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.Names;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;
import io.lynse.qdrant.model.Schema;
import io.lynse.qdrant.model.VectorSpace;
import io.qdrant.client.grpc.Collections.Datatype;
import io.qdrant.client.grpc.Collections.Distance;
import io.qdrant.client.grpc.Collections.Modifier;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Function;

/** Resolves the collection of a request, and reads its {@link Schema}. */
public final class Schemas {
    /** A schema, and the id that distinguishes its collection from a recreated one. */
    private record Loaded(CollectionId id, Schema schema) {}

    private final Backend backend;

    public Schemas(Backend backend) {
        this.backend = backend;
    }

    /** Returns the schema of a collection or of an alias's collection, or throws Qdrant's 404. */
    public Schema load(String collectionOrAlias, Call call) {
        return loadWithId(collectionOrAlias, call).schema();
    }

    /**
     * Runs a request with the schema of its collection. A coordinator's catalog can lag, so the
     * request runs once more if the schema proves to be outdated: if it rejected the request and
     * has changed, or if the collection was recreated and the request reached the new one.
     */
    public <T> T with(String collectionOrAlias, Call call, Function<Schema, T> request) {
        return with(collectionOrAlias, call, new AtomicBoolean(), request);
    }

    /**
     * Like {@link #with(String, Call, Function)}, for one query of a batch.
     *
     * @param refreshed shared by the batch, which then reads the metadata's quorum at most once
     */
    public <T> T with(
            String collectionOrAlias,
            Call call,
            AtomicBoolean refreshed,
            Function<Schema, T> request) {
        Loaded used = loadWithId(collectionOrAlias, call);
        try {
            T result = request.apply(used.schema());
            if (!wasRecreated(used)) return result;
        } catch (HttpRejection | LynseException failed) {
            if (!isInvalidInput(failed)) throw failed;
            if (!refreshed.getAndSet(true)) backend.catalog().refresh();
            if (loadWithId(collectionOrAlias, call).equals(used)) throw failed;
        }
        return request.apply(load(collectionOrAlias, call));
    }

    private static boolean isInvalidInput(RuntimeException failed) {
        return failed instanceof LynseException engine
                ? engine.error() instanceof LynseError.InvalidArgument
                : failed instanceof HttpRejection rejection && rejection.status() == 400;
    }

    private boolean wasRecreated(Loaded used) {
        try {
            return !backend.catalog()
                    .describeCollection(used.schema().name())
                    .id()
                    .equals(used.id());
        } catch (LynseException dropped) {
            return false;
        }
    }

    private Loaded loadWithId(String collectionOrAlias, Call call) {
        // As in Qdrant, any other invalid name is only a missing collection.
        if (collectionOrAlias.codePointCount(0, collectionOrAlias.length())
                > Names.COLLECTION_LENGTH_MAX)
            throw QdrantErrors.invalidCollectionName("the name is too long");
        CollectionName given = nameOrNull(collectionOrAlias, call);
        if (given == null) throw QdrantErrors.missingCollection(collectionOrAlias);
        try {
            CollectionName name = backend.catalog().resolve(given);
            CollectionInfo info = backend.catalog().describeCollection(name);
            call.foundCollection().set(true);
            var settings = new Settings(backend.catalog().properties(name));
            if (settings.properties().containsKey(CollectionProperties.RESTORING)) {
                throw new HttpRejection(
                        503,
                        "unavailable",
                        "Collection `"
                                + collectionOrAlias
                                + "` is being restored from a snapshot. If the restore was"
                                + " interrupted, repeat it or delete the collection.");
            }
            return new Loaded(
                    info.id(), settings.isNative() ? ofNative(info, settings) : of(info, settings));
        } catch (LynseException failed) {
            if (failed.error() instanceof LynseError.NotFound)
                throw QdrantErrors.missingCollection(collectionOrAlias);
            throw failed;
        }
    }

    /**
     * Like {@link #load}, for a collection that a query names. Qdrant's 404 has another text there.
     */
    public Schema loadReferenced(String collectionOrAlias, Call call) {
        try {
            return load(collectionOrAlias, call);
        } catch (HttpRejection failed) {
            if (failed.status() != 404) throw failed;
            throw QdrantErrors.notFound("Collection " + collectionOrAlias + " not found");
        }
    }

    /** Returns whether a collection has this name. The first collection creates the database. */
    boolean exists(CollectionName name) {
        return backend.catalog().databaseExists(name.database())
                && backend.catalog().collectionExists(name);
    }

    /** Returns the name in the served database, or null if no collection can have it. */
    public static @Nullable CollectionName nameOrNull(String collection, Call call) {
        try {
            var name = new CollectionName(call.database(), collection);
            return name.collection().equals(collection) ? name : null;
        } catch (LynseException invalid) {
            return null;
        }
    }

    /** The metrics and fields are the engine's, because the native API can change them. */
    private Schema of(CollectionInfo info, Settings settings) {
        CollectionName name = info.name();
        var fields = new HashMap<String, VectorField>();
        backend.vectorFields()
                .listVectorFields(name)
                .forEach(field -> fields.put(field.name(), field));
        var vectors = new HashMap<String, VectorSpace>();
        settings.dense()
                .forEach((vector, params) -> {
                    VectorField field = fields.get(settings.denseField(vector));
                    if (vector.equals(settings.main())) {
                        vectors.put(
                                vector,
                                new VectorSpace.Dense(
                                        vector,
                                        null,
                                        info.dimension(),
                                        distance(info.metric()),
                                        params.getDatatype()));
                    } else if (field != null) {
                        vectors.put(vector, space(vector, field, params.getDatatype()));
                    }
                });
        settings.sparse()
                .forEach((vector, params) ->
                        vectors.put(
                                vector,
                                new VectorSpace.Sparse(
                                        vector,
                                        settings.sparseField(vector),
                                        params.getModifier() == Modifier.Idf)));
        return new Schema(name, info.dimension(), vectors, settings.payloadIndexes(), false);
    }

    /** The main vector of a native collection is the unnamed vector. */
    private Schema ofNative(CollectionInfo info, Settings settings) {
        CollectionName name = info.name();
        var vectors = new HashMap<String, VectorSpace>();
        vectors.put(
                "",
                new VectorSpace.Dense(
                        "",
                        null,
                        info.dimension(),
                        distance(info.metric()),
                        datatype(info.elementType())));
        for (VectorField field : backend.vectorFields().listVectorFields(name)) {
            vectors.put(field.name(), space(field.name(), field, datatype(field.elementType())));
        }
        if (settings.removed().hasMain()) vectors.remove("");
        return new Schema(name, info.dimension(), vectors, settings.payloadIndexes(), true);
    }

    private static VectorSpace space(String name, VectorField field, Datatype datatype) {
        Distance distance = distance(field.metric());
        return field.multivector()
                ? new VectorSpace.Multi(name, field.name(), field.dimension(), distance, datatype)
                : new VectorSpace.Dense(name, field.name(), field.dimension(), distance, datatype);
    }

    private static Distance distance(Metric metric) {
        return switch (metric) {
            case IP -> Distance.Dot;
            case L2 -> Distance.Euclid;
            case COSINE -> Distance.Cosine;
            case L1 -> Distance.Manhattan;
            default ->
                    throw QdrantErrors.unsupported(
                            "collections with the metric "
                                    + metric
                                    + " in this API; use the native API");
        };
    }

    private static Datatype datatype(ElementType type) {
        return type == ElementType.FLOAT16 ? Datatype.Float16 : Datatype.Default;
    }
}
