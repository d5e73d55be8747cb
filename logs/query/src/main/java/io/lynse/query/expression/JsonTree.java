package io.lynse.query.expression;

import io.lynse.events.extract.JsonCursor;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Converts between JSON text and a mutable tree. A node is a {@link Members}, an {@link Elements},
 * or a String that holds the JSON text of any other value.
 */
final class JsonTree {
    record Members(Map<String, Object> byName) {
        Members() {
            this(new LinkedHashMap<>());
        }
    }

    record Elements(List<Object> all) {}

    private static final int NODE_BYTES = 64;
    private static final int OBJECT_BYTES = 160;
    private static final int MEMBER_BYTES = 96;
    private static final JsonPath ROOT = JsonPath.parse("");

    private JsonTree() {}

    /** Returns null if the value is not valid JSON. */
    static @Nullable Object parse(Object value) {
        List<Object> found = ROOT.select(Values.text(value), JsonTree::read);
        return found == null ? null : found.getFirst();
    }

    static Object read(JsonCursor json) {
        JsonCursor.Kind kind = json.peek();
        QueryWork.allocate(kind == JsonCursor.Kind.OBJECT ? OBJECT_BYTES : NODE_BYTES);
        if (kind == JsonCursor.Kind.OBJECT) {
            var object = new Members();
            for (json.beginObject(); json.nextMember(); ) {
                QueryWork.allocate(MEMBER_BYTES);
                object.byName.put(json.text(), read(json));
            }
            return object;
        }
        if (kind == JsonCursor.Kind.ARRAY) {
            var elements = new ArrayList<Object>();
            for (json.beginArray(); json.nextElement(); ) elements.add(read(json));
            return new Elements(elements);
        }
        json.readValue();
        return kind == JsonCursor.Kind.STRING ? quote(json.text()) : json.text();
    }

    /** Converts a value. Objects and arrays are text in a row, so such text becomes a subtree. */
    static Object of(@Nullable Object value) {
        QueryWork.allocate(NODE_BYTES + (value instanceof String text ? 2L * text.length() : 0));
        return switch (value) {
            case null -> "null";
            case List<?> list -> array(list);
            case String text -> {
                Object tree = text.startsWith("{") || text.startsWith("[") ? parse(text) : null;
                yield tree != null ? tree : quote(text);
            }
            case Instant time -> quote(time.toString());
            default -> Values.text(value);
        };
    }

    static Elements array(List<? extends @Nullable Object> values) {
        var elements = new ArrayList<Object>();
        for (Object value : values) elements.add(of(value));
        return new Elements(elements);
    }

    static String text(Object node) {
        var text = new StringBuilder();
        write(node, text);
        return text.toString();
    }

    private static void write(Object node, StringBuilder out) {
        int start = out.length();
        switch (node) {
            case Members(var byName) -> {
                out.append('{');
                for (Map.Entry<String, Object> member : byName.entrySet()) {
                    if (out.length() > start + 1) out.append(',');
                    write(member.getValue(), out.append(quote(member.getKey())).append(':'));
                }
                out.append('}');
            }
            case Elements(var all) -> {
                out.append('[');
                for (Object element : all)
                    write(element, out.length() > start + 1 ? out.append(',') : out);
                out.append(']');
            }
            default -> out.append(node);
        }
        TextFunctions.requireWithinLimit(out.length());
    }

    static String quote(String text) {
        QueryWork.count(4L * text.length());
        var out = new StringBuilder(text.length() + 2).append('"');
        for (int i = 0; i < text.length(); i++) {
            char next = text.charAt(i);
            int escape = "\"\\\n\r\t".indexOf(next);
            if (escape >= 0) out.append('\\').append("\"\\nrt".charAt(escape));
            else if (next < ' ') out.append("\\u").append(HexFormat.of().toHexDigits(next));
            else out.append(next);
        }
        return out.append('"').toString();
    }
}
