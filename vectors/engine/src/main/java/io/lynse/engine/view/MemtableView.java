package io.lynse.engine.view;

import io.lynse.engine.memtable.Layer;
import io.lynse.engine.memtable.MemtableIndexes;
import io.lynse.engine.memtable.MemtableState;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.segment.RowState;
import io.lynse.engine.segment.VectorBlock;
import io.lynse.model.row.ElementType;

import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.util.List;

/** The rows of one memtable as seen by a view. Row numbers are vector numbers. */
public final class MemtableView implements ViewPart {

    private final MemtableState memtable;
    private final int dimension;
    private final @Nullable Layer above;
    // Computed on first use. Concurrent readers may both compute it, which is harmless.
    private volatile @Nullable FixedBitSet withMainVector;
    private volatile @Nullable FixedBitSet live;

    /**
     * @param above the active memtable if this is the frozen one, and otherwise null
     */
    MemtableView(MemtableState memtable, int dimension, @Nullable Layer above) {
        this.memtable = memtable;
        this.dimension = dimension;
        this.above = above;
    }

    @Override
    public int size() {
        return memtable.vectors();
    }

    @Override
    public boolean isStored(int row) {
        return state(row) != RowState.OBSOLETE;
    }

    @Override
    public boolean isTombstoned(int row) {
        return state(row) == RowState.TOMBSTONED;
    }

    @Override
    public boolean isLive(int row) {
        return state(row) == RowState.LIVE;
    }

    @Override
    public FixedBitSet liveRows() {
        FixedBitSet rows = live;
        if (rows != null) return rows;
        rows = new FixedBitSet(Math.max(1, size()));
        for (int row = 0; row < size(); row++) {
            if (isLive(row)) rows.set(row);
        }
        live = rows;
        return rows;
    }

    @Override
    public boolean mayHoldTombstones() {
        return size() > 0;
    }

    @Override
    public boolean mayHoldAttachments() {
        return memtable.mayHoldAttachments();
    }

    @Override
    public @Nullable FixedBitSet rowsWithMainVector() {
        if (!memtable.table().mayLackMainVectors()) return null;
        FixedBitSet rows = withMainVector;
        if (rows != null) return rows;
        rows = new FixedBitSet(Math.max(1, size()));
        var reader = memtable.rows(dimension);
        for (int row = 0; row < size(); row++) {
            if (!reader.attachments(row).lacksMain()) rows.set(row);
        }
        withMainVector = rows;
        return rows;
    }

    @Override
    public ElementType elements() {
        return memtable.elements();
    }

    @Override
    public List<VectorBlock> vectorBlocks() {
        return memtable.vectorBlocks();
    }

    @Override
    public PartRows rows() {
        return memtable.rows(dimension);
    }

    @Override
    public float[] norms() {
        return memtable.table().norms().of(memtable, dimension);
    }

    @Override
    public float largestNorm() {
        return memtable.table().norms().largest(memtable, dimension);
    }

    /** Returns the approximate size of the vectors, fields and ids. */
    public long contentBytes() {
        return (long) size() * dimension * elements().bytes() + memtable.heapBytes();
    }

    /** Returns the derived indexes that all views of this memtable share. */
    public MemtableIndexes indexes() {
        return memtable.table().indexes();
    }

    private RowState state(int row) {
        int slot = memtable.owner(row);
        int version = memtable.currentVersion(slot);
        if (memtable.vector(version) != row) return RowState.OBSOLETE;
        RowState state = memtable.isDeleted(version) ? RowState.TOMBSTONED : RowState.LIVE;
        return above == null
                ? state
                : above.rows().applyOverride(above.overlay().slotForFrozen(slot), state);
    }
}
