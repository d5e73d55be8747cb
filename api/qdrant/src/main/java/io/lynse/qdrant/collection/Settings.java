package io.lynse.qdrant.collection;

import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.Parser;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.index.IndexProperties;
import io.lynse.qdrant.model.UnknownEnums;
import io.qdrant.client.grpc.Collections.CollectionConfig;
import io.qdrant.client.grpc.Collections.PayloadSchemaInfo;
import io.qdrant.client.grpc.Collections.SparseVectorParams;
import io.qdrant.client.grpc.Collections.VectorParams;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Stores Qdrant's settings in the properties of a collection. Each vector and each payload index
 * has its own property, so that concurrent changes do not overwrite each other. Values are protobuf
 * messages in Base64.
 *
 * <pre>
 * qdrant.config        CollectionConfig, without the vectors
 * qdrant.main          the name of the dense vector that is the main vector, as plain text
 * qdrant.dense.NAME    VectorParams
 * qdrant.sparse.FIELD  SparseVectorParams
 * qdrant.index.PATH    PayloadSchemaInfo
 * </pre>
 *
 * The engine never reuses the name of a removed vector. A vector that is added again therefore gets
 * the first numbered field that is not removed.
 */
record Settings(SortedMap<String, String> properties) {
    static final String CONFIG = "qdrant.config";
    static final String MAIN = "qdrant.main";
    static final String DENSE = "qdrant.dense.";
    static final String SPARSE = IndexProperties.QDRANT_SPARSE;
    static final String INDEX = IndexProperties.QDRANT_INDEX;

    private static final String SPARSE_SUFFIX = "~lynse-";
    private static final Pattern PLAIN_FIELD = Pattern.compile("(?!default$|hex-)[A-Za-z0-9_-]+");

    /** Returns whether the collection was created through the native API. */
    boolean isNative() {
        return !properties.containsKey(CONFIG);
    }

    CollectionConfig config() {
        String stored = properties.get(CONFIG);
        return stored == null
                ? Configs.DEFAULTS
                : decode(CollectionConfig.parser(), CONFIG, stored);
    }

    @Nullable String main() {
        return removed().hasMain() ? null : properties.get(MAIN);
    }

    SortedMap<String, VectorParams> dense() {
        return all(DENSE, VectorParams.parser());
    }

    SortedMap<String, SparseVectorParams> sparse() {
        RemovedVectors removed = removed();
        var byName = new TreeMap<String, SparseVectorParams>();
        all(SPARSE, SparseVectorParams.parser())
                .forEach((field, params) -> {
                    if (!removed.hasSparse(field)) byName.put(sparseName(field), params);
                });
        return byName;
    }

    RemovedVectors removed() {
        return RemovedVectors.of(properties);
    }

    /** Returns the field that a dense vector or a multivector has, or would get. */
    String denseField(String name) {
        RemovedVectors removed = removed();
        String field = fieldOf(name);
        for (int number = 2; removed.hasField(field); number++) field = hex(name) + "-" + number;
        return field;
    }

    /** Returns the stored name that a sparse vector has, or would get. */
    String sparseField(String name) {
        RemovedVectors removed = removed();
        String field = name;
        for (int number = 2; removed.hasSparse(field); number++)
            field = name + SPARSE_SUFFIX + number;
        return field;
    }

    private String sparseName(String field) {
        int end = field.lastIndexOf(SPARSE_SUFFIX);
        return end > 0 && sparseField(field.substring(0, end)).equals(field)
                ? field.substring(0, end)
                : field;
    }

    SortedMap<String, PayloadSchemaInfo> payloadIndexes() {
        return all(INDEX, PayloadSchemaInfo.parser());
    }

    /** Returns the first vector field for a name. Qdrant allows names that a field cannot have. */
    static String fieldOf(String vectorName) {
        return PLAIN_FIELD.matcher(vectorName).matches() ? vectorName : hex(vectorName);
    }

    private static String hex(String vectorName) {
        return "hex-" + HexFormat.of().formatHex(vectorName.getBytes(StandardCharsets.UTF_8));
    }

    static String encode(Message value) {
        return Base64.getEncoder().encodeToString(value.toByteArray());
    }

    private <T extends Message> SortedMap<String, T> all(String prefix, Parser<T> parser) {
        var values = new TreeMap<String, T>();
        properties.forEach((key, value) -> {
            if (key.startsWith(prefix))
                values.put(key.substring(prefix.length()), decode(parser, key, value));
        });
        return values;
    }

    /** Releases up to 0.6.0 stored unknown enum values, and treated them as the default. */
    static <T extends Message> T decode(Parser<T> parser, String key, String value) {
        try {
            return UnknownEnums.clearStored(parser.parseFrom(Base64.getDecoder().decode(value)));
        } catch (InvalidProtocolBufferException | IllegalArgumentException malformed) {
            throw new LynseException(
                    new LynseError.Internal("the collection property " + key + " is malformed"),
                    malformed);
        }
    }
}
