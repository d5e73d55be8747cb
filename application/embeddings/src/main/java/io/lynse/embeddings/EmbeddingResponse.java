package io.lynse.embeddings;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.util.List;
import java.util.Objects;

/** Validates the body of a successful response. No error quotes the body. */
final class EmbeddingResponse {

    private record Body(@Nullable List<@Nullable Item> data) {}

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Item(@Nullable Integer index, float @Nullable [] embedding) {}

    private EmbeddingResponse() {}

    /** Returns unit vectors in the order of the request's texts. */
    static List<float[]> parse(byte[] bytes, int count) {
        Body body;
        try {
            body = JsonMapper.shared().readValue(bytes, Body.class);
        } catch (JacksonException malformed) {
            body = null;
        }
        List<@Nullable Item> items = body == null ? null : body.data();
        if (items == null)
            throw Endpoint.failure(
                    "did not return OpenAI's JSON format. Check LYNSE_EMBEDDINGS_URL.");
        if (items.size() != count)
            throw Endpoint.failure("returned " + items.size() + " vectors for " + count + " texts");
        var vectors = new float[count][];
        for (Item item : items) {
            if (item == null || item.embedding() == null)
                throw Endpoint.failure("returned an item without an embedding");
            // Servers that are based on protobuf omit an index of 0.
            int index = Objects.requireNonNullElse(item.index(), 0);
            if (index < 0 || index >= count || vectors[index] != null)
                throw Endpoint.failure("returned a missing, repeated or out-of-range index");
            vectors[index] = normalize(item.embedding());
        }
        return List.of(vectors);
    }

    private static float[] normalize(float[] vector) {
        double squares = 0;
        for (float element : vector) squares += (double) element * element;
        if (squares == 0 || !Double.isFinite(squares))
            throw Endpoint.failure("returned a vector that is empty, zero or not finite");
        double length = Math.sqrt(squares);
        for (int i = 0; i < vector.length; i++) vector[i] = (float) (vector[i] / length);
        return vector;
    }
}
