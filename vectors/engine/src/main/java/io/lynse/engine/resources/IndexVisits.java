package io.lynse.engine.resources;

import java.io.IOException;

/**
 * Counts the rows that an approximate index compares with a profiled query on the current thread.
 */
public final class IndexVisits {
    private static final ScopedValue<IndexVisits> CURRENT = ScopedValue.newInstance();

    private long count;

    /** Runs a search of an index, and counts its visits. */
    public boolean during(ScopedValue.CallableOp<Boolean, IOException> search) throws IOException {
        return ScopedValue.where(CURRENT, this).call(search);
    }

    public long count() {
        return count;
    }

    public static boolean areCounted() {
        return CURRENT.isBound();
    }

    /** Call this once for a traversal or a list, and not for each row. */
    public static void add(long rows) {
        if (areCounted()) CURRENT.get().count += rows;
    }
}
