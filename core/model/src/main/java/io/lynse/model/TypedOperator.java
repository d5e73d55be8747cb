package io.lynse.model;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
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
    ANY_GEO_RADIUS,
    ANY_GEO_BOX,
    ANY_OBJECT,
    VALUE_COUNT,
    IS_EMPTY,
    IS_NULL,
    HAS_ID,
    HAS_VECTOR,
    HAS_SPARSE,
    AT_LEAST;

    private static final Map<String, TypedOperator> BY_NAME =
            Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(Enum::name, each -> each));

    private final int formatLevel;

    TypedOperator() {
        this(FormatLevel.ROW_CHANGES);
    }

    TypedOperator(int formatLevel) {
        this.formatLevel = formatLevel;
    }

    /** Returns the first {@link FormatLevel} that has this operator. */
    public int formatLevel() {
        return formatLevel;
    }

    /** Returns the operator with this name in any case, or null if there is none. */
    public static @Nullable TypedOperator named(String name) {
        return BY_NAME.get(name.toUpperCase(Locale.ROOT));
    }

    /**
     * Returns the operator of each call in a filter. The result is exact for a valid filter:
     * strings, quoted names and fields with the name of an operator do not count.
     */
    static List<TypedOperator> callsIn(String filter) {
        var calls = new ArrayList<TypedOperator>();
        int at = 0;
        while (at < filter.length()) {
            int first = filter.codePointAt(at);
            if (first == '\'' || first == '"') {
                // A doubled quote ends one quoted run and starts the next.
                int end = filter.indexOf(first, at + 1);
                if (end < 0) break;
                at = end + 1;
            } else if (isNamePart(first)) {
                int start = at;
                while (at < filter.length() && isNamePart(filter.codePointAt(at))) {
                    at = filter.offsetByCodePoints(at, 1);
                }
                int end = at;
                while (at < filter.length() && filter.charAt(at) <= ' ') at++;
                if (filter.startsWith("(", at)
                        && named(filter.substring(start, end)) instanceof TypedOperator called) {
                    calls.add(called);
                }
            } else {
                at++;
            }
        }
        return calls;
    }

    /** Outside quotes, a valid filter has non-ASCII characters only in names. */
    private static boolean isNamePart(int character) {
        return character > 0x7f || character == '_' || Character.isLetterOrDigit(character);
    }
}
