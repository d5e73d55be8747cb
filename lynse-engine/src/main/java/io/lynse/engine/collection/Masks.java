package io.lynse.engine.collection;

import io.lynse.engine.memtable.Overlay;
import io.lynse.engine.memtable.RecentSnapshot;
import io.lynse.engine.memtable.RowLookup;
import io.lynse.engine.memtable.SegmentSet;
import java.io.IOException;
import org.apache.lucene.index.CorruptIndexException;

/** Builds the overlay for new segments by locating the documents that the active memtable overrides. Not thread-safe. */
final class Masks {

    private final SegmentSet segments;
    private final RowLookup lookup;
    private final Overlay overlay;
    private int done;

    Masks(SegmentSet segments) throws IOException {
        this.segments = segments;
        lookup = new RowLookup(segments);
        overlay = new Overlay(segments, 0);
    }

    /** Returns the number of slots that are not resolved yet. */
    int left(RecentSnapshot active) {
        return active.slots() - done;
    }

    /**
     * Resolves the slots added since the previous call.
     *
     * @throws IOException if an overridden row is missing from Lucene
     */
    void take(RecentSnapshot active) throws IOException {
        for (; done < active.slots(); done++) {
            if (!active.isBelow(done)) continue;
            if (!lookup.find(active.key(done))) {
                throw new CorruptIndexException("flushed row is missing from the segments: " + active.key(done), segments.reader().toString());
            }
            overlay.overDoc(lookup.segment(), lookup.doc(), done);
        }
    }

    Overlay overlay() {
        return overlay;
    }
}
