package io.lynse.shippers.loki;

import io.lynse.events.model.ContentHasher;
import io.lynse.events.model.EventId;
import io.lynse.ingest.EventOrigin;
import io.lynse.ingest.TextSlice;

import org.jspecify.annotations.Nullable;

import java.util.SortedMap;

/**
 * Computes the ids under which identical entries are stored once. An id does not depend on the
 * encoding of the push, the order of the labels, or the other entries. It covers everything that
 * determines the host, so entries with the same id belong to the same shard group. Not thread-safe.
 */
final class EntryIds {
    private final ContentHasher hasher = new ContentHasher();
    private EventId labelsId = EventId.NONE;

    /** Sets the origin and the labels of the following entries. */
    void startStream(EventOrigin origin, SortedMap<String, TextSlice> labels) {
        hasher.put(origin.stream());
        put(origin.host());
        put(origin.source());
        put(origin.sourceType());
        labelsId = finishWith(labels);
    }

    /** Returns null for an entry without a timestamp, because a repeated line is a new event. */
    @Nullable EventId of(PushEntry entry) {
        if (entry.timeNanos() == 0) return null;
        hasher.put(labelsId).put(entry.timeNanos());
        put(entry.line());
        return finishWith(entry.metadata());
    }

    private EventId finishWith(SortedMap<String, TextSlice> pairs) {
        pairs.forEach((name, value) -> {
            hasher.put(name);
            put(value);
        });
        return hasher.put(pairs.size()).finish();
    }

    private void put(@Nullable TextSlice text) {
        if (text == null) hasher.put("");
        else hasher.put(text.bytes(), text.offset(), text.length());
    }
}
