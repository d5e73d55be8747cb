package io.lynse.events.model;

import com.dynatrace.hash4j.hashing.HashStream128;
import com.dynatrace.hash4j.hashing.HashValue128;
import com.dynatrace.hash4j.hashing.Hashing;

/**
 * Computes the id of an event from its content. Each text is hashed with its length, so moving a
 * boundary between two texts changes the id. Not thread-safe.
 */
public final class ContentHasher {
    private final HashStream128 hash = Hashing.xxh3_128().hashStream();

    public ContentHasher put(String text) {
        hash.putString(text);
        return this;
    }

    public ContentHasher put(byte[] bytes, int offset, int length) {
        hash.putBytes(bytes, offset, length).putInt(length);
        return this;
    }

    public ContentHasher put(long number) {
        hash.putLong(number);
        return this;
    }

    /** Adds an earlier result, which stands for content that many events share. */
    public ContentHasher put(EventId shared) {
        hash.putLong(shared.high()).putInt(shared.low());
        return this;
    }

    /** Returns the id of the content, and starts the next one. */
    public EventId finish() {
        HashValue128 value = hash.get();
        hash.reset();
        return new EventId(
                value.getMostSignificantBits(), (int) value.getLeastSignificantBits(), 0);
    }
}
