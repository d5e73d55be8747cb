package io.lynse.model.filter;

import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * The filter functions that need {@link FormatLevel#ROW_CHANGES} or a later level. The engine
 * defines their meaning. They are listed here so that a coordinator can detect them without a
 * parser.
 */
public enum TypedOperator {
    ANY_IN,
    ANY_NOT_IN,
    ANY_RANGE,
    ANY_DATETIME,
    ANY_PREFIX,
    ANY_SUBSTRING,
    ANY_TEXT,
    TEXT_MATCH(FormatLevel.SCORERS),
    ANY_GEO_RADIUS,
    ANY_GEO_BOX,
    ANY_OBJECT,
    VALUE_COUNT,
    IS_EMPTY,
    IS_NULL,
    HAS_ID,
    HAS_VECTOR,
    HAS_SPARSE,
    ANY_UUID_IN(FormatLevel.SCORERS),
    ANY_UUID_NOT_IN(FormatLevel.SCORERS),
    ANY_GEO_POLYGON(FormatLevel.SCORERS),
    TENANT_IN(FormatLevel.SCORERS),
    IN_SLICE(FormatLevel.SCORERS),
    HAS_DIGEST(FormatLevel.SCORERS),
    AT_LEAST;

    private static final Map<String, TypedOperator> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Enum::name, each -> each));

    private final FormatLevel formatLevel;

    TypedOperator() {
        this(FormatLevel.ROW_CHANGES);
    }

    TypedOperator(FormatLevel formatLevel) {
        this.formatLevel = formatLevel;
    }

    /** Returns the first {@link FormatLevel} that has this operator. */
    public FormatLevel formatLevel() {
        return formatLevel;
    }

    /** Returns the operator with this name in any case, or null if there is none. */
    public static @Nullable TypedOperator named(String name) {
        return BY_NAME.get(name.toUpperCase(Locale.ROOT));
    }

    /** Returns whether the arguments can be a long {@linkplain FilterOutline.ValueList list}. */
    boolean takesList() {
        return switch (this) {
            case ANY_IN,
                    ANY_NOT_IN,
                    TENANT_IN,
                    ANY_UUID_IN,
                    ANY_UUID_NOT_IN,
                    ANY_GEO_POLYGON,
                    HAS_ID,
                    HAS_DIGEST ->
                    true;
            default -> false;
        };
    }
}
