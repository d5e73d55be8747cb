package io.lynse.query.format;

import io.lynse.events.extract.FieldExtractor;
import io.lynse.events.extract.JsonCursor;
import io.lynse.events.extract.JsonSyntaxException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** Reads the structure of JSON text. Values have the types of stored fields. */
public final class JsonStructure {
    private JsonStructure() {}

    /**
     * Returns the scalar values of an object or an array by their paths, such as <code>items{}.id
     * </code>. Other text has none. The limits on fields and on names are those of ingestion.
     *
     * @param root the path of the whole text, which can be empty
     */
    public static Map<String, List<Object>> leaves(String text, String root) {
        JsonCursor json = cursor(text);
        if (json.peek() != JsonCursor.Kind.OBJECT && json.peek() != JsonCursor.Kind.ARRAY)
            return Map.of();
        var leaves = new LinkedHashMap<String, List<Object>>();
        try {
            collect(json, root, leaves);
            json.expectEnd();
            return leaves;
        } catch (JsonSyntaxException invalid) {
            return Map.of();
        }
    }

    /** Returns the elements of an array, including its nulls, or null for other text. */
    public static @Nullable List<@Nullable Object> elements(String text) {
        if (!text.stripLeading().startsWith("[")) return null;
        JsonCursor json = cursor(text);
        List<@Nullable Object> elements = new ArrayList<>();
        try {
            for (json.beginArray(); json.nextElement(); ) {
                boolean isNull = json.peek() == JsonCursor.Kind.NULL;
                Object value = readValue(json);
                elements.add(isNull ? null : value);
            }
            json.expectEnd();
            return elements;
        } catch (JsonSyntaxException invalid) {
            return null;
        }
    }

    private static JsonCursor cursor(String text) {
        QueryWork.count(4L * text.length());
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return new JsonCursor(bytes, 0, bytes.length);
    }

    private static Object readValue(JsonCursor json) {
        Object value =
                json.readValue().decode(json.textBytes(), json.textOffset(), json.textLength());
        QueryWork.allocate(Long.BYTES + QueryBudget.sizeOf(value));
        return value;
    }

    private static void collect(JsonCursor json, String path, Map<String, List<Object>> leaves) {
        JsonCursor.Kind kind = json.peek();
        if (kind == JsonCursor.Kind.NULL || path.length() > FieldExtractor.NAME_BYTES_MAX) {
            json.readValue();
        } else if (kind == JsonCursor.Kind.OBJECT) {
            for (json.beginObject(); json.nextMember(); )
                collect(json, path.isEmpty() ? json.text() : path + "." + json.text(), leaves);
        } else if (kind == JsonCursor.Kind.ARRAY) {
            String elements = path + "{}";
            for (json.beginArray(); json.nextElement(); ) collect(json, elements, leaves);
        } else {
            Object value = readValue(json);
            boolean hasRoom = leaves.size() < FieldExtractor.FIELDS_MAX || leaves.containsKey(path);
            if (hasRoom && !path.isEmpty())
                leaves.computeIfAbsent(path, _ -> new ArrayList<>()).add(value);
        }
    }
}
