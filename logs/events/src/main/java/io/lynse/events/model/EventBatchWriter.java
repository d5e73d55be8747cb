package io.lynse.events.model;

import io.lynse.wire.Varints;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Encodes events in the format of {@link EventBatch}. Not thread-safe. */
public final class EventBatchWriter {
    private static final int VARINT_BYTES_MAX = 5;
    private static final int RECENT_NAMES_MAX = 32;

    private final Map<String, Integer> nameIndexes = new HashMap<>();
    private final Output names = new Output();
    private final Output events = new Output();

    /** The first names of the previous event and their indexes, which the next usually repeats. */
    private final @Nullable String[] recentNames = new String[RECENT_NAMES_MAX];

    private final int[] recentIndexes = new int[RECENT_NAMES_MAX];
    private int count;

    /** The encoded label sets, without the last one. */
    private final Output sets = new Output();

    private int setCount;

    /** A copy of the fields of the last label set, and the events that have it. */
    private final LogEvent lastSet = new LogEvent();

    private byte[] lastSetFields = {};
    private int lastSetEvents;

    /** The bytes that the events would add if each had a copy of its label set. */
    private int sharedBytes;

    public EventBatchWriter add(LogEvent event) {
        int own = ownFieldCount(event);
        events.reserve(Long.BYTES + 2 * VARINT_BYTES_MAX + event.rawLength());
        events.putLong(event.timeNanos());
        events.putVarint(event.rawLength());
        events.put(event.rawBytes(), event.rawOffset(), event.rawLength());
        events.putVarint(own);
        for (int i = addSlices(event, 0, own); i < own; i = addSlices(event, i + 1, own))
            addField(event, i, events);
        if (!repeatsLastSet(event, own)) startSet(event, own);
        lastSetEvents++;
        sharedBytes += lastSetFields.length + varintBytes(event.fieldCount()) - varintBytes(own);
        count++;
        return this;
    }

    /** Returns the number of fields before the label set, which cannot have a slice of the line. */
    private static int ownFieldCount(LogEvent event) {
        int own = event.fieldCount();
        while (own > event.labelSetStart() && event.offsetInRaw(event.field(own - 1)) < 0) own--;
        return own;
    }

    private boolean repeatsLastSet(LogEvent event, int own) {
        if (event.fieldCount() - own != lastSet.fieldCount()) return false;
        for (int i = 0; i < lastSet.fieldCount(); i++) {
            LogEvent.Field next = event.field(own + i);
            LogEvent.Field last = lastSet.field(i);
            if (!next.name().equals(last.name())
                    || next.type() != last.type()
                    || !Arrays.equals(
                            next.bytes(),
                            next.offset(),
                            next.offset() + next.length(),
                            last.bytes(),
                            last.offset(),
                            last.offset() + last.length())) return false;
        }
        return true;
    }

    private void startSet(LogEvent event, int own) {
        if (lastSetEvents > 0) {
            putLastSet(sets);
            setCount++;
        }
        var fields = new Output();
        var ends = new int[event.fieldCount() - own];
        for (int i = 0; i < ends.length; i++) {
            addField(event, own + i, fields);
            ends[i] = fields.size();
        }
        lastSetFields = new byte[fields.size()];
        fields.writeTo(ByteBuffer.wrap(lastSetFields));
        lastSet.reset("");
        for (int i = 0; i < ends.length; i++) {
            LogEvent.Field field = event.field(own + i);
            lastSet.add(
                    field.name(),
                    field.type(),
                    lastSetFields,
                    ends[i] - field.length(),
                    field.length());
        }
        lastSetEvents = 0;
    }

    private void putLastSet(Output out) {
        out.reserve(2 * VARINT_BYTES_MAX + lastSetFields.length);
        out.putVarint(lastSetEvents);
        out.putVarint(lastSet.fieldCount());
        out.put(lastSetFields, 0, lastSetFields.length);
    }

    private static int varintBytes(int value) {
        return Math.max(1, Math.ceilDiv(Integer.SIZE - Integer.numberOfLeadingZeros(value), 7));
    }

    /** Returns whether an event had a label set. Otherwise releases before 0.8.0 read the batch. */
    public boolean hasLabelSets() {
        return setCount > 0 || lastSet.fieldCount() > 0;
    }

    /**
     * Adds fields from a position on, as long as they are slices of the raw line, have the names of
     * the previous event, take at most four bytes, and fit in the block. Each such field is one
     * store.
     *
     * @return the position of the first field that was not added
     */
    @SuppressWarnings("ReferenceEquality") // only a shortcut
    private int addSlices(LogEvent event, int from, int to) {
        byte[] block = events.bytes;
        int size = events.size;
        int end = Math.min(to, RECENT_NAMES_MAX);
        int position = from;
        for (; position < end && size <= block.length - 3 * VARINT_BYTES_MAX; position++) {
            LogEvent.Field field = event.field(position);
            int offset = event.offsetInRaw(field);
            int length = field.length();
            int tag =
                    (recentIndexes[position] << EventBatch.TAG_BITS)
                            | EventBatch.IN_RAW
                            | field.type().code();
            if (recentNames[position] != field.name()
                    || (tag | length) >>> 7 != 0
                    || offset >>> 14 != 0) break;
            // If the offset takes one byte, the next write overwrites its second byte.
            int continues = (0x7F - offset) >>> 31;
            int offsetVarint = (offset & 0x7F) | (continues << 7) | ((offset >>> 7) << 8);
            ByteWords.set(block, size, tag | (length << 8) | (offsetVarint << 16));
            size += 3 + continues;
        }
        events.size = size;
        return position;
    }

    private void addField(LogEvent event, int position, Output out) {
        LogEvent.Field field = event.field(position);
        int offset = event.offsetInRaw(field);
        int flags = (offset >= 0 ? EventBatch.IN_RAW : 0) | field.type().code();
        out.reserve(3 * VARINT_BYTES_MAX + field.length());
        out.putVarint((nameIndex(position, field.name()) << EventBatch.TAG_BITS) | flags);
        out.putVarint(field.length());
        if (offset >= 0) {
            out.putVarint(offset);
        } else {
            out.put(field.bytes(), field.offset(), field.length());
        }
    }

    @SuppressWarnings("ReferenceEquality") // only a shortcut
    private int nameIndex(int position, String name) {
        if (position >= RECENT_NAMES_MAX) return nameIndex(name);
        if (recentNames[position] != name) {
            recentNames[position] = name;
            recentIndexes[position] = nameIndex(name);
        }
        return recentIndexes[position];
    }

    private int nameIndex(String name) {
        Integer known = nameIndexes.get(name);
        if (known != null) return known;
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        names.reserve(VARINT_BYTES_MAX + text.length);
        names.putVarint(text.length);
        names.put(text, 0, text.length);
        nameIndexes.put(name, nameIndexes.size());
        return nameIndexes.size() - 1;
    }

    public int count() {
        return count;
    }

    /** Returns the number of distinct field names. */
    public int nameCount() {
        return nameIndexes.size();
    }

    /**
     * Returns the size of the batch so far, without its two counts and as if it had no label sets.
     */
    public int size() {
        return names.size() + events.size() + sharedBytes;
    }

    /** Returns the exact size that the batch would have without label sets. */
    public int expandedBytes() {
        return varintBytes(nameCount()) + varintBytes(count) + size();
    }

    /** Returns the exact size of the batch so far. */
    public int encodedBytes() {
        if (!hasLabelSets()) return expandedBytes();
        int lastSetBytes =
                varintBytes(lastSetEvents)
                        + varintBytes(lastSet.fieldCount())
                        + lastSetFields.length;
        return expandedBytes()
                - sharedBytes
                + 1
                + varintBytes(setCount + 1)
                + sets.size()
                + lastSetBytes;
    }

    /** Writes the batch at the buffer's position, and advances the position. */
    public void writeTo(ByteBuffer target) {
        varint(nameCount()).writeTo(target);
        names.writeTo(target);
        if (hasLabelSets()) {
            varint(0).writeTo(target);
            varint(setCount + 1).writeTo(target);
            sets.writeTo(target);
            var last = new Output();
            putLastSet(last);
            last.writeTo(target);
        }
        varint(count).writeTo(target);
        events.writeTo(target);
    }

    public byte[] toBytes() {
        var batch = new byte[encodedBytes()];
        writeTo(ByteBuffer.wrap(batch));
        return batch;
    }

    private static Output varint(int value) {
        var out = new Output();
        out.reserve(VARINT_BYTES_MAX);
        out.putVarint(value);
        return out;
    }

    /** A list of blocks, so that growing copies nothing. The caller reserves space before a put. */
    private static final class Output {
        private static final int BLOCK_BYTES_MAX = 64 << 10;

        private final List<ByteBuffer> fullBlocks = new ArrayList<>();
        private int fullBlocksSize;
        private byte[] bytes = new byte[128];
        private int size;

        int size() {
            return fullBlocksSize + size;
        }

        void writeTo(ByteBuffer target) {
            for (ByteBuffer block : fullBlocks) target.put(block.duplicate());
            target.put(bytes, 0, size);
        }

        void reserve(int more) {
            if (size + more > bytes.length) startBlock(more);
        }

        private void startBlock(int bytesMin) {
            fullBlocks.add(ByteBuffer.wrap(bytes, 0, size));
            fullBlocksSize += size;
            size = 0;
            bytes = new byte[Math.max(bytesMin, Math.min(BLOCK_BYTES_MAX, fullBlocksSize))];
        }

        void putLong(long value) {
            ByteWords.set(bytes, size, value);
            size += Long.BYTES;
        }

        void putVarint(int value) {
            size = Varints.write(bytes, size, value);
        }

        void put(byte[] source, int offset, int length) {
            System.arraycopy(source, offset, bytes, size, length);
            size += length;
        }
    }
}
