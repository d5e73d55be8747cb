package io.lynse.streams.segment;

import com.dynatrace.hash4j.hashing.Hasher64;
import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;

/**
 * A 64-bit hash of an event's sequence number, time, raw line and fields. Replicas compare the sum
 * of the hashes, which does not depend on how the events are divided into batches, chunks or files.
 * Sums are stored on disk, so the function must not change.
 */
public final class EventHash {
    private static final Hasher64 XXH3 = Hashing.xxh3_64();

    private EventHash() {}

    /** Returns the sum of the hashes of a batch's events. */
    public static long sum(long firstSequence, EventBatch batch) {
        var event = new LogEvent();
        long sum = 0;
        long sequence = firstSequence;
        for (EventBatch.Reader in = batch.reader(); in.next(event); ) sum += of(sequence++, event);
        return sum;
    }

    public static long of(long sequence, LogEvent event) {
        long fields = 0;
        for (int i = 0; i < event.fieldCount(); i++) {
            LogEvent.Field field = event.field(i);
            long text = ofText(field.bytes(), field.offset(), field.length());
            fields += ofField(ofName(field.name()), field.type(), text);
        }
        long line =
                ofLine(
                        sequence,
                        event.timeNanos(),
                        event.rawBytes(),
                        event.rawOffset(),
                        event.rawLength());
        return of(line, fields);
    }

    /** Returns the hash of an event without its fields. */
    static long ofLine(long sequence, long timeNanos, byte[] raw, int offset, int length) {
        return XXH3.hashLongLongLongToLong(sequence, timeNanos, ofText(raw, offset, length));
    }

    /**
     * Completes the hash, given {@link #ofLine} and the sum of {@link #ofField} over the fields.
     */
    static long of(long line, long fields) {
        return XXH3.hashLongLongToLong(line, fields);
    }

    static long ofField(long nameHash, FieldType type, long textHash) {
        return XXH3.hashLongLongToLong(nameHash + type.code(), textHash);
    }

    static long ofName(String name) {
        return XXH3.hashCharsToLong(name);
    }

    static long ofText(byte[] bytes, int offset, int length) {
        return XXH3.hashBytesToLong(bytes, offset, length);
    }
}
