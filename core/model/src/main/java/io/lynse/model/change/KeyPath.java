package io.lynse.model.change;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.row.RowId;

import java.util.Arrays;
import java.util.List;

/**
 * A position in the fields of a row. The empty path is the row's own object. Any other path starts
 * with a key.
 */
public record KeyPath(List<Segment> segments) {

    public static final int SEGMENTS_MAX = 64;

    public static final KeyPath ROOT = new KeyPath(List.of());

    /** One step of a path. */
    public sealed interface Segment {}

    /** The value of a key in an object. */
    public record Key(String name) implements Segment {
        public Key {
            if (!RowId.isUnicode(name)) throw invalid("a key must be valid Unicode");
        }
    }

    /** One element of an array, counted from 0. */
    public record Index(int index) implements Segment {
        public Index {
            if (index < 0) throw invalid("an array index cannot be negative: " + index);
        }
    }

    /** Every element of an array. */
    public record Every() implements Segment {}

    /**
     * Validates the path.
     *
     * @throws LynseException InvalidArgument if the path is too long or does not start with a key
     */
    public KeyPath {
        segments = List.copyOf(segments);
        if (segments.size() > SEGMENTS_MAX) {
            throw invalid("a path cannot have more than " + SEGMENTS_MAX + " segments");
        }
        if (!segments.isEmpty() && !(segments.getFirst() instanceof Key)) {
            throw invalid("a path must start with a key");
        }
    }

    /** Returns the path through nested objects with the given keys. */
    public static KeyPath of(String... keys) {
        return new KeyPath(Arrays.stream(keys).<Segment>map(Key::new).toList());
    }

    public boolean isRoot() {
        return segments.isEmpty();
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("path", reason));
    }
}
