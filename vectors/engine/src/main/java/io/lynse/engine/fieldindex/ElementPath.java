package io.lynse.engine.fieldindex;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The path of a typed filter operator, such as {@code a[].b}. Unlike a {@link FieldPath}, it can
 * descend into arrays, it distinguishes null from a missing value, and a top-level field with a
 * dotted name does not take precedence.
 *
 * @param root the first key
 */
public record ElementPath(String root, List<Step> steps) {

    /** Represents a key that an object does not have. */
    public static final Object MISSING = new Object();

    private static final String KEY = "(?:([\\p{IsAlphabetic}\\p{N}_-]++)|\"([^\"\\\\]*+)\")";
    private static final Pattern ROOT = Pattern.compile(KEY);
    private static final Pattern STEP = Pattern.compile("\\." + KEY + "|\\[([0-9]*+)]");
    private static final BigInteger POSITION_MAX = BigInteger.valueOf(Integer.MAX_VALUE);

    private static final int BYTES_PER_STEP = 64;

    /** One step after the first key. */
    public sealed interface Step {}

    private record Key(String name) implements Step {}

    private record Position(int index) implements Step {}

    private record EachElement() implements Step {}

    public ElementPath {
        steps = List.copyOf(steps);
    }

    /** Parses a path. Returns null if the text is not a path. */
    public static @Nullable ElementPath parse(String text) {
        Matcher matcher = ROOT.matcher(text);
        if (!matcher.lookingAt()) return null;
        String root = key(matcher);
        var steps = new ArrayList<Step>();
        for (int at = matcher.end(); at < text.length(); at = matcher.end()) {
            if (!matcher.usePattern(STEP).region(at, text.length()).lookingAt()) return null;
            String digits = matcher.group(3);
            if (digits == null) {
                steps.add(new Key(key(matcher)));
            } else if (digits.isEmpty()) {
                steps.add(new EachElement());
            } else {
                steps.add(new Position(new BigInteger(digits).min(POSITION_MAX).intValue()));
            }
        }
        return new ElementPath(root, steps);
    }

    private static String key(Matcher matcher) {
        return matcher.group(1) != null ? matcher.group(1) : matcher.group(2);
    }

    /** Returns this path with a final {@code []}, unless it already has one. */
    public ElementPath intoArray() {
        if (!steps.isEmpty() && steps.getLast() instanceof EachElement) return this;
        var longer = new ArrayList<>(steps);
        longer.add(new EachElement());
        return new ElementPath(root, longer);
    }

    /** Returns the number of key characters plus the number of steps. */
    public int length() {
        int length = root.length();
        for (Step step : steps)
            length += 1 + (step instanceof Key(String name) ? name.length() : 0);
        return length;
    }

    long heapBytes() {
        return (steps.size() + 1L) * BYTES_PER_STEP + (long) length() * Character.BYTES;
    }

    /**
     * Returns the values at this path, including nulls.
     *
     * @param first the value of the first key, or {@link #MISSING}
     * @param cost receives the number of values that each step visits
     */
    public List<@Nullable Object> values(@Nullable Object first, IntConsumer cost) {
        var values = new ArrayList<@Nullable Object>(1);
        if (!MISSING.equals(first)) values.add(first);
        for (int i = 0; i < steps.size() && !values.isEmpty(); i++) {
            var next = new ArrayList<@Nullable Object>(values.size());
            for (Object value : values) descend(value, steps.get(i), next);
            cost.accept(next.size());
            values = next;
        }
        return values;
    }

    /** Like {@link #values}, but replaces each array with its elements. Inner arrays remain. */
    public List<@Nullable Object> elements(@Nullable Object first, IntConsumer cost) {
        var elements = new ArrayList<@Nullable Object>(1);
        for (Object value : values(first, cost)) {
            if (value instanceof List<?> array) {
                elements.addAll(array);
            } else {
                elements.add(value);
            }
        }
        cost.accept(elements.size());
        return elements;
    }

    private static void descend(@Nullable Object value, Step step, List<@Nullable Object> into) {
        switch (step) {
            case Key(String name) -> {
                if (value instanceof Map<?, ?> object && object.containsKey(name)) {
                    into.add(object.get(name));
                }
            }
            case Position(int index) -> {
                if (value instanceof List<?> array && index < array.size()) {
                    into.add(array.get(index));
                }
            }
            case EachElement() -> {
                if (value instanceof List<?> array) into.addAll(array);
            }
        }
    }
}
