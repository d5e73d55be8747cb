package io.lynse.memory;

import java.util.Locale;

/** A kind of memory that has its own parent limit. */
public enum MemoryRegion {
    HEAP,
    OFF_HEAP;

    /** Returns the name in metrics and responses. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
