package io.lynse.cli.rowfile;

import static io.lynse.cli.rowfile.RowFileException.quote;

import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.exc.UnexpectedEndOfInputException;

import java.io.FilterReader;
import java.io.IOException;
import java.io.Reader;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Reads one JSON object per row, from JSON Lines or from one top-level array. The members of {@code
 * fields} and all keys other than the id and the vector become fields.
 *
 * @param withVectors false for a companion file
 * @param vectorsOptional whether the server can embed a row that has no vector
 */
public record JsonLinesSource(
        TextFile text, ColumnNames names, boolean withVectors, boolean vectorsOptional)
        implements RowSource {

    private static final int ROW_CHARS_MAX = 16 << 20;

    @Override
    public RowReader open() throws IOException {
        return new ObjectRows(new RowLimit(text.open()));
    }

    @Override
    public List<String> description() {
        return List.of(text.file().name() + ": JSON Lines, " + text.charset());
    }

    @Override
    public String locate(long position) {
        return text.locate(position);
    }

    private final class ObjectRows implements RowReader {

        private final RowLimit input;
        private final JsonParser parser;

        ObjectRows(RowLimit input) {
            this.input = input;
            this.parser = RowValues.VALUE_READER.createParser(input);
        }

        @Override
        public @Nullable FileRow read() throws IOException {
            input.rowChars = 0;
            long line = 0;
            try {
                JsonToken token = parser.nextToken();
                while (isOuterBracket(token)) token = parser.nextToken();
                if (token == null) return null;
                line = parser.currentTokenLocation().getLineNr();
                if (token == JsonToken.START_OBJECT) return row(line);
                throw new IllegalArgumentException(
                        "expected an object such as {\"id\": 1, \"vector\": [0.1, 0.2]}, but found %s."
                                .formatted(quote(parser.getString())));
            } catch (IllegalArgumentException invalid) {
                throw text.error(
                        line == 0 ? currentLine() : line, String.valueOf(invalid.getMessage()));
            } catch (JacksonException malformed) {
                if (malformed.getCause() instanceof IOException cause) throw cause;
                // Jackson appends advice about its own configuration.
                String cause =
                        malformed instanceof UnexpectedEndOfInputException
                                ? "the file ends inside a value"
                                : malformed
                                        .getOriginalMessage()
                                        .replaceAll(
                                                "(?s)(: enable| \\(for | \\(start marker).*", "");
                throw text.error(
                        line == 0 ? currentLine() : line,
                        "invalid JSON (%s). Correct the row, or choose another format with --format."
                                .formatted(cause));
            }
        }

        private long currentLine() {
            return parser.currentLocation().getLineNr();
        }

        private boolean isOuterBracket(@Nullable JsonToken token) {
            return token == JsonToken.END_ARRAY
                    || (token == JsonToken.START_ARRAY
                            && parser.streamReadContext().getNestingDepth() == 1);
        }

        private FileRow row(long line) {
            RowId id = null;
            float[] vector = null;
            var fields = new LinkedHashMap<String, @Nullable Object>();
            boolean hasFields = false;
            for (String key = parser.nextName(); key != null; key = parser.nextName()) {
                parser.nextToken();
                if (names.isIgnored(key)) {
                    parser.skipChildren();
                } else if (names.isId(key)) {
                    if (id != null) throw ambiguous(key, "id");
                    id = RowValues.id(RowValues.VALUE_READER.readValue(parser));
                } else if (withVectors && names.isVector(key)) {
                    if (vector != null) throw ambiguous(key, "vector");
                    vector = RowValues.vector(parser);
                } else {
                    addFields(fields, key, RowValues.VALUE_READER.readValue(parser));
                    hasFields = true;
                }
            }
            if (withVectors && !vectorsOptional && vector == null) {
                throw new IllegalArgumentException(
                        "the row has no key %s. Name the key of the vector with --vector-column, or embed a text with --embed-field."
                                .formatted(quote(names.vectorNames().getFirst())));
            }
            if (id == null && names.id() != null) {
                throw new IllegalArgumentException(
                        "the row has no key %s. Check --id-column.".formatted(quote(names.id())));
            }
            return new FileRow(
                    line,
                    id,
                    vector == null ? new float[0] : vector,
                    hasFields ? RowValues.fields(fields) : null);
        }

        private void addFields(
                Map<String, @Nullable Object> fields, String key, @Nullable Object value) {
            if (ColumnNames.matches("fields", key) && value instanceof Map<?, ?> members) {
                members.forEach((name, member) -> addField(fields, String.valueOf(name), member));
            } else {
                addField(fields, key, value);
            }
        }

        private void addField(
                Map<String, @Nullable Object> fields, String name, @Nullable Object value) {
            if (fields.containsKey(name)) {
                throw new IllegalArgumentException(
                        "the field %s appears twice. Rename or remove one.".formatted(quote(name)));
            }
            fields.put(name, value);
        }

        private IllegalArgumentException ambiguous(String key, String role) {
            return new IllegalArgumentException(
                    "both %s and an earlier key could be the %s. Rename one, or choose with --%s-column."
                            .formatted(quote(key), role, role));
        }

        @Override
        public void close() {
            parser.close();
        }
    }

    /** Bounds the memory of one row. The count includes the parser's small read-ahead. */
    private static final class RowLimit extends FilterReader {

        private int rowChars;

        RowLimit(Reader in) {
            super(in);
        }

        @Override
        public int read(char[] buffer, int offset, int length) throws IOException {
            if (rowChars > ROW_CHARS_MAX) {
                throw new IllegalArgumentException(
                        "the row exceeds the limit of " + ROW_CHARS_MAX + " characters.");
            }
            int count = in.read(buffer, offset, length);
            rowChars += Math.max(0, count);
            return count;
        }
    }
}
