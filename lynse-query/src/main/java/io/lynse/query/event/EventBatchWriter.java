package io.lynse.query.event;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/** Encodes events in the format of {@link EventBatch}. Not thread-safe. */
public final class EventBatchWriter {
    private final Map<String, Integer> nameIndexes = new HashMap<>();
    private final Output names = new Output();
    private final Output events = new Output();
    private int count;

    public EventBatchWriter add(LogEvent event) {
        events.writeLong(event.timeNanos());
        events.writeVarint(event.rawLength());
        events.write(event.rawBytes(), event.rawOffset(), event.rawLength());
        events.writeVarint(event.fieldCount());
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            int offset = event.offsetInRaw(field);
            int flags = (offset >= 0 ? EventBatch.IN_RAW : 0) | field.type().code();
            events.writeVarint((nameIndex(field.name()) << EventBatch.TAG_BITS) | flags);
            events.writeVarint(field.length());
            if (offset >= 0) {
                events.writeVarint(offset);
            } else {
                events.write(field.bytes(), field.offset(), field.length());
            }
        }
        count++;
        return this;
    }

    private int nameIndex(String name) {
        Integer known = nameIndexes.get(name);
        if (known != null) return known;
        byte[] text = name.getBytes(StandardCharsets.UTF_8);
        names.writeVarint(text.length);
        names.write(text, 0, text.length);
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

    /** Returns the size of the batch so far, without its two counts. */
    public int size() {
        return names.size + events.size;
    }

    public byte[] toBytes() {
        var head = new Output();
        head.writeVarint(nameIndexes.size());
        head.write(names.bytes, 0, names.size);
        head.writeVarint(count);
        byte[] batch = Arrays.copyOf(head.bytes, head.size + events.size);
        System.arraycopy(events.bytes, 0, batch, head.size, events.size);
        return batch;
    }

    private static final class Output {
        private byte[] bytes = new byte[128];
        private int size;

        void writeLong(long value) {
            reserve(Long.BYTES);
            for (int shift = 0; shift < Long.SIZE; shift += Byte.SIZE)
                bytes[size++] = (byte) (value >>> shift);
        }

        void writeVarint(int value) {
            reserve(5);
            int rest = value;
            for (; rest >= 0x80; rest >>>= 7) bytes[size++] = (byte) (rest | 0x80);
            bytes[size++] = (byte) rest;
        }

        void write(byte[] source, int offset, int length) {
            reserve(length);
            System.arraycopy(source, offset, bytes, size, length);
            size += length;
        }

        private void reserve(int more) {
            if (size + more > bytes.length)
                bytes = Arrays.copyOf(bytes, Math.max(size + more, 2 * bytes.length));
        }
    }
}
