package io.lynse.embeddings;

import static io.lynse.model.collection.CollectionProperties.EMBEDDING_MODEL;
import static io.lynse.model.collection.CollectionProperties.EMBED_FIELD;

import io.lynse.model.text.Embedder;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

/** The rules that keep the vectors of different models or fields out of one collection. */
public final class EmbeddingOptions {

    private EmbeddingOptions() {}

    /**
     * Returns the requested properties, with the model that the collection must record.
     *
     * @throws LynseException InvalidArgument if the collection's vectors would not match its
     *     options
     */
    public static Map<String, String> withModel(
            Map<String, String> current,
            Map<String, String> requested,
            Embedder embedder,
            BooleanSupplier hasRows) {
        if (!requested.containsKey(EMBED_FIELD) && !requested.containsKey(EMBEDDING_MODEL))
            return requested;
        for (String option : List.of(EMBED_FIELD, EMBEDDING_MODEL)) {
            String before = current.get(option);
            String after = requested.getOrDefault(option, "");
            if (before != null
                    && !after.isEmpty()
                    && !after.equals(before)
                    && hasRows.getAsBoolean()) {
                throw TextVectors.invalid(
                        option,
                        "cannot change %s from '%s', because the collection has rows. Load them into a new collection."
                                .formatted(option, before));
            }
        }
        var merged = new TreeMap<>(current);
        merged.putAll(requested);
        if (merged.getOrDefault(EMBED_FIELD, "").isEmpty()) return requested;
        // A request that names the model needs no endpoint, so that a collection can be copied.
        if (!requested.getOrDefault(EMBEDDING_MODEL, "").isEmpty()) return requested;
        String model = embedder.model();
        String recorded = current.get(EMBEDDING_MODEL);
        if (recorded != null) {
            requireModel(recorded, model);
        } else if (hasRows.getAsBoolean()) {
            throw TextVectors.invalid(
                    EMBED_FIELD,
                    "the collection has vectors of an unknown model. If they are unit vectors of '%s', also send that name as embedding_model."
                            .formatted(model));
        }
        var result = new TreeMap<>(requested);
        result.put(EMBEDDING_MODEL, model);
        return result;
    }

    /** Throws InvalidArgument unless the server has the collection's model. */
    public static void requireModel(@Nullable String recorded, String configured) {
        if (configured.equals(recorded)) return;
        throw TextVectors.invalid(
                EMBEDDING_MODEL,
                "the collection uses the embedding model '%s', but this server uses '%s'. Check LYNSE_EMBEDDINGS_MODEL on every node."
                        .formatted(recorded, configured));
    }
}
