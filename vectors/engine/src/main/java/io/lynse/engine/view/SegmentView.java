package io.lynse.engine.view;

import io.lynse.engine.memtable.Layer;
import io.lynse.engine.memtable.Overlay;
import io.lynse.engine.segment.LuceneSegment;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.segment.RowState;
import io.lynse.engine.segment.VectorBlock;
import io.lynse.engine.vector.MappedVectors;
import io.lynse.engine.vector.hnsw.SegmentGraph;
import io.lynse.model.index.Metric;
import io.lynse.model.row.ElementType;

import org.apache.lucene.index.LeafReader;
import org.apache.lucene.util.FixedBitSet;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.function.IntConsumer;

/**
 * One Lucene segment as seen by a view, with the replacements and tombstone changes of the
 * memtables applied. Row numbers, document ids and vector ordinals are equal.
 */
public final class SegmentView implements ViewPart {

    private final LuceneSegment segment;
    private final int segmentIndex;
    private final int dimension;
    private final @Nullable Layer frozen;
    private final @Nullable Layer active;

    // Computed on first use. Concurrent readers may both compute it, which is harmless.
    private volatile @Nullable FixedBitSet live;

    /**
     * @param segmentIndex the index of the segment in its set
     */
    SegmentView(
            LuceneSegment segment,
            int segmentIndex,
            int dimension,
            @Nullable Layer frozen,
            @Nullable Layer active) {
        this.segment = segment;
        this.segmentIndex = segmentIndex;
        this.dimension = dimension;
        this.frozen = frozen;
        this.active = active;
    }

    public LeafReader reader() {
        return segment.reader();
    }

    @Override
    public int size() {
        return segment.size();
    }

    public int dimension() {
        return dimension;
    }

    @Override
    public boolean isStored(int doc) {
        return state(doc) != RowState.OBSOLETE;
    }

    @Override
    public boolean isTombstoned(int doc) {
        return state(doc) == RowState.TOMBSTONED;
    }

    @Override
    public boolean isLive(int doc) {
        return state(doc) == RowState.LIVE;
    }

    @Override
    public @Nullable FixedBitSet liveRows() {
        FixedBitSet known = live;
        if (known != null || isAllLive()) return known;
        if (!isOverriddenBy(frozen) && !isOverriddenBy(active)) return segment.liveRows();
        FixedBitSet rows = segment.liveRows().clone();
        IntConsumer update =
                doc -> {
                    if (isLive(doc)) {
                        rows.set(doc);
                    } else {
                        rows.clear(doc);
                    }
                };
        if (frozen != null) frozen.overlay().forEachOverridden(segmentIndex, update);
        if (active != null) active.overlay().forEachOverridden(segmentIndex, update);
        live = rows;
        return rows;
    }

    @Override
    public boolean mayHoldTombstones() {
        return segment.tombstoneCount() > 0 || isOverriddenBy(frozen) || isOverriddenBy(active);
    }

    @Override
    public boolean mayHoldAttachments() {
        return segment.mayHoldAttachments();
    }

    @Override
    public @Nullable FixedBitSet rowsWithMainVector() {
        return segment.rowsWithMainVector();
    }

    /** Returns whether every row is live. */
    @Override
    public boolean isAllLive() {
        return reader().getLiveDocs() == null && !mayHoldTombstones();
    }

    /**
     * Returns an upper bound for the number of live rows. It is exact if no memtable overrides a
     * row of this segment.
     */
    @Override
    public int maxLiveRows() {
        int stored = reader().numDocs();
        return isOverriddenBy(frozen) || isOverriddenBy(active)
                ? stored
                : stored - segment.tombstoneCount();
    }

    @Override
    public @Nullable SegmentGraph graph(Metric metric) {
        return SegmentGraph.find(reader(), null, metric);
    }

    @Override
    public SegmentView segment() {
        return this;
    }

    /** Returns the memory-mapped vectors of the segment. */
    public MappedVectors vectors() {
        return segment.vectors();
    }

    @Override
    public ElementType elements() {
        return segment.vectors().elements();
    }

    @Override
    public @Nullable List<VectorBlock> vectorBlocks() {
        MappedVectors vectors = segment.vectors();
        return vectors.memory() == null
                ? null
                : List.of(new VectorBlock(vectors.memory(), 0, size()));
    }

    @Override
    public PartRows rows() {
        return segment.rows();
    }

    @Override
    public void countReads(int rows) {
        segment.countReads(rows);
    }

    @Override
    public float[] norms() throws IOException {
        return segment.norms().of(segment);
    }

    @Override
    public float largestNorm() throws IOException {
        return segment.norms().largest(segment);
    }

    private RowState state(int doc) {
        RowState state = segment.state(doc);
        if (state == RowState.OBSOLETE) return state;
        int frozenSlot =
                frozen == null ? Overlay.NONE : frozen.overlay().slotForDoc(segmentIndex, doc);
        if (frozen != null && frozenSlot != Overlay.NONE) {
            state = frozen.rows().applyOverride(frozenSlot, state);
            if (state == RowState.OBSOLETE || active == null) return state;
            // If the frozen memtable has a slot for the row, the active overlay refers to that
            // slot.
            return active.rows().applyOverride(active.overlay().slotForFrozen(frozenSlot), state);
        }
        return active == null
                ? state
                : active.rows()
                        .applyOverride(active.overlay().slotForDoc(segmentIndex, doc), state);
    }

    private boolean isOverriddenBy(@Nullable Layer layer) {
        return layer != null && layer.overlay().hasOverrides(segmentIndex);
    }
}
