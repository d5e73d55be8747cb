package io.lynse.events.model;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * One log event: a time, a raw line and named fields. An instance is a mutable buffer that is
 * reused from event to event, and it refers to the caller's byte arrays without copying them. All
 * text must be valid UTF-8. Not thread-safe.
 *
 * <p>{@link #HOST}, {@link #SOURCE} and {@link #SOURCE_TYPE} are ordinary string fields. {@link
 * #TIME}, {@link #RAW} and {@link #INDEX} are never fields.
 */
public final class LogEvent {
    public static final String TIME = "_time";
    public static final String RAW = "_raw";
    public static final String INDEX = "index";
    public static final String HOST = "host";
    public static final String SOURCE = "_source";
    public static final String SOURCE_TYPE = "_sourcetype";

    /** Up to this many fields, a linear search for a name is faster than a hash table. */
    private static final int LINEAR_SEARCH_FIELDS_MAX = 32;

    private static final byte[] NO_BYTES = {};

    /** One field. Its text is a slice of {@link #bytes}, which may be the array of the raw line. */
    public static final class Field {
        private String name = "";
        private int nameHash;
        private FieldType type = FieldType.STRING;
        private byte[] bytes = NO_BYTES;
        private int offset;
        private int length;

        public String name() {
            return name;
        }

        public FieldType type() {
            return type;
        }

        public byte[] bytes() {
            return bytes;
        }

        public int offset() {
            return offset;
        }

        public int length() {
            return length;
        }

        public Object value() {
            return type.decode(bytes, offset, length);
        }
    }

    private Field[] fields = {};
    private final Map<String, Field> byName = new HashMap<>();
    private int fieldCount;

    /** The fields from this index on refer to no text. */
    private int usedFields;

    /** Has the bit {@code nameHash % 64} of each field, so most absent names need no search. */
    private long nameFilter;

    /** Is the same for the next six bits of each hash. */
    private long secondNameFilter;

    private int labelSetStart = Integer.MAX_VALUE;
    private long timeNanos;
    private byte[] raw = NO_BYTES;
    private int rawOffset;
    private int rawLength;

    /** Starts a new event with the given raw line, no fields and time 0. */
    public LogEvent reset(byte[] bytes, int offset, int length) {
        setRaw(bytes, offset, length);
        timeNanos = 0;
        labelSetStart = Integer.MAX_VALUE;
        // Otherwise each unused field could keep the text of another event on the heap.
        for (int i = fieldCount; i < usedFields; i++) fields[i].bytes = NO_BYTES;
        usedFields = fieldCount;
        fieldCount = 0;
        nameFilter = 0;
        secondNameFilter = 0;
        if (!byName.isEmpty()) byName.clear();
        return this;
    }

    public LogEvent reset(String line) {
        byte[] bytes = line.getBytes(StandardCharsets.UTF_8);
        return reset(bytes, 0, bytes.length);
    }

    /** Replaces the raw line, and keeps the fields. */
    public LogEvent setRaw(byte[] bytes, int offset, int length) {
        raw = bytes;
        rawOffset = offset;
        rawLength = length;
        return this;
    }

    /** Sets the time, in nanoseconds since the Unix epoch. */
    public LogEvent setTime(long nanos) {
        timeNanos = nanos;
        return this;
    }

    /** Adds a field, or replaces the field with this name. */
    public LogEvent set(String name, FieldType type, byte[] bytes, int offset, int length) {
        Field existing = find(name);
        assign(existing == null ? newField(name) : existing, type, bytes, offset, length);
        return this;
    }

    public LogEvent set(String name, FieldType type, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        return set(name, type, bytes, 0, bytes.length);
    }

    /** Adds a field without a search. The event must have no field with this name. */
    public void add(String name, FieldType type, byte[] bytes, int offset, int length) {
        assign(newField(name), type, bytes, offset, length);
    }

    /**
     * Marks the fields that are added from now on as a label set, which the next event probably
     * repeats. This changes only the size of an {@link EventBatch}.
     */
    public LogEvent startLabelSet() {
        labelSetStart = fieldCount;
        return this;
    }

    /** Returns the index of the first field of the label set, or the number of fields. */
    int labelSetStart() {
        return Math.min(labelSetStart, fieldCount);
    }

    /** Removes the matching fields. The others keep their order. */
    public void removeIf(Predicate<Field> unwanted) {
        int kept = 0;
        for (int i = 0; i < fieldCount; i++) {
            Field field = fields[i];
            if (unwanted.test(field)) continue;
            if (kept != i) {
                fields[i] = fields[kept];
                fields[kept] = field;
            }
            kept++;
        }
        if (kept < fieldCount) byName.clear();
        usedFields = Math.max(usedFields, fieldCount);
        fieldCount = kept;
    }

    // Consecutive events mostly have the same names, types and array. These methods store a
    // reference only if it changes, because each such store runs the collector's write barrier.
    @SuppressWarnings("ReferenceEquality")
    private Field newField(String name) {
        if (fieldCount == fields.length) grow();
        Field field = fields[fieldCount++];
        if (field.name != name) {
            field.name = name;
            field.nameHash = name.hashCode();
        }
        nameFilter |= 1L << field.nameHash;
        secondNameFilter |= 1L << (field.nameHash >>> 6);
        return field;
    }

    private void grow() {
        fields = Arrays.copyOf(fields, Math.max(4, 2 * fieldCount));
        for (int i = fieldCount; i < fields.length; i++) fields[i] = new Field();
    }

    @SuppressWarnings("ReferenceEquality")
    private static void assign(Field field, FieldType type, byte[] bytes, int offset, int length) {
        if (field.type != type) field.type = type;
        if (field.bytes != bytes) field.bytes = bytes;
        field.offset = offset;
        field.length = length;
    }

    public @Nullable Field find(String name) {
        int hash = name.hashCode();
        long present = (nameFilter >>> hash) & (secondNameFilter >>> (hash >>> 6)) & 1;
        return present == 0 ? null : search(name, hash);
    }

    private @Nullable Field search(String name, int hash) {
        if (fieldCount > LINEAR_SEARCH_FIELDS_MAX) {
            for (int i = byName.size(); i < fieldCount; i++) byName.put(fields[i].name, fields[i]);
            return byName.get(name);
        }
        for (int i = 0; i < fieldCount; i++) {
            Field field = fields[i];
            if (field.nameHash == hash && field.name.equals(name)) return field;
        }
        return null;
    }

    public int fieldCount() {
        return fieldCount;
    }

    /** Returns the number of fields that this buffer keeps for reuse. */
    public int fieldCapacity() {
        return fields.length;
    }

    public Field field(int index) {
        return fields[Objects.checkIndex(index, fieldCount)];
    }

    /**
     * Returns the field's offset from the start of the raw line, or -1 if its text is not a slice
     * of the raw line.
     */
    @SuppressWarnings("ReferenceEquality") // a slice shares the array
    public int offsetInRaw(Field field) {
        boolean inside =
                field.bytes == raw
                        && field.offset >= rawOffset
                        && field.offset + field.length <= rawOffset + rawLength;
        return inside ? field.offset - rawOffset : -1;
    }

    public long timeNanos() {
        return timeNanos;
    }

    public byte[] rawBytes() {
        return raw;
    }

    public int rawOffset() {
        return rawOffset;
    }

    public int rawLength() {
        return rawLength;
    }

    public String raw() {
        return new String(raw, rawOffset, rawLength, StandardCharsets.UTF_8);
    }
}
