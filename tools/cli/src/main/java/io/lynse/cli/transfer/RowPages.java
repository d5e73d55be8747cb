package io.lynse.cli.transfer;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.client.HttpStatusException;
import io.lynse.cli.rowfile.FileRow;
import io.lynse.cli.rowfile.RowValues;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.type.TypeReference;
import tools.jackson.databind.ObjectReader;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads the live rows of a collection page by page, in insertion order. */
final class RowPages {

    /** The size of a response at which pages stop growing. */
    private static final long PAGE_BYTES = 8 << 20;

    private static final int FIRST_PAGE_ROWS = 8;
    private static final ObjectReader FIELDS_READER =
            RowValues.VALUE_READER.forType(
                    new TypeReference<List<Map<String, @Nullable Object>>>() {});

    private final RemoteCollection collection;
    private final Map<String, Object> parameters = new HashMap<>();
    private int rowsMax;
    private int pageRows;
    private boolean hasNext = true;

    RowPages(RemoteCollection collection, Map<String, Object> filter, int rowsMax) {
        this.collection = collection;
        this.rowsMax = rowsMax;
        this.pageRows = Math.min(FIRST_PAGE_ROWS, rowsMax);
        parameters.putAll(filter);
        parameters.put("include_deleted", false);
    }

    boolean hasNext() {
        return hasNext;
    }

    List<FileRow> next() {
        byte[] response = fetch();
        parameters.remove("cursor");
        List<FileRow> rows = null;
        try (JsonParser parser = RowValues.VALUE_READER.createParser(response)) {
            while (parser.nextToken() != null) {
                if (parser.currentToken() != JsonToken.PROPERTY_NAME) continue;
                String name = parser.currentName();
                JsonToken value = parser.nextToken();
                if (name.equals("result")) rows = rows(parser);
                if (name.equals("next_cursor") && value == JsonToken.VALUE_STRING) {
                    parameters.put("cursor", parser.getString());
                }
            }
        } catch (JacksonException | IllegalArgumentException malformed) {
            throw new CommandFailedException(
                    "the response of /query_vectors is invalid: " + malformed.getMessage(),
                    malformed);
        }
        if (rows == null)
            throw new CommandFailedException(
                    "the response of /query_vectors has no rows. Check --url.");
        hasNext = parameters.containsKey("cursor");
        pageRows = Math.clamp(PAGE_BYTES * rows.size() / response.length, 1, rowsMax);
        return rows;
    }

    private byte[] fetch() {
        while (true) {
            parameters.put("limit", pageRows);
            try {
                return collection.callForBytes("/query_vectors", parameters);
            } catch (HttpStatusException failure) {
                if (!failure.isTooLarge() || pageRows == 1) throw failure;
                pageRows /= 2;
                rowsMax = pageRows;
            }
        }
    }

    /** Reads the triple {@code [vectors, ids, fields]}. */
    private static List<FileRow> rows(JsonParser parser) {
        var vectors = new ArrayList<float[]>();
        parser.nextToken();
        while (parser.nextToken() == JsonToken.START_ARRAY) vectors.add(RowValues.vector(parser));
        parser.nextToken();
        List<Object> ids = RowValues.VALUE_READER.readValue(parser);
        parser.nextToken();
        List<Map<String, @Nullable Object>> fields = FIELDS_READER.readValue(parser);
        if (ids.size() != vectors.size() || fields.size() != vectors.size()) {
            throw new IllegalArgumentException("the numbers of vectors, ids and fields differ");
        }
        var rows = new ArrayList<FileRow>();
        for (int i = 0; i < ids.size(); i++) {
            rows.add(
                    new FileRow(
                            0,
                            RowValues.id(ids.get(i)),
                            vectors.get(i),
                            RowValues.fields(fields.get(i))));
        }
        return rows;
    }
}
