package io.lynse.tests.compat;

import io.lynse.testkit.http.Api;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

import java.math.BigInteger;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.Optional;

/** Decodes binary responses to JSON, so that one comparison works for both formats. */
final class BinaryResponseDecoder {

    private final ByteBuffer in;

    private BinaryResponseDecoder(byte[] bytes) {
        this.in = ByteBuffer.wrap(bytes).order(ByteOrder.LITTLE_ENDIAN);
    }

    /**
     * Decodes a binary response.
     *
     * @param path the request path, with or without its query
     * @return empty if responses for this path are opaque bytes
     * @throws IllegalArgumentException if the bytes are malformed
     */
    static Optional<JsonNode> decode(String path, byte[] bytes) {
        var decoder = new BinaryResponseDecoder(bytes);
        try {
            JsonNode decoded =
                    switch (path.replaceFirst("\\?.*", "")) {
                        case "/search_binary" -> decoder.hits();
                        case "/batch_search_binary" -> decoder.batch();
                        case "/head_binary", "/tail_binary" -> decoder.rows();
                        default -> null;
                    };
            if (decoded != null && decoder.in.hasRemaining()) {
                throw new IllegalArgumentException(decoder.in.remaining() + " bytes left over");
            }
            return Optional.ofNullable(decoded);
        } catch (BufferUnderflowException | JacksonException malformed) {
            throw new IllegalArgumentException(
                    "malformed binary response: " + malformed, malformed);
        }
    }

    private JsonNode hits() {
        int count = in.getInt();
        ObjectNode hits = Api.JSON.createObjectNode();
        hits.set("ids", ids(count));
        hits.set("scores", floats(count));
        hits.set("fields", fields());
        return hits;
    }

    private JsonNode batch() {
        int count = in.getInt();
        ArrayNode results = Api.JSON.createArrayNode();
        for (int i = 0; i < count; i++) results.add(hits());
        return results;
    }

    private JsonNode rows() {
        int count = in.getInt();
        int dimension = in.getInt();
        ObjectNode rows = Api.JSON.createObjectNode();
        rows.put("dim", dimension);
        rows.set("vectors", floats(Math.multiplyExact(count, dimension)));
        rows.set("ids", ids(count));
        rows.set("fields", fields());
        return rows;
    }

    private ArrayNode ids(int count) {
        ArrayNode ids = Api.JSON.createArrayNode();
        for (int i = 0; i < count; i++) {
            ids.add(new BigInteger(Long.toUnsignedString(in.getLong())));
        }
        return ids;
    }

    private ArrayNode floats(int count) {
        ArrayNode floats = Api.JSON.createArrayNode();
        for (int i = 0; i < count; i++) floats.add(in.getFloat());
        return floats;
    }

    private JsonNode fields() {
        int length = in.getInt();
        if (length == 0) return Api.JSON.createArrayNode();
        if (length < 0 || length > in.remaining()) throw new BufferUnderflowException();
        byte[] json = new byte[length];
        in.get(json);
        return Api.JSON.readTree(json);
    }
}
