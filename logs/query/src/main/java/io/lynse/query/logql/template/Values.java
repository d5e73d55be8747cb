package io.lynse.query.logql.template;

import io.lynse.query.budget.QueryWork;
import io.lynse.query.logql.template.time.GoTime;
import io.lynse.query.logql.template.time.Zone;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/**
 * The types of a template's values: String (see {@link Utf8}), Boolean, Long, {@link TypedInteger},
 * Double, {@link GoTime}, {@link Zone}, {@link LabelMap}, {@link Struct} and {@link Nil}. JSON adds
 * List and SortedMap.
 */
final class Values {
    /** Go has two kinds of absent value, which differ only if a template reads a field of them. */
    enum Nil {
        /** The null result of a pipeline. Each of its fields is absent too. */
        ABSENT,

        /** A null or missing member of a JSON value. Reading a field of it is an error. */
        MEMBER
    }

    static final String NO_VALUE = "<no value>";

    private Values() {}

    /** Converts a value that a caller supplied. */
    static Object imported(Object value) {
        return value instanceof Instant instant ? GoTime.of(instant).in(Zone.UTC) : value;
    }

    /** Returns false for nil, false, zero, and an empty string, list or map. */
    static boolean isTrue(Object value) {
        return switch (value) {
            case String text -> !text.isEmpty();
            case Boolean truth -> truth;
            case Long number -> number != 0;
            case TypedInteger number -> number.value() != 0;
            case Double number -> number != 0;
            case List<?> list -> !list.isEmpty();
            case Map<?, ?> map -> !map.isEmpty();
            case LabelMap labels -> !labels.sorted().isEmpty();
            default -> !(value instanceof Nil);
        };
    }

    /** Returns the value of an integer of any type, or null. */
    static @Nullable Long integer(Object value) {
        if (value instanceof TypedInteger typed) return typed.value();
        return value instanceof Long number ? number : null;
    }

    /** Returns the entries of a map in the order of their keys, or null. */
    static @Nullable Map<?, ?> entries(Object value) {
        if (value instanceof LabelMap labels) return labels.sorted();
        return value instanceof Map<?, ?> map ? map : null;
    }

    /** Returns the value of a key, or null if the container is not a map. */
    static @Nullable Object member(Object container, String key) {
        if (container instanceof LabelMap labels) return labels.get(key);
        if (!(container instanceof Map<?, ?> map)) return null;
        QueryWork.count(16L * key.length());
        Object value = map.get(key);
        return value == null ? Nil.MEMBER : value;
    }

    static String typeName(Object value) {
        return switch (value) {
            case String _ -> "string";
            case Boolean _ -> "bool";
            case Long _ -> "int";
            case TypedInteger number -> number.type().goName;
            case Double _ -> "float64";
            case GoTime _ -> "time.Time";
            case Zone _ -> "*time.Location";
            case List<?> _ -> "[]interface {}";
            case Map<?, ?> _ -> "map[string]interface {}";
            case LabelMap _ -> "map[string]string";
            case Struct _ -> "struct";
            case Nil _ -> "<nil>";
            default -> throw new IllegalStateException("not a template value: " + value.getClass());
        };
    }
}
