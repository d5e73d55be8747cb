package io.lynse.engine.inverted.field;

import io.lynse.model.change.KeyPath;
import io.lynse.model.change.KeyPath.Every;
import io.lynse.model.change.KeyPath.Index;
import io.lynse.model.change.KeyPath.Key;
import io.lynse.model.change.KeyPath.Segment;
import io.lynse.model.filter.PathSyntax;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntConsumer;

/**
 * The path of a typed filter operator, such as {@code a[].b}. Unlike a {@link FieldPath}, it can
 * descend into arrays, it distinguishes null from a missing value, and a top-level field with a
 * dotted name does not take precedence.
 *
 * @param root the first key
 * @param steps the later segments, without the length limit of a {@link KeyPath}
 */
public record ElementPath(String root, List<Segment> steps) {

    /** Represents a key that an object does not have. */
    public static final Object MISSING = new Object();

    private static final int BYTES_PER_STEP = 64;

    public ElementPath {
        steps = List.copyOf(steps);
    }

    /** Parses a path. Returns null if the text is not a path. */
    public static @Nullable ElementPath parse(String text) {
        List<Segment> segments = PathSyntax.parse(text);
        if (segments == null) return null;
        String root = ((Key) segments.getFirst()).name();
        return new ElementPath(root, segments.subList(1, segments.size()));
    }

    /** Returns the path that has the given {@link #text}. */
    public static ElementPath ofText(String text) {
        return Objects.requireNonNull(parse(text), "not a path");
    }

    public String text() {
        var segments = new ArrayList<>(steps);
        segments.addFirst(new Key(root));
        return PathSyntax.format(segments);
    }

    /** Returns this path with a final {@code []}, unless it already has one. */
    public ElementPath intoArray() {
        if (!steps.isEmpty() && steps.getLast() instanceof Every) return this;
        var longer = new ArrayList<>(steps);
        longer.add(new Every());
        return new ElementPath(root, longer);
    }

    /** Returns this path without its final {@code []}, or null if it has none. */
    public @Nullable ElementPath enclosingArray() {
        if (steps.isEmpty() || !(steps.getLast() instanceof Every)) return null;
        return new ElementPath(root, steps.subList(0, steps.size() - 1));
    }

    /** Returns this path followed by another. */
    public ElementPath resolve(ElementPath inner) {
        var longer = new ArrayList<>(steps);
        longer.add(new Key(inner.root));
        longer.addAll(inner.steps);
        return new ElementPath(root, longer);
    }

    /** Returns the field path with the same keys, or null if this path descends into an array. */
    public @Nullable FieldPath toFieldPath() {
        var keys = new ArrayList<>(List.of(root));
        for (Segment step : steps) {
            if (!(step instanceof Key(String name))) return null;
            keys.add(name);
        }
        return new FieldPath(keys);
    }

    /** Returns the number of key characters plus the number of steps. */
    public int length() {
        int length = root.length();
        for (Segment step : steps)
            length += 1 + (step instanceof Key(String name) ? name.length() : 0);
        return length;
    }

    public long heapBytes() {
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

    private static void descend(@Nullable Object value, Segment step, List<@Nullable Object> into) {
        switch (step) {
            case Key(String name) -> {
                if (value instanceof Map<?, ?> object && object.containsKey(name)) {
                    into.add(object.get(name));
                }
            }
            case Index(int index) -> {
                if (value instanceof List<?> array && index < array.size()) {
                    into.add(array.get(index));
                }
            }
            case Every() -> {
                if (value instanceof List<?> array) into.addAll(array);
            }
        }
    }
}
