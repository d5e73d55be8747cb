package io.lynse.events.model;

import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;

import java.nio.ByteBuffer;

/**
 * The hash of the id that a sender gave an event, and the hash of its content. Ids are part of log
 * entries, so the hash functions must not change. The encoding has the three components in their
 * order, big-endian. With 96 bits, different ids do not collide in practice.
 */
public record EventId(long high, int low, int contentHash) {
    public static final int BYTES = 16;

    /** Stands for an event without an id. */
    public static final EventId NONE = new EventId(0, 0, 0);

    /** Hashes an id, which is unique within its stream. The bytes are the event as it was sent. */
    public static EventId of(String stream, String id, byte[] bytes, int offset, int length) {
        HashValue128 hash = Hashing.xxh3_128().hashStream().putString(stream).putString(id).get();
        return new EventId(
                hash.getMostSignificantBits(),
                (int) hash.getLeastSignificantBits(),
                (int) Hashing.xxh3_64().hashBytesToLong(bytes, offset, length));
    }

    /** Returns a value that stands for the drop of a stream. No id has the same hash input. */
    public static EventId dropMarker(String stream) {
        HashValue128 hash = Hashing.xxh3_128().hashStream().putString(stream).putInt(-1).get();
        return new EventId(hash.getMostSignificantBits(), (int) hash.getLeastSignificantBits(), 0);
    }

    public static EventId read(ByteBuffer source, int offset) {
        return new EventId(
                source.getLong(offset), source.getInt(offset + 8), source.getInt(offset + 12));
    }

    public void write(ByteBuffer target, int offset) {
        target.putLong(offset, high).putInt(offset + 8, low).putInt(offset + 12, contentHash);
    }

    public boolean hasSameIdAs(EventId other) {
        return high == other.high && low == other.low;
    }
}
