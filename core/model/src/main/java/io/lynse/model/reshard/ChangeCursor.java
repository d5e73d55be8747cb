package io.lynse.model.reshard;

/**
 * A position in the list of changed keys that a primary keeps in memory.
 *
 * @param list the random identity of the list, which is never 0
 */
public record ChangeCursor(long list, long position) {
    /** Belongs to no list, so it starts a new one. */
    public static final ChangeCursor NONE = new ChangeCursor(0, 0);
}
