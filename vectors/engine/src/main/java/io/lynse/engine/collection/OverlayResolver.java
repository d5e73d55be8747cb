package io.lynse.engine.collection;

import io.lynse.engine.memtable.MemtableState;
import io.lynse.engine.memtable.Overlay;
import io.lynse.engine.segment.RowLookup;
import io.lynse.engine.segment.SegmentSet;

import org.apache.lucene.index.CorruptIndexException;

import java.io.IOException;

/**
 * Builds the overlay for new segments by locating the documents that the active memtable overrides.
 * Not thread-safe.
 */
final class OverlayResolver {

    private final SegmentSet segments;
    private final RowLookup lookup;
    private final Overlay overlay;
    private int nextSlot;

    OverlayResolver(SegmentSet segments) throws IOException {
        this.segments = segments;
        lookup = new RowLookup(segments);
        overlay = new Overlay(segments, 0);
    }

    /** Returns the number of slots that are not resolved yet. */
    int remaining(MemtableState active) {
        return active.slots() - nextSlot;
    }

    /**
     * Resolves the slots added since the previous call.
     *
     * @throws IOException if an overridden row is missing from Lucene
     */
    void resolve(MemtableState active) throws IOException {
        for (; nextSlot < active.slots(); nextSlot++) {
            if (!active.existsBelow(nextSlot)) continue;
            if (!lookup.find(active.key(nextSlot))) {
                throw new CorruptIndexException(
                        "flushed row is missing from the segments: " + active.key(nextSlot),
                        segments.reader().toString());
            }
            overlay.overrideDoc(lookup.segment(), lookup.doc(), nextSlot);
        }
    }

    Overlay overlay() {
        return overlay;
    }
}
