package io.lynse.engine.derived.container;

import java.lang.foreign.MemorySegment;
import java.lang.foreign.ValueLayout;
import java.nio.ByteOrder;
import java.util.List;

/**
 * The bytes of one index in an {@link IndexContainer}, readable once the container is mapped.
 * Numbers are little-endian. Reads continue if the container is mapped again, and throw {@link
 * IndexUnavailableException} if the section is gone. They verify nothing: see {@link
 * BlockVerifier}. Thread-safe.
 */
public final class IndexSection {

    private static final ValueLayout.OfInt INT =
            ValueLayout.JAVA_INT_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);
    private static final ValueLayout.OfLong LONG =
            ValueLayout.JAVA_LONG_UNALIGNED.withOrder(ByteOrder.LITTLE_ENDIAN);

    final IndexContainer container;
    final SectionHeader header;
    private final List<String> label;
    private volatile boolean isAvailable = true;

    /** Not volatile, because loops read it for each posting. A stale value is a closed segment. */
    private MemorySegment memory = MemorySegment.NULL;

    IndexSection(IndexContainer container, SectionHeader header, List<String> label) {
        this.container = container;
        this.header = header;
        this.label = List.copyOf(label);
    }

    public List<String> label() {
        return label;
    }

    /** Returns the size of the content. */
    public long length() {
        return header.contentBytes();
    }

    /** Returns the size in the file, including the label and the checksums. */
    public long fileBytes() {
        return header.sectionBytes();
    }

    /** Returns false once the section is removed, or its container is corrupt or closed. */
    public boolean isAvailable() {
        return isAvailable;
    }

    void markUnavailable() {
        isAvailable = false;
    }

    synchronized void bind(MemorySegment mapped) {
        memory = mapped;
    }

    public int getInt(long offset) {
        MemorySegment mapped = memory;
        try {
            return mapped.get(INT, offset);
        } catch (IllegalStateException unmapped) {
            requireRemapped(mapped);
            return getInt(offset);
        }
    }

    public long getLong(long offset) {
        MemorySegment mapped = memory;
        try {
            return mapped.get(LONG, offset);
        } catch (IllegalStateException unmapped) {
            requireRemapped(mapped);
            return getLong(offset);
        }
    }

    public void copy(long offset, byte[] into, int count) {
        MemorySegment mapped = memory;
        try {
            MemorySegment.copy(mapped, ValueLayout.JAVA_BYTE, offset, into, 0, count);
        } catch (IllegalStateException unmapped) {
            requireRemapped(mapped);
            copy(offset, into, count);
        }
    }

    public void copy(long offset, int[] into, int count) {
        MemorySegment mapped = memory;
        try {
            MemorySegment.copy(mapped, INT, offset, into, 0, count);
        } catch (IllegalStateException unmapped) {
            requireRemapped(mapped);
            copy(offset, into, count);
        }
    }

    private synchronized void requireRemapped(MemorySegment closed) {
        if (memory.scope().equals(closed.scope()))
            throw new IndexUnavailableException(container.path());
    }
}
