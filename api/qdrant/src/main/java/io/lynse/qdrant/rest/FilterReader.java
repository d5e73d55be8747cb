package io.lynse.qdrant.rest;

import io.lynse.model.field.Timestamp;
import io.qdrant.client.grpc.Common;
import io.qdrant.client.grpc.Common.DatetimeRange;
import io.qdrant.client.grpc.Common.FieldCondition;
import io.qdrant.client.grpc.Common.Filter;

import java.time.Instant;
import java.util.List;

/** Reads filters, in which the keys of an object determine the kind of condition. */
final class FilterReader {
    private static final List<String> CLAUSES = List.of("should", "min_should", "must", "must_not");
    private static final List<String> MATCHES =
            List.of("value", "text", "text_any", "phrase", "prefix", "substring", "any", "except");
    private static final List<String> BOUNDS = List.of("lt", "gt", "gte", "lte");

    private FilterReader() {}

    static void read(Filter.Builder filter, JsonNode json) {
        json.allowOnly(CLAUSES);
        RequestReader.members(filter, json);
        if (json.isStrict() && filter.getAllFields().isEmpty()) refuseEmptyLists(json);
    }

    /**
     * Rejects a filter without conditions that a client built from an empty list of values. The
     * message cannot show such a list. Clients send an empty {@code must} to select all points.
     */
    private static void refuseEmptyLists(JsonNode filter) {
        for (String clause : List.of("should", "must_not")) {
            if (filter.has(clause)) {
                throw filter.invalid(
                        "`"
                                + clause
                                + "` is empty, and the filter has no other condition. To select all"
                                + " points, send a filter without clauses.");
            }
        }
    }

    static void read(Common.Condition.Builder condition, JsonNode json) {
        if (json.has("key")) {
            FieldCondition.Builder field = condition.getFieldBuilder();
            RequestReader.members(field, json);
            if (json.has("range")) range(field, json.get("range"));
        } else if (CLAUSES.containsAll(json.object().keySet())) {
            read(condition.getFilterBuilder(), json);
        } else if (JsonMapping.of(Common.Condition.getDescriptor()).alternatives().stream()
                .anyMatch(json::has)) {
            RequestReader.members(condition, json);
        } else {
            String unknown =
                    json.keys().stream()
                            .filter(key -> !CLAUSES.contains(key))
                            .findFirst()
                            .orElseThrow();
            throw json.invalid(
                    "unknown field `"
                            + JsonNode.abridged(unknown)
                            + "`, expected a filter, or a condition with one of `key`, `is_empty`,"
                            + " `is_null`, `has_id`, `has_vector`, `slice`, `nested`");
        }
    }

    static void read(Common.Match.Builder match, JsonNode json) {
        json.allowOnlyIfStrict(MATCHES);
        List<String> kinds = MATCHES.stream().filter(json::has).toList();
        if (kinds.size() != 1) throw json.invalid("expected exactly " + JsonNode.oneOf(MATCHES));
        String kind = kinds.getFirst();
        JsonNode operand = json.get(kind);
        if (kind.equals("substring")) {
            match.setSubstringBytes(operand.utf8());
            return;
        }
        String field =
                switch (kind) {
                    case "value" ->
                            switch (operand.value()) {
                                case String _ -> "keyword";
                                case Long _ -> "integer";
                                case Boolean _ -> "boolean";
                                case null, default ->
                                        throw operand.wrongType("a string, an i64 or a boolean");
                            };
                    case "any" -> listField(operand);
                    case "except" -> "except_" + listField(operand);
                    default -> kind;
                };
        RequestReader.set(match, field, operand);
    }

    private static String listField(JsonNode list) {
        return list.value() instanceof List<?> values
                        && !values.isEmpty()
                        && values.getFirst() instanceof Number
                ? "integers"
                : "keywords";
    }

    private static void range(FieldCondition.Builder field, JsonNode json) {
        if (BOUNDS.stream().noneMatch(bound -> json.get(bound).isString())) {
            RequestReader.members(field.getRangeBuilder(), json);
            return;
        }
        json.allowOnlyIfStrict(BOUNDS);
        DatetimeRange.Builder range = field.getDatetimeRangeBuilder();
        for (String bound : BOUNDS) {
            if (json.has(bound)) {
                range.setField(
                        DatetimeRange.getDescriptor().findFieldByName(bound),
                        timestamp(json.get(bound)));
            }
        }
    }

    static com.google.protobuf.Timestamp timestamp(JsonNode json) {
        Timestamp time = Timestamp.parse(json.string());
        if (time == null) {
            throw json.invalid(
                    "'"
                            + JsonNode.abridged(json.string())
                            + "' does not match accepted datetime format (RFC3339). Example:"
                            + " 2014-01-01T00:00:00Z");
        }
        // Protobuf has no leap seconds, so a leap second becomes the next second.
        Instant instant = Instant.ofEpochSecond(time.epochSeconds(), time.nanos());
        return com.google.protobuf.Timestamp.newBuilder()
                .setSeconds(instant.getEpochSecond())
                .setNanos(instant.getNano())
                .build();
    }
}
