package io.lynse.model.logs;

/**
 * The event times from which a cluster applies the newer routing rules for Loki entries. Each
 * decision depends only on the entry's timestamp, so a retry reaches the group that has its id.
 *
 * @param fromNanos the first timestamp that is routed by labels alone. Earlier entries are routed
 *     by their field {@code host}, which can come from the line, as in release 0.5.0.
 * @param longSlicesFromNanos the first timestamp at which labels with a host select long time
 *     slices. Earlier entries use short slices, as in release 0.6.0.
 */
public record LabelRouting(long fromNanos, long longSlicesFromNanos) {
    public static final LabelRouting ALWAYS = new LabelRouting(Long.MIN_VALUE, Long.MIN_VALUE);
    public static final LabelRouting NEVER = new LabelRouting(Long.MAX_VALUE, Long.MAX_VALUE);

    /**
     * Returns whether an entry is routed by its labels.
     *
     * @param pushedNanos 0 if the entry has no timestamp. A finalization does not move such an
     *     entry, because a retry with an idempotency key must have the parts of its first attempt.
     */
    public boolean appliesTo(long pushedNanos) {
        return pushedNanos >= fromNanos && fromNanos != NEVER.fromNanos;
    }

    /** Returns whether an entry uses long slices, provided that its labels name a host. */
    public boolean usesLongSlices(long pushedNanos) {
        return pushedNanos >= longSlicesFromNanos
                && longSlicesFromNanos != NEVER.longSlicesFromNanos;
    }
}
