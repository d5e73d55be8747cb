package io.lynse.qdrant.rest;

import com.google.protobuf.ByteString;

import io.lynse.compute.TimeSlice;
import io.lynse.http.codec.JsonTree;
import io.lynse.http.error.HttpRejection;
import io.lynse.memory.RequestMemory;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.io.InputStream;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/** A value of a parsed body, with its path for error messages. Null and absent are the same. */
final class JsonNode {
    private static final int QUOTED_MAX = 100;

    private final @Nullable Object value;
    private final @Nullable JsonNode parent;
    private final Object step; // a key or an index
    private final boolean isStrict;

    /** All nodes of a body share this, so that reading a large body lets other requests run. */
    private final TimeSlice slice;

    private JsonNode(@Nullable Object value, JsonNode parent, Object step) {
        this(value, parent, step, parent.isStrict);
    }

    private JsonNode(
            @Nullable Object value, @Nullable JsonNode parent, Object step, boolean isStrict) {
        this.isStrict = isStrict;
        slice = parent == null ? TimeSlice.forBody(System::nanoTime) : parent.slice;
        this.value = value;
        this.parent = parent;
        this.step = step;
    }

    /**
     * @param isStrict whether the request deletes or overwrites data, and so may not have unknown
     *     keys
     */
    static JsonNode parse(
            InputStream body, long bodyBytes, RequestMemory memory, boolean isStrict) {
        return new JsonNode(
                JsonTree.parse(body, bodyBytes, BodyLayout.REQUEST, memory, JsonNode::formatError),
                null,
                "",
                isStrict);
    }

    /** Returns a value of one of the types that {@link JsonTree} lists. */
    @Nullable Object value() {
        return value;
    }

    boolean isPresent() {
        return value != null;
    }

    boolean isObject() {
        return value instanceof Map;
    }

    boolean isArray() {
        return value instanceof List || value instanceof float[];
    }

    boolean isString() {
        return value instanceof String;
    }

    /** Returns whether this is an object in which the key has a value other than null. */
    boolean has(String key) {
        return value instanceof Map<?, ?> members && members.get(key) != null;
    }

    Map<?, ?> object() {
        if (value instanceof Map<?, ?> members) return members;
        throw wrongType("a map");
    }

    List<String> keys() {
        return object().keySet().stream().map(String.class::cast).toList();
    }

    JsonNode get(String key) {
        slice.pauseIfExpired();
        return new JsonNode(object().get(key), this, key);
    }

    JsonNode require(String key) {
        if (!object().containsKey(key)) throw invalid("missing field `" + key + "`");
        return get(key);
    }

    /** Rejects an object that has any other key. */
    void allowOnly(List<String> allowed) {
        for (Object key : object().keySet()) {
            if (!allowed.contains(key)) throw unknown(key, allowed);
        }
    }

    /** Returns whether the request deletes or overwrites data. */
    boolean isStrict() {
        return isStrict;
    }

    /** In a strict request, rejects an object in which any other key has a value. */
    void allowOnlyIfStrict(List<String> allowed) {
        if (!isStrict) return;
        object().forEach((key, member) -> {
            if (member != null && !allowed.contains(key)) throw unknown(key, allowed);
        });
    }

    private HttpRejection unknown(Object key, List<String> allowed) {
        return invalid("unknown field `" + abridged(key) + "`, expected " + oneOf(allowed));
    }

    List<JsonNode> elements() {
        if (!(value instanceof List<?> values)) {
            throw value instanceof float[]
                    ? invalid("invalid type: a sequence of numbers is not allowed here")
                    : wrongType("a sequence");
        }
        List<JsonNode> elements = new ArrayList<>(values.size());
        for (Object element : values) elements.add(new JsonNode(element, this, elements.size()));
        return elements;
    }

    String string() {
        if (value instanceof String text) return text;
        throw wrongType("a string");
    }

    /** Returns a string in UTF-8. Refuses an unpaired surrogate, which would become "?". */
    ByteString utf8() {
        if (!RowId.isUnicode(string())) throw invalid("the string has an unpaired surrogate");
        return ByteString.copyFromUtf8(string());
    }

    boolean bool() {
        if (value instanceof Boolean flag) return flag;
        throw wrongType("a boolean");
    }

    double float64() {
        if (value instanceof Number number) return number.doubleValue();
        throw wrongType("a number");
    }

    float float32() {
        float number = (float) float64();
        if (!Float.isFinite(number)) throw invalid("number out of range of float32");
        return number;
    }

    float[] floats() {
        if (value instanceof float[] components) return components;
        List<JsonNode> elements = elements();
        float[] components = new float[elements.size()];
        for (int i = 0; i < components.length; i++) components[i] = elements.get(i).float32();
        return components;
    }

    long int64() {
        if (value instanceof Long number) return number;
        throw wrongType("i64");
    }

    boolean isUint64() {
        return (value instanceof Long small && small >= 0)
                || (value instanceof BigInteger large
                        && large.signum() > 0
                        && large.bitLength() <= Long.SIZE);
    }

    long uint64() {
        if (value instanceof Number number && isUint64()) return number.longValue();
        throw wrongType("u64");
    }

    int uint32() {
        if (value instanceof Long number && number >>> Integer.SIZE == 0) return number.intValue();
        throw wrongType("u32");
    }

    String path() {
        if (parent == null) return "";
        String prefix = parent.path();
        if (step instanceof Integer) return prefix + "[" + step + "]";
        return prefix + (prefix.isEmpty() ? "" : ".") + abridged(step);
    }

    HttpRejection invalid(String reason) {
        return formatError(parent == null ? reason : path() + ": " + reason);
    }

    HttpRejection wrongType(String expected) {
        String actual =
                switch (value) {
                    case null -> "null";
                    case Boolean flag -> "boolean `" + flag + "`";
                    case String text -> "string \"" + abridged(text) + "\"";
                    case Double number -> "floating point `" + number + "`";
                    case Number number -> "integer `" + abridged(number) + "`";
                    default -> isObject() ? "map" : "sequence";
                };
        return invalid("invalid type: " + actual + ", expected " + expected);
    }

    static String oneOf(List<String> names) {
        return "one of `" + String.join("`, `", names) + "`";
    }

    static String abridged(@Nullable Object value) {
        String text = String.valueOf(value);
        return text.length() <= QUOTED_MAX ? text : text.substring(0, QUOTED_MAX) + "...";
    }

    private static HttpRejection formatError(String reason) {
        return new HttpRejection(400, "invalid_argument", "Format error in JSON body: " + reason);
    }
}
