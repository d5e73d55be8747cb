package io.lynse.http.codec;

import io.lynse.memory.RequestMemory;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.ObjectReadContext;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.core.json.JsonFactory;

import java.io.DataInput;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Parses a whole JSON object, for APIs in which the shape of a value determines its meaning.
 *
 * <p>A value is null, a Boolean, Long, BigInteger, Double, String, List or Map. If the {@link
 * Layout} expects a vector, an array that starts with a number is a {@code float[]}.
 */
public final class JsonTree {
    /** The maximum number of nested objects and arrays. */
    public static final int DEPTH_MAX = 128;

    private static final JsonFactory FACTORY =
            JsonFactory.builder().enable(StreamReadFeature.USE_FAST_DOUBLE_PARSER).build();

    // The approximate heap sizes of a value in the tree, plus the copy that the caller makes.
    private static final int VALUE_BYTES = 128;
    private static final int CONTAINER_BYTES = 256;
    private static final int COMPONENT_BYTES = 3 * Float.BYTES;

    /** The budget is shared by all requests, so small values are charged in batches. */
    private static final int UNCHARGED_BYTES_MAX = 16 * 1024;

    private static final int KEY_QUOTED_MAX = 100;

    /** Describes one position in a body. */
    public interface Layout {
        Layout member(String key);

        Layout element();

        boolean expectsVector();

        /** Returns true if the last of two equal keys wins, and false if they are an error. */
        boolean allowsDuplicateKeys();
    }

    private final JsonInput in;
    private final JsonParser json;
    private final FloatReader floats;

    /** The keys and indexes that lead to the current value. */
    private final List<Object> path = new ArrayList<>();

    private long unchargedBytes;

    private JsonTree(JsonInput in) {
        this.in = in;
        this.json = FACTORY.createParser(ObjectReadContext.empty(), (DataInput) in);
        this.floats = new FloatReader(in, 1024);
    }

    /**
     * Parses a body.
     *
     * @param bodyBytes the length of the body, or -1 if unknown
     * @param malformed creates the exception for an invalid body from a reason, which names the
     *     field and the position
     */
    public static Map<String, @Nullable Object> parse(
            InputStream body,
            long bodyBytes,
            Layout layout,
            RequestMemory memory,
            Function<String, RuntimeException> malformed) {
        var in = new JsonInput(body, bodyBytes, memory);
        if (in.peek() != '{') {
            throw malformed.apply(
                    (in.peek() == JsonInput.END ? "EOF while parsing a value" : "expected a map")
                            + in.location());
        }
        var tree = new JsonTree(in);
        try {
            tree.json.nextToken();
            Map<String, @Nullable Object> root = tree.object(layout);
            if (in.peek() != JsonInput.END) throw in.rejection("trailing characters");
            memory.countHeap(tree.unchargedBytes);
            return root;
        } catch (JacksonException invalid) {
            throw malformed.apply(tree.withPath(invalid.getOriginalMessage() + in.location()));
        } catch (PlainTextRejection invalid) {
            throw malformed.apply(tree.withPath(invalid.jsonReason()));
        }
    }

    private @Nullable Object value(JsonToken token, Layout layout) {
        charge(VALUE_BYTES);
        return switch (token) {
            case VALUE_NULL -> null;
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_STRING -> string();
            case VALUE_NUMBER_INT -> {
                if (json.getNumberType() != JsonParser.NumberType.BIG_INTEGER) {
                    yield json.getLongValue();
                }
                var number = json.getBigIntegerValue();
                requireFinite(number.doubleValue());
                yield number;
            }
            case VALUE_NUMBER_FLOAT -> requireFinite(json.getDoubleValue());
            case START_ARRAY -> layout.expectsVector() && startsNumber() ? vector() : list(layout);
            case START_OBJECT -> object(layout);
            default -> throw in.rejection("expected value");
        };
    }

    private double requireFinite(double number) {
        if (!Double.isFinite(number)) throw in.rejection("number out of range");
        return number;
    }

    private boolean startsNumber() {
        int next = in.peek();
        return next == '-' || (next >= '0' && next <= '9');
    }

    private float[] vector() {
        int length = floats.read("");
        if (json.nextToken() != JsonToken.END_ARRAY) throw in.rejection("expected `]`");
        charge((long) length * COMPONENT_BYTES);
        return Arrays.copyOf(floats.elements(), length);
    }

    private List<@Nullable Object> list(Layout layout) {
        beginContainer();
        List<@Nullable Object> elements = new ArrayList<>();
        for (JsonToken token; (token = json.nextToken()) != JsonToken.END_ARRAY; ) {
            path.add(elements.size());
            elements.add(value(token, layout.element()));
            path.removeLast();
        }
        return elements;
    }

    private Map<String, @Nullable Object> object(Layout layout) {
        beginContainer();
        Map<String, @Nullable Object> members = new LinkedHashMap<>();
        for (String key; (key = json.nextName()) != null; ) {
            path.add(retained(key));
            if (!layout.allowsDuplicateKeys() && members.containsKey(key)) {
                throw in.rejection("duplicate field");
            }
            members.put(key, value(json.nextToken(), layout.member(key)));
            path.removeLast();
        }
        if (json.currentToken() != JsonToken.END_OBJECT) throw in.rejection("key must be a string");
        return members;
    }

    private void beginContainer() {
        if (path.size() >= DEPTH_MAX) {
            throw in.rejection("recursion limit of " + DEPTH_MAX + " levels exceeded");
        }
        charge(CONTAINER_BYTES);
    }

    private String string() {
        in.beginText();
        String text = json.getString();
        in.endText();
        return retained(text);
    }

    private String retained(String text) {
        if (!RowId.isUnicode(text)) throw in.rejection("a string has an unpaired surrogate");
        charge(2L * text.length());
        return text;
    }

    private void charge(long bytes) {
        unchargedBytes += bytes;
        if (unchargedBytes > UNCHARGED_BYTES_MAX) {
            in.memory.countHeap(unchargedBytes);
            unchargedBytes = 0;
        }
    }

    private String withPath(String reason) {
        var text = new StringBuilder();
        for (Object step : path) {
            if (step instanceof String key) {
                if (!text.isEmpty()) text.append('.');
                text.append(key, 0, Math.min(key.length(), KEY_QUOTED_MAX));
            } else {
                text.append('[').append(step).append(']');
            }
        }
        // The reason of an invalid vector component starts with its index.
        return text + (text.isEmpty() || reason.startsWith("[") ? "" : ": ") + reason;
    }
}
