package io.lynse.model.change;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.field.FieldFormatException;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Applies {@link FieldChange}s to the fields of rows, and limits the total work. An existing key
 * keeps its position, and a new key is appended. Log replay depends on these rules, so they cannot
 * change.
 */
@SuppressWarnings("unchecked") // decoded fields consist of mutable maps with string keys and lists
public final class FieldEditor {
    /** The limit for the bytes that one editor inserts into all its rows. */
    public static final long INSERTED_BYTES_MAX = 256 << 20;

    /** The limit for the values that the paths of one editor visit in all its rows. */
    public static final long VISITS_MAX = 50_000_000;

    /** The encoded size of a key's length, a type tag and a count. */
    private static final int NEW_KEY_BYTES = 9;

    /**
     * A path through every element of an array multiplies the size of a change. This counter stops
     * such a change before it exhausts the heap.
     */
    private long insertedBytes;

    private long totalInsertedBytes;
    private long visits;

    /** Like {@link FieldChange#apply}. It also throws once the rows together exceed a limit. */
    public byte[] apply(List<FieldChange> changes, byte[] record) {
        if (changes.isEmpty()) return record;
        insertedBytes = 0;
        Map<String, @Nullable Object> root = Fields.trusted(record).toMap();
        for (FieldChange change : changes) {
            switch (change) {
                case FieldChange.Set(KeyPath at, Fields values) -> set(root, at.segments(), values);
                case FieldChange.Overwrite(Fields values) -> root = values.toMap();
                case FieldChange.Remove(KeyPath path) -> remove(root, path.segments());
            }
        }
        byte[] result;
        try {
            result = Fields.of(root).encoded();
        } catch (FieldFormatException tooDeep) {
            throw invalid("the changed fields would be " + tooDeep.getMessage());
        }
        if (result.length > Math.max(record.length, FieldChange.RESULT_BYTES_MAX)) throw tooLarge();
        return result;
    }

    /** Returns the changed value, which is {@code target} itself if that has the right type. */
    private Object set(@Nullable Object target, List<KeyPath.Segment> path, Fields values) {
        countVisit();
        if (path.isEmpty()) {
            countInserted(values.encoded().length);
            Map<String, @Nullable Object> object = asObject(target);
            // Each target gets its own decoded values, because a later change can modify them.
            object.putAll(values.toMap());
            return object;
        }
        List<KeyPath.Segment> rest = path.subList(1, path.size());
        return switch (path.getFirst()) {
            case KeyPath.Key(String name) -> {
                Map<String, @Nullable Object> object = asObject(target);
                if (!object.containsKey(name)) countInserted(NEW_KEY_BYTES + (long) name.length());
                object.put(name, set(object.get(name), rest, values));
                yield object;
            }
            case KeyPath.Index(int index) -> {
                List<@Nullable Object> array = asArray(target);
                if (index < array.size()) array.set(index, set(array.get(index), rest, values));
                yield array;
            }
            case KeyPath.Every() -> {
                List<@Nullable Object> array = asArray(target);
                array.replaceAll(element -> set(element, rest, values));
                yield array;
            }
        };
    }

    private void remove(@Nullable Object target, List<KeyPath.Segment> path) {
        countVisit();
        List<KeyPath.Segment> rest = path.subList(1, path.size());
        switch (path.getFirst()) {
            case KeyPath.Key(String name) -> {
                if (!(target instanceof Map<?, ?> object)) return;
                if (rest.isEmpty()) {
                    object.remove(name);
                } else {
                    remove(object.get(name), rest);
                }
            }
            case KeyPath.Index(int index) -> {
                if (target instanceof List<?> array && !rest.isEmpty() && index < array.size()) {
                    remove(array.get(index), rest);
                }
            }
            case KeyPath.Every() -> {
                if (!(target instanceof List<?> array)) return;
                if (rest.isEmpty()) {
                    array.clear();
                } else {
                    for (Object element : array) remove(element, rest);
                }
            }
        }
    }

    private static Map<String, @Nullable Object> asObject(@Nullable Object value) {
        return value instanceof Map<?, ?> object
                ? (Map<String, @Nullable Object>) object
                : new LinkedHashMap<>();
    }

    private static List<@Nullable Object> asArray(@Nullable Object value) {
        return value instanceof List<?> array ? (List<@Nullable Object>) array : new ArrayList<>();
    }

    private void countInserted(long bytes) {
        insertedBytes += bytes;
        if (insertedBytes > FieldChange.RESULT_BYTES_MAX) throw tooLarge();
        totalInsertedBytes += bytes;
        if (totalInsertedBytes > INSERTED_BYTES_MAX) {
            throw invalid(
                    "the changes would insert more than "
                            + INSERTED_BYTES_MAX
                            + " bytes in total; change fewer rows per request");
        }
    }

    private void countVisit() {
        if (++visits > VISITS_MAX) {
            throw invalid(
                    "the paths of the changes would visit more than "
                            + VISITS_MAX
                            + " values; send fewer keys, or change fewer rows per request");
        }
    }

    private static LynseException tooLarge() {
        return invalid(
                "the changed fields of a row would exceed "
                        + FieldChange.RESULT_BYTES_MAX
                        + " bytes");
    }

    private static LynseException invalid(String reason) {
        return new LynseException(LynseError.invalid("fields", reason));
    }
}
