package io.lynse.engine.memtable;

import io.lynse.engine.segment.LuceneSegment;
import io.lynse.engine.segment.SegmentSet;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.IntConsumer;

/**
 * Maps rows in the layers below a memtable to the memtable slots that override them. The lower
 * layers are the Lucene segments and, during a flush, the frozen memtable. A scan consults the
 * overlay only for rows that it cannot otherwise exclude, and most of those have no slot.
 *
 * <p>An overlay is valid for one set of segments. A flush creates a new overlay, and older views
 * keep the old one. A single writer sets slots before it publishes the view that contains them. A
 * reader may see slots that are newer than its view, and ignores them by slot number. Creating a
 * view therefore copies nothing.
 */
public final class Overlay {

    public static final int NONE = SparseInts.NONE;

    private final List<LuceneSegment> segments;
    private final @Nullable SparseInts[] bySegment;
    private final SparseInts frozen;

    /**
     * @param frozenSlots the number of slots in the frozen memtable, or 0 if there is none
     */
    public Overlay(SegmentSet below, int frozenSlots) {
        segments = below.segments();
        bySegment = new SparseInts[segments.size()];
        frozen = new SparseInts(frozenSlots);
    }

    public void overrideDoc(int segment, int doc, int slot) {
        SparseInts slots = bySegment[segment];
        if (slots == null) slots = new SparseInts(segments.get(segment).size());
        slots.set(doc, slot);
        bySegment[segment] = slots;
    }

    public void overrideFrozen(int frozenSlot, int slot) {
        frozen.set(frozenSlot, slot);
    }

    public int slotForDoc(int segment, int doc) {
        SparseInts slots = bySegment[segment];
        return slots == null ? NONE : slots.get(doc);
    }

    public int slotForFrozen(int frozenSlot) {
        return frozen.get(frozenSlot);
    }

    public boolean hasOverrides(int segment) {
        return bySegment[segment] != null;
    }

    public void forEachOverridden(int segment, IntConsumer action) {
        SparseInts slots = bySegment[segment];
        if (slots != null) slots.forEachIndex(action);
    }
}
