package io.lynse.query.expression;

import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Converts between a value and its elements. A multivalue is a List without nulls and without
 * nested lists. The aggregates {@code values} and {@code list} also give a List of one element.
 */
public final class Multivalues {
    /** The longest line cannot hold a JSON array with more elements. */
    public static final int ELEMENTS_MAX = 1 << 19;

    private static final JsonPath EVERY_ELEMENT = JsonPath.parse("{}");

    private static final long PAIRS_MAX = 1L << 26;

    /** A reference in a list that grows, and in its final copy. */
    static final int SLOT_BYTES = 8;

    private static final int DISTINCT_ELEMENT_BYTES = 96;

    /** A test that can be unknown. */
    interface PairTest {
        @Nullable Boolean test(Object left, Object right);
    }

    /** Collects elements within the limits. Not thread-safe. */
    static final class Builder {
        private final List<Object> elements = new ArrayList<>();
        private long chars;

        /** Adds all elements of a value. */
        void add(@Nullable Object value) {
            chars += chars(value);
            requireChars(chars);
            QueryWork.allocate(SLOT_BYTES + QueryBudget.sizeOf(value));
            elements.addAll(elements(value));
            requireWithinLimit(elements.size());
        }

        @Nullable Object build() {
            return of(elements);
        }
    }

    private Multivalues() {}

    /** Joins the texts of the elements. Throws QUERY_MEMORY_EXCEEDED if the result is too long. */
    public static String join(List<Object> elements, String delimiter) {
        var text = new StringBuilder();
        for (int i = 0; i < elements.size(); i++) {
            text.append(i == 0 ? "" : delimiter).append(Values.text(elements.get(i)));
            TextFunctions.requireWithinLimit(text.length());
        }
        return text.toString();
    }

    /** Returns the element of a List of one, and any other value unchanged. */
    public static Object single(Object value) {
        return value instanceof List<?> list && list.size() == 1 ? list.getFirst() : value;
    }

    /** Keeps the first of the elements that have the same {@link Values#groupKey}. */
    public static List<Object> distinct(List<Object> elements) {
        QueryWork.requireRoom(DISTINCT_ELEMENT_BYTES * (long) elements.size());
        var seen = new HashSet<@Nullable Object>();
        return elements.stream().filter(element -> seen.add(Values.groupKey(element))).toList();
    }

    /** Applies a function to each element, and drops the nulls among the results. */
    public static @Nullable Object map(Object value, Function<Object, @Nullable Object> function) {
        if (!(value instanceof List<?> list)) return function.apply(value);
        var results = new Builder();
        for (Object element : list) {
            long mark = QueryWork.mark();
            Object result = function.apply(element);
            QueryWork.releaseTo(mark);
            results.add(result);
        }
        return results.build();
    }

    static boolean any(Object value, Predicate<Object> test) {
        if (!(value instanceof List<?> list)) return test.test(value);
        for (Object element : list) {
            if (test.test(element)) return true;
        }
        return false;
    }

    /** Combines the tests of all pairs of elements as {@code or} does. */
    static @Nullable Boolean anyPair(Object left, Object right, PairTest test) {
        if (!(left instanceof List) && !(right instanceof List)) return test.test(left, right);
        if ((long) elements(left).size() * elements(right).size() > PAIRS_MAX) {
            throw new QueryException(
                    QueryException.Code.QUERY_TOO_LARGE,
                    "A test of two multivalues has more than " + PAIRS_MAX + " pairs of elements.",
                    "Filter the values first.");
        }
        boolean unknown = false;
        for (Object a : elements(left)) {
            for (Object b : elements(right)) {
                QueryWork.count(16);
                Boolean result = test.test(a, b);
                if (result == null) unknown = true;
                else if (result) return true;
            }
        }
        return unknown ? null : false;
    }

    /** Bounds the text in one multivalue, or in the arguments of one call. */
    static void requireChars(long chars) {
        if (chars <= Row.COMPUTED_CHARS_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "The values of one function exceed the limit of "
                        + Row.COMPUTED_CHARS_MAX
                        + " characters.",
                "Filter the values first, or shorten them with substr.");
    }

    /**
     * Returns null for no elements, the element for one, and otherwise an immutable List. Throws
     * QUERY_MEMORY_EXCEEDED if there are too many elements.
     */
    public static @Nullable Object of(List<?> elements) {
        if (elements.size() < 2) return elements.isEmpty() ? null : elements.getFirst();
        requireWithinLimit(elements.size());
        return List.copyOf(elements);
    }

    /** Returns no elements for null, and one for a value that is not a List. Do not modify them. */
    @SuppressWarnings("unchecked")
    public static List<Object> elements(@Nullable Object value) {
        if (value == null) return List.of();
        if (value instanceof List<?> list) QueryWork.count(16L * list.size());
        return value instanceof List<?> list ? (List<Object>) list : List.of(value);
    }

    /**
     * Is like {@link #elements}, but also splits the JSON text of an array, and skips its nulls.
     */
    public static List<Object> elementsOrJsonArray(@Nullable Object value) {
        if (value instanceof String text && text.startsWith("[") && text.endsWith("]")) {
            List<Object> elements = EVERY_ELEMENT.readAll(text);
            if (elements != null) return elements;
        }
        return elements(value);
    }

    /** Throws QUERY_MEMORY_EXCEEDED if a multivalue cannot have this many elements. */
    public static void requireWithinLimit(long elements) {
        if (elements <= ELEMENTS_MAX) return;
        throw new QueryException(
                QueryException.Code.QUERY_MEMORY_EXCEEDED,
                "A computed multivalue has more than the limit of " + ELEMENTS_MAX + " elements.",
                "Filter the values first.");
    }

    /** Returns the characters of a value's strings, plus one for each element of a List. */
    static long chars(@Nullable Object value) {
        if (value instanceof String text) return text.length();
        long chars = 0;
        if (value instanceof List<?> list) {
            for (Object element : list) chars += 1 + chars(element);
        }
        return chars;
    }
}
