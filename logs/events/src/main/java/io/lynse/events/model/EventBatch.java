package io.lynse.events.model;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;

/**
 * An immutable sequence of encoded events of one stream. Batches are part of log entries, so the
 * format must stay readable. Numbers are unsigned LEB128 varints unless stated otherwise.
 *
 * <pre>
 * batch  = nameCount { length name } [ 0 setCount { set } ] eventCount { event }
 * set    = eventCount fieldCount { field }
 * event  = time (8 bytes, little-endian nanoseconds)  rawLength raw  fieldCount { field }
 * field  = tag length ( offset | text )
 * tag    = nameIndex * 8 + inRaw * 4 + code of the FieldType
 * </pre>
 *
 * If {@code inRaw} is 1, the text is the slice of the raw line at {@code offset}. Otherwise the
 * text follows.
 *
 * <p>The label sets divide the events into consecutive ranges. Each event has the fields of its set
 * after its own. No field of a set has {@code inRaw}. Only one entry type allows label sets.
 */
public final class EventBatch {
    static final int IN_RAW = 4;
    static final int TAG_BITS = 3;

    private static final int EVENT_BYTES_MIN = Long.BYTES + 2;

    private static final int[] NO_SETS = {};

    private final byte[] bytes;
    private final String[] names;
    private final int count;

    /** The start of each event, followed by the length of the batch. */
    private final int[] eventOffsets;

    /** The position of each label set's field count, and the index after its last event. */
    private int[] setOffsets = NO_SETS;

    private int[] setEnds = NO_SETS;

    private long sharedBytes;
    private long rawBytes;
    private long minTimeNanos = Long.MAX_VALUE;
    private long maxTimeNanos = Long.MIN_VALUE;

    private volatile @Nullable ValueHashes recentHashes;

    /**
     * Two bits for each of the first names: whether {@link #isUncolouredInEveryEvent} is known, and
     * its result. If concurrent updates lose a result, it is computed again.
     */
    private volatile long uncolouredStates;

    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record ValueHashes(String field, int[] hashes) {}

    private EventBatch(byte[] bytes) {
        this.bytes = bytes;
        var in = new Reader(0);
        names = new String[in.length()];
        for (int i = 0; i < names.length; i++) {
            int length = in.length();
            names[i] = new String(bytes, in.skip(length), length, StandardCharsets.UTF_8);
        }
        int events = in.length();
        if (events == 0 && in.position < bytes.length) {
            int covered = verifySets(in);
            events = in.length();
            if (events != covered) throw malformed("the label sets do not match the events");
        }
        count = events;
        Objects.checkIndex(count, bytes.length / EVENT_BYTES_MIN + 1);
        eventOffsets = new int[count + 1];
        eventOffsets[0] = in.position;
        for (int event = 0; event < count; event++) eventOffsets[event + 1] = in.verifyEvent();
        if (in.position != bytes.length) throw malformed("bytes follow the last event");
    }

    /** Returns the number of events that the sets cover. */
    private int verifySets(Reader in) {
        int sets = in.length();
        if (sets == 0 || sets > bytes.length / EVENT_BYTES_MIN)
            throw malformed("the number of label sets is out of range");
        setOffsets = new int[sets];
        setEnds = new int[sets];
        int covered = 0;
        for (int set = 0; set < sets; set++) {
            int events = in.length();
            if (events == 0) throw malformed("a label set has no events");
            covered += Objects.checkIndex(events, bytes.length - covered);
            setEnds[set] = covered;
            setOffsets[set] = in.position;
            for (int fields = in.length(); fields > 0; fields--) {
                int tag = in.varint();
                Objects.checkIndex(tag >>> TAG_BITS, names.length);
                if ((tag & IN_RAW) != 0) throw malformed("a label set refers to a line");
                in.skip(in.varint());
            }
            sharedBytes += (long) (events - 1) * (in.position - setOffsets[set]);
        }
        return covered;
    }

    /**
     * Verifies the structure of a batch. The array is not copied, and must not be modified.
     *
     * @throws IllegalArgumentException if the batch is malformed
     */
    public static EventBatch parse(byte[] bytes) {
        try {
            return new EventBatch(bytes);
        } catch (IndexOutOfBoundsException truncated) {
            throw malformed("a length or an index is out of range");
        }
    }

    public int count() {
        return count;
    }

    /** Returns the total length of the raw lines. */
    public long rawBytes() {
        return rawBytes;
    }

    public int encodedBytes() {
        return bytes.length;
    }

    /** Returns the heap that the offsets of the events and {@link #valueHashes} can take. */
    public long indexBytes() {
        return 2L * Integer.BYTES * (count + setEnds.length);
    }

    /** Returns the approximate size that the batch would have without label sets. */
    public long expandedBytes() {
        return bytes.length + sharedBytes;
    }

    public boolean hasLabelSets() {
        return setEnds.length > 0;
    }

    /** Returns the index after the last event that shares a label set with this one. */
    public int labelSetEnd(int event) {
        return hasLabelSets() ? setEnds[setOf(event)] : count;
    }

    private int setOf(int event) {
        int found = Arrays.binarySearch(setEnds, event);
        return found >= 0 ? found + 1 : -found - 1;
    }

    /** Returns a reader at the field count of an event's label set. The batch must have sets. */
    Reader labelSetReader(int event) {
        return new Reader(setOffsets[setOf(event)]);
    }

    /** Fills {@code into} with an empty line, and the fields of an event's label set. */
    public LogEvent readLabelSet(int event, LogEvent into) {
        into.reset(bytes, 0, 0);
        if (hasLabelSets()) labelSetReader(event).addFields(into, 0, 0);
        return into;
    }

    /** Returns the number of distinct field names, which the batch keeps as strings. */
    public int fieldNameCount() {
        return names.length;
    }

    public long minTimeNanos() {
        return minTimeNanos;
    }

    public long maxTimeNanos() {
        return maxTimeNanos;
    }

    /** Returns the encoded batch, which the caller must not modify. */
    public byte[] bytes() {
        return bytes;
    }

    public Reader reader() {
        return reader(0);
    }

    /** Returns a reader that starts at the event with this index. */
    public Reader reader(int firstEvent) {
        var reader = new Reader(eventOffsets[firstEvent]);
        reader.read = firstEvent;
        return reader;
    }

    /** Returns the start of an event in {@link #bytes}. The index may be {@link #count}. */
    public int offsetOf(int event) {
        return eventOffsets[event];
    }

    /** Returns the index of the event that contains a position of {@link #bytes}. */
    public int eventAt(int offset) {
        int found = Arrays.binarySearch(eventOffsets, offset);
        return found >= 0 ? found : -found - 2;
    }

    public long timeNanos(int event) {
        return ByteWords.get(bytes, eventOffsets[event]);
    }

    /** Fills {@code into} with the raw line of an event, without its time and its fields. */
    public LogEvent readRaw(int event, LogEvent into) {
        var in = new Reader(eventOffsets[event] + Long.BYTES);
        int length = in.varint();
        return into.reset(bytes, in.position, length);
    }

    /** Receives the value of a field. Its text is a slice of {@link #bytes}. */
    public interface StoredValueConsumer {
        void accept(int event, FieldType type, int offset, int length);
    }

    /** Passes the value of each event that has the field to the consumer. */
    public void forEachValue(String field, StoredValueConsumer consumer) {
        int nameIndex = indexOfName(field);
        for (int event = 0; nameIndex >= 0 && event < count; event++)
            findValue(event, nameIndex, consumer);
    }

    /** Receives a text, which is a slice of {@link #bytes}. */
    public interface TextConsumer {
        void accept(byte[] bytes, int from, int to);
    }

    /** Passes each raw line to the consumer, and each value that is not a slice of its line. */
    public void forEachText(TextConsumer consumer) {
        for (int offset : setOffsets) forEachValue(new Reader(offset), consumer);
        for (int event = 0; event < count; event++) forEachText(event, consumer);
    }

    private void forEachText(int event, TextConsumer consumer) {
        var in = new Reader(eventOffsets[event] + Long.BYTES);
        consumer.accept(bytes, in.skip(in.varint()), in.position);
        forEachValue(in, consumer);
    }

    private void forEachValue(Reader in, TextConsumer consumer) {
        for (int fields = in.varint(); fields > 0; fields--) {
            int tag = in.varint();
            int length = in.varint();
            if ((tag & IN_RAW) == 0) consumer.accept(bytes, in.skip(length), in.position);
            else in.varint();
        }
    }

    public List<String> fieldNames() {
        return List.of(names);
    }

    /** Returns the index of a field's name, or -1 if no event has the field. */
    public int indexOfName(String field) {
        return Arrays.asList(names).indexOf(field);
    }

    /** Passes an event's value to the consumer, if the event has the field with this index. */
    public void findValue(int event, int nameIndex, StoredValueConsumer consumer) {
        var in = new Reader(eventOffsets[event] + Long.BYTES);
        int rawOffset = in.skip(in.varint());
        if (!findValue(in, rawOffset, event, nameIndex, consumer) && hasLabelSets())
            findValue(labelSetReader(event), 0, event, nameIndex, consumer);
    }

    private static boolean findValue(
            Reader in, int rawOffset, int event, int nameIndex, StoredValueConsumer consumer) {
        for (int fields = in.varint(); fields > 0; fields--) {
            int tag = in.varint();
            int length = in.varint();
            int offset = (tag & IN_RAW) == 0 ? in.skip(length) : rawOffset + in.varint();
            if (tag >>> TAG_BITS != nameIndex) continue;
            consumer.accept(event, FieldType.of(tag & (IN_RAW - 1)), offset, length);
            return true;
        }
        return false;
    }

    /**
     * Returns the {@link ByteWords#caselessHash} of each event's value of a field, or 0 if the
     * event lacks the field. The batch keeps the array of the last field, because lookups by id
     * repeat. The caller must not modify the array.
     */
    public int[] valueHashes(String field) {
        ValueHashes recent = recentHashes;
        if (recent != null && recent.field.equals(field)) return recent.hashes;
        var hashes = new int[count];
        forEachValue(
                field,
                (event, _, offset, length) ->
                        hashes[event] = ByteWords.caselessHash(bytes, offset, length));
        recentHashes = new ValueHashes(field, hashes);
        return hashes;
    }

    /** Returns true only if every event has the field, and no value has an ANSI escape sequence. */
    public boolean isUncolouredInEveryEvent(String field) {
        int shift = 2 * indexOfName(field);
        if (shift < 0 || shift >= Long.SIZE) return false;
        long states = uncolouredStates;
        if (((states >>> shift) & 1) == 0) {
            var uncoloured = new int[1];
            forEachValue(
                    field,
                    (_, _, offset, length) -> {
                        if (!ReadableText.hasAnsi(bytes, offset, length)) uncoloured[0]++;
                    });
            states |= (uncoloured[0] == count ? 3L : 1L) << shift;
            uncolouredStates = states;
        }
        return ((states >>> shift) & 2) != 0;
    }

    /** Reads the events in order. Not thread-safe. */
    public final class Reader {
        private int position;
        private int read;

        private Reader(int position) {
            this.position = position;
        }

        /** Fills {@code event} with the next event. Returns false at the end of the batch. */
        public boolean next(LogEvent event) {
            if (read == count) return false;
            read++;
            long time = time();
            int rawLength = length();
            int rawOffset = skip(rawLength);
            addFields(event.reset(bytes, rawOffset, rawLength).setTime(time), rawOffset, rawLength);
            if (hasLabelSets()) labelSetReader(read - 1).addFields(event, 0, 0);
            return true;
        }

        private void addFields(LogEvent event, int rawOffset, int rawLength) {
            for (int fields = length(); fields > 0; fields--) {
                int tag = varint();
                int length = varint();
                int offset =
                        (tag & IN_RAW) == 0
                                ? skip(length)
                                : rawOffset
                                        + Objects.checkFromIndexSize(varint(), length, rawLength);
                event.add(
                        names[tag >>> TAG_BITS],
                        FieldType.of(tag & (IN_RAW - 1)),
                        bytes,
                        offset,
                        length);
            }
        }

        /** Checks the next event, adds it to the batch's totals, and returns its end. */
        private int verifyEvent() {
            long time = time();
            minTimeNanos = Math.min(minTimeNanos, time);
            maxTimeNanos = Math.max(maxTimeNanos, time);
            int rawLength = length();
            skip(rawLength);
            rawBytes += rawLength;
            for (int fields = length(); fields > 0; fields--) {
                int tag = varint();
                Objects.checkIndex(tag >>> TAG_BITS, names.length);
                int length = varint();
                if ((tag & IN_RAW) == 0) skip(length);
                else Objects.checkFromIndexSize(varint(), length, rawLength);
            }
            return position;
        }

        private long time() {
            return ByteWords.get(bytes, skip(Long.BYTES));
        }

        /** Returns the position before the skipped bytes. */
        int skip(int length) {
            int start = Objects.checkFromIndexSize(position, length, bytes.length);
            position += length;
            return start;
        }

        /** Reads a length or a count, which cannot exceed the size of the batch. */
        private int length() {
            return Objects.checkIndex(varint(), bytes.length + 1);
        }

        int varint() {
            int value = bytes[position++];
            if (value >= 0) return value;
            int second = bytes[position++];
            value = (value & 0x7F) | ((second & 0x7F) << 7);
            return second >= 0 ? value : finishVarint(value);
        }

        private int finishVarint(int twoBytes) {
            int value = twoBytes;
            for (int shift = 14; shift < Integer.SIZE; shift += 7) {
                byte next = bytes[position++];
                value |= (next & 0x7F) << shift;
                if (next >= 0) return value;
            }
            throw malformed("a number is too long");
        }
    }

    private static IllegalArgumentException malformed(String reason) {
        return new IllegalArgumentException("malformed event batch: " + reason);
    }
}
