package io.lynse.tests.ledger;

import io.lynse.model.row.RowId;
import io.lynse.testkit.http.Api;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** A row as a read returned it. */
public record ObservedRow(RowId id, JsonNode vector, JsonNode fields, boolean deleted) {

    /**
     * Parses rows from API responses.
     *
     * @param triple {@code [vectors, ids, fields]}, as returned by {@code /head}
     * @param deleted the ids returned by {@code /list_deleted_ids}
     */
    public static List<ObservedRow> of(JsonNode triple, JsonNode deleted) {
        Set<RowId> tombstones = new HashSet<>();
        deleted.forEach(id -> tombstones.add(id(id)));
        var rows = new ArrayList<ObservedRow>();
        for (int i = 0; i < triple.get(1).size(); i++) {
            RowId id = id(triple.get(1).get(i));
            rows.add(
                    new ObservedRow(
                            id,
                            triple.get(0).get(i),
                            triple.get(2).get(i),
                            tombstones.contains(id)));
        }
        return rows;
    }

    /** Returns an id as a JSON value for a request. */
    public static Object json(RowId id) {
        return switch (id) {
            case RowId.IntId(long value) -> value;
            case RowId.TextId(String value) -> value;
        };
    }

    static RowId id(JsonNode json) {
        return json.isString() ? RowId.of(json.stringValue()) : RowId.of(json.longValue());
    }

    /** Returns the version that the row's fields claim. */
    Version version() {
        return new Version(id, fields.path("version").asInt(0), deleted);
    }

    /** Describes how the row differs from the content of its version, if it does. */
    Optional<String> corruption() {
        JsonNode expected = Api.JSON.valueToTree(version().fields());
        if (!fields.equals(Api.JSON.readTree(Api.JSON.writeValueAsString(expected)))) {
            return Optional.of("fields " + fields + ", expected " + expected);
        }
        float[] vector = version().vector();
        for (int i = 0; i < vector.length; i++) {
            if (this.vector.size() != vector.length
                    || (float) this.vector.get(i).doubleValue() != vector[i]) {
                return Optional.of(
                        "vector "
                                + this.vector
                                + ", expected component "
                                + i
                                + " to be "
                                + vector[i]);
            }
        }
        return Optional.empty();
    }
}
