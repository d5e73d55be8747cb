package io.lynse.cli.dataset;

import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.zip.GZIPInputStream;

/** Reads a gzipped JSON Lines file, in which line i describes row i. */
public final class MetadataLines implements AutoCloseable {

    private static final JsonMapper JSON = JsonMapper.shared();

    private final Path file;
    private final BufferedReader lines;
    private int next;

    private MetadataLines(Path file, BufferedReader lines) {
        this.file = file;
        this.lines = lines;
    }

    static MetadataLines open(Path file) throws IOException {
        try {
            var unzipped = new GZIPInputStream(Files.newInputStream(file), 1 << 16);
            return new MetadataLines(
                    file,
                    new BufferedReader(new InputStreamReader(unzipped, StandardCharsets.UTF_8)));
        } catch (NoSuchFileException missing) {
            throw new DatasetException(file, "is missing");
        }
    }

    /** Returns the texts of the next row, or null at the end of the file. */
    @Nullable PackageText read() throws IOException {
        JsonNode object = readObject();
        if (object == null) return null;
        return new PackageText(
                text(object, "name"), text(object, "section"), text(object, "description"));
    }

    /** Returns every field of the next row except its id. The row must exist. */
    public Fields readFields() throws IOException {
        JsonNode object = readObject();
        if (object == null) throw new DatasetException(file, "ends after " + next + " lines");
        Map<String, Object> values = JSON.convertValue(object, new TypeReference<>() {});
        values.remove("id");
        try {
            return Fields.of(values);
        } catch (FieldFormatException invalid) {
            throw new DatasetException(file, "line " + next + ": " + invalid.getMessage());
        }
    }

    private @Nullable JsonNode readObject() throws IOException {
        String line = lines.readLine();
        if (line == null) return null;
        JsonNode object = parse(line);
        int row = next++;
        JsonNode id = object.get("id");
        if (id != null && !(id.isIntegralNumber() && id.longValue() == row)) {
            throw new DatasetException(
                    file,
                    "line "
                            + (row + 1)
                            + " has id "
                            + id
                            + ", expected "
                            + row
                            + " (the row's number)");
        }
        return object;
    }

    private JsonNode parse(String line) {
        try {
            JsonNode object = JSON.readTree(line);
            if (object.isObject()) return object;
        } catch (JacksonException malformed) {
            // Reported below, with the line number.
        }
        throw new DatasetException(file, "line " + (next + 1) + " is not a JSON object");
    }

    private static String text(JsonNode object, String key) {
        JsonNode value = object.get(key);
        return value == null || !value.isString() ? "" : value.stringValue();
    }

    @Override
    public void close() throws IOException {
        lines.close();
    }
}
