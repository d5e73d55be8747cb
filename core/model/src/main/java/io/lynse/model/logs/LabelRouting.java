package io.lynse.model.logs;

/**
 * Decides which Loki entries are routed by their labels alone. The others are routed by their field
 * {@code host}, which can come from the line, as in release 0.5.0. The decision depends only on the
 * entry's timestamp, so a retry reaches the group that has its id.
 *
 * @param fromNanos the first timestamp that is routed by labels
 */
public record LabelRouting(long fromNanos) {
    public static final LabelRouting ALWAYS = new LabelRouting(Long.MIN_VALUE);
    public static final LabelRouting NEVER = new LabelRouting(Long.MAX_VALUE);

    /**
     * Returns whether an entry is routed by its labels.
     *
     * @param pushedNanos 0 if the entry has no timestamp. A finalization does not move such an
     *     entry, because a retry with an idempotency key must have the parts of its first attempt.
     */
    public boolean appliesTo(long pushedNanos) {
        return pushedNanos >= fromNanos && fromNanos != NEVER.fromNanos;
    }
}
