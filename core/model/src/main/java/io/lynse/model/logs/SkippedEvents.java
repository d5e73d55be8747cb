package io.lynse.model.logs;

import java.util.BitSet;

/**
 * The events that were not stored, because an earlier event had the same id. Each bit is the
 * position of an event. The sets must not be modified.
 *
 * @param conflicting the repeated events whose content differs from that of the earlier event
 */
public record SkippedEvents(BitSet repeated, BitSet conflicting) {
    public static final SkippedEvents NONE = new SkippedEvents(new BitSet(), new BitSet());

    /** Returns the events from {@code from} to before {@code to}, numbered from 0. */
    public SkippedEvents range(int from, int to) {
        return repeated.isEmpty()
                ? NONE
                : new SkippedEvents(repeated.get(from, to), conflicting.get(from, to));
    }
}
