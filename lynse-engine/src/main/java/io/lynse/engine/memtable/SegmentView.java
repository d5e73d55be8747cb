package io.lynse.engine.memtable;

import io.lynse.engine.index.MappedVectors;
import io.lynse.model.ElementType;
import java.io.IOException;
import java.util.List;
import org.apache.lucene.index.LeafReader;
import org.jspecify.annotations.Nullable;

/** One Lucene segment as seen by a view, with the replacements and tombstone changes of the memtables applied. Row numbers, document ids and vector ordinals are equal. */
public final class SegmentView implements Part {

    private final LuceneSegment segment;
    private final int number;
    private final int dimension;
    private final @Nullable Layer frozen;
    private final @Nullable Layer active;

    /** @param number the index of the segment in its set */
    SegmentView(LuceneSegment segment, int number, int dimension, @Nullable Layer frozen, @Nullable Layer active) {
        this.segment = segment;
        this.number = number;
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
        return state(doc) != RowState.GONE;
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
    public boolean mayHoldTombstones() {
        return segment.tombstoneCount() > 0 || touchedBy(frozen) || touchedBy(active);
    }

    /** Returns whether every row is live. */
    public boolean isAllLive() {
        return reader().getLiveDocs() == null && !mayHoldTombstones();
    }

    /** Returns an upper bound for the number of live rows. It is exact if no memtable overrides a row of this segment. */
    public int liveAtMost() {
        int stored = reader().numDocs();
        return touchedBy(frozen) || touchedBy(active) ? stored : stored - segment.tombstoneCount();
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
    public @Nullable List<Piece> pieces() {
        MappedVectors vectors = segment.vectors();
        return vectors.memory() == null ? null : List.of(new Piece(vectors.memory(), 0, size()));
    }

    @Override
    public PartRows rows() {
        return segment.rows();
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
        if (state == RowState.GONE) return state;
        int frozenSlot = frozen == null ? Overlay.NONE : frozen.overlay().ofDoc(number, doc);
        if (frozen != null && frozenSlot != Overlay.NONE) {
            state = frozen.rows().below(frozenSlot, state);
            if (state == RowState.GONE || active == null) return state;
            // If the frozen memtable has a slot for the row, the active overlay refers to that slot.
            return active.rows().below(active.overlay().ofFrozen(frozenSlot), state);
        }
        return active == null ? state : active.rows().below(active.overlay().ofDoc(number, doc), state);
    }

    private boolean touchedBy(@Nullable Layer layer) {
        return layer != null && layer.overlay().touches(number);
    }
}
