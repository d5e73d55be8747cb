package io.lynse.events.model;

import io.lynse.model.version.FormatLevel;

/**
 * The number of ids of one {@link IdKind} that a shard group recognizes. The entry carries it, so
 * that all members skip the same events. A window never shrinks: it has the largest size that any
 * entry of its kind has carried.
 */
public record IdWindowSize(int idsMax) {
    /** The largest size that an entry may carry. It must not change. */
    public static final int IDS_MAX = 2_400_000;

    private static final int IDS_MIN = 200_000;

    /**
     * The size of the entry types that carry none. It must not change. Any other size needs {@link
     * FormatLevel#GROWING_GROUPS}.
     */
    public static final IdWindowSize ORIGINAL = new IdWindowSize(IDS_MIN);

    public IdWindowSize {
        if (idsMax < IDS_MIN || idsMax > IDS_MAX) {
            throw new IllegalArgumentException(
                    "ids_max must be between " + IDS_MIN + " and " + IDS_MAX + ": " + idsMax);
        }
    }

    /** Returns the size at which the groups together recognize at least {@link #IDS_MAX} ids. */
    public static IdWindowSize forGroups(int groups) {
        return new IdWindowSize(Math.max(IDS_MIN, Math.ceilDiv(IDS_MAX, groups)));
    }
}
