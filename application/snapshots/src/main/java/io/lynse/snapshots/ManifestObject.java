package io.lynse.snapshots;

import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.row.ElementType;
import io.lynse.text.TextFile;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadConstraints;
import tools.jackson.core.TokenStreamLocation;
import tools.jackson.core.json.JsonFactory;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.json.JsonMapper;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** A JSON object in a manifest or a metadata line. Its errors name the file and the key. */
final class ManifestObject {
    /** The length of the text is limited before it is parsed. */
    private static final JsonMapper JSON =
            JsonMapper.builder(
                            JsonFactory.builder()
                                    .streamReadConstraints(
                                            StreamReadConstraints.builder()
                                                    .maxStringLength(Integer.MAX_VALUE)
                                                    .maxNameLength(Integer.MAX_VALUE)
                                                    .build())
                                    .build())
                    .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
                    .build();

    private final SnapshotLocation source;
    private final String where;
    private final Map<String, @Nullable Object> values;

    @SuppressWarnings("unchecked") // the keys of a JSON object are strings
    private ManifestObject(SnapshotLocation source, String where, @Nullable Object value) {
        if (!(value instanceof Map<?, ?> map))
            throw source.unusable(where, "expected a JSON object");
        this.source = source;
        this.where = where;
        this.values = (Map<String, @Nullable Object>) map;
    }

    static ManifestObject read(SnapshotLocation source, String file) {
        try {
            return new ManifestObject(
                    source, file, JSON.readValue(TextFile.read(source.file(file)), Object.class));
        } catch (TextFile.UnreadableException unreadable) {
            throw source.unusable(file, String.valueOf(unreadable.getMessage()));
        } catch (JacksonException malformed) {
            TokenStreamLocation at = malformed.getLocation();
            throw malformed(
                    source, at == null ? file : file + " line " + at.getLineNr(), malformed);
        }
    }

    /**
     * Parses one line of a JSON Lines file.
     *
     * @param where the file name and line number
     */
    static ManifestObject parseLine(SnapshotLocation source, String where, String line) {
        try {
            return new ManifestObject(source, where, JSON.readValue(line, Object.class));
        } catch (JacksonException malformed) {
            throw malformed(source, where, malformed);
        }
    }

    private static LynseException malformed(
            SnapshotLocation source, String where, JacksonException cause) {
        return source.unusable(where, "invalid JSON: " + cause.getOriginalMessage());
    }

    static void write(Path file, Map<String, ?> manifest) throws IOException {
        Files.writeString(
                file, JSON.writerWithDefaultPrettyPrinter().writeValueAsString(manifest) + "\n");
    }

    /** Returns a value, or null if it is null or absent. */
    @Nullable Object get(String key) {
        return values.get(key);
    }

    Map<String, @Nullable Object> values() {
        return values;
    }

    String text(String key) {
        if (values.get(key) instanceof String text) return text;
        throw invalid(key + " must be a string");
    }

    @Nullable String textOrNull(String key) {
        return values.get(key) == null ? null : text(key);
    }

    void requireText(String key, String expected) {
        if (!expected.equals(values.get(key))) throw invalid(key + " must be \"" + expected + "\"");
    }

    long integer(String key, long min, long max) {
        Object value = values.get(key);
        if (value instanceof Integer || value instanceof Long) {
            long number = ((Number) value).longValue();
            if (number >= min && number <= max) return number;
        }
        throw invalid(key + " must be an integer from " + min + " to " + max);
    }

    ElementType elementType(String key) {
        String text = text(key);
        return Arrays.stream(ElementType.values())
                .filter(type -> type.text().equals(text))
                .findFirst()
                .orElseThrow(() -> invalid(key + " must be \"float32\" or \"float16\""));
    }

    ManifestObject object(String key) {
        return new ManifestObject(source, where + ", " + key, values.get(key));
    }

    /** Returns the value of the optional key {@code properties}. */
    CollectionProperties properties() {
        if (get("properties") == null) return CollectionProperties.NONE;
        ManifestObject object = object("properties");
        var properties = new TreeMap<String, String>();
        object.values.keySet().forEach(key -> properties.put(key, object.text(key)));
        try {
            return new CollectionProperties(properties);
        } catch (LynseException rejected) {
            throw invalid(rejected.error().message());
        }
    }

    List<ManifestObject> objects(String key) {
        if (!(values.get(key) instanceof List<?> list)) throw invalid(key + " must be a list");
        var objects = new ArrayList<ManifestObject>();
        for (Object element : list) {
            objects.add(
                    new ManifestObject(
                            source, where + ", " + key + "[" + objects.size() + "]", element));
        }
        return objects;
    }

    LynseException invalid(String reason) {
        return source.unusable(where, reason);
    }
}
