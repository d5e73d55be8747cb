package io.lynse.engine.collection;

import io.lynse.engine.memtable.ChunkPool;
import io.lynse.engine.memtable.IdFilter;
import io.lynse.engine.memtable.Layer;
import io.lynse.engine.memtable.Layers;
import io.lynse.engine.memtable.Overlay;
import io.lynse.engine.memtable.RecentSnapshot;
import io.lynse.engine.memtable.RecentTable;
import io.lynse.engine.memtable.RowLookup;
import io.lynse.engine.memtable.SegmentSet;
import io.lynse.engine.row.RowCounts;
import io.lynse.engine.row.RowKey;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.ElementType;
import io.lynse.model.Ids;
import io.lynse.model.RowBatch;
import io.lynse.model.RowId;
import io.lynse.model.WriteKind;
import io.lynse.model.field.Fields;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

/**
 * The applied rows of a collection, in layers: the active memtable, an optional frozen memtable, and the Lucene segments. Write conditions are evaluated here from applied state only, and a batch is rejected before any of its rows is written. Guarded by the collection lock.
 *
 * <p>An id lookup checks the layers from newest to oldest. The last step is a term lookup in every segment, at about a microsecond each. That step is skipped for an integer id above the largest one ever stored, and for most other new ids through an {@link IdFilter}. After a restart, the filter is built in the background when a lookup first needs it.
 */
final class RowTable {

    /** The version of a row in a lower layer, which a write to the active memtable would override. */
    private record Below(boolean tombstoned, long clock, int place, int frozenSlot, int segment, int doc) {}

    private final int dimension;
    private final ElementType elementType;
    private final ChunkPool chunks;
    private final BytesRef intKey = new BytesRef(RowKey.INT_BYTES);
    private Layers layers;
    private RecentTable active;
    private @Nullable RowLookup lookup;
    private volatile @Nullable IdFilter filter; // Also read by the flush thread, which is the only thread that builds a new filter.
    private volatile boolean filterWanted;

    private final RowTally tally;

    /**
     * @param stored the layers without any memtable
     * @param counts the counts of the stored rows
     */
    RowTable(int dimension, ElementType elementType, ChunkPool chunks, Layers stored, RowCounts counts) {
        this.dimension = dimension;
        this.elementType = elementType;
        this.chunks = chunks;
        active = newTable();
        layers = stored.withActive(active);
        if (segments().segments().isEmpty()) filter = IdFilter.empty();
        tally = new RowTally(counts);
    }

    int dimension() {
        return dimension;
    }

    ElementType elementType() {
        return elementType;
    }

    RowCounts counts() {
        return tally.counts();
    }

    /** Returns the current layers. After each change, the caller must publish them and release the previous ones. */
    Layers layers() {
        return layers;
    }

    SegmentSet segments() {
        return layers.segments();
    }

    RecentTable active() {
        return active;
    }

    /** Returns the approximate size of all unflushed rows. */
    long recentBytes() {
        Layer frozen = layers.frozen();
        return (active.size() == 0 ? 0 : active.bytes()) + (frozen == null ? 0 : frozen.rows().bytes());
    }

    /** Freezes the active memtable and replaces it with an empty one. */
    void freeze() {
        active = newTable();
        layers = layers.frozen(active);
    }

    /**
     * Replaces the frozen memtable with the flushed segments. Takes ownership of the reader reference.
     *
     * @param masks the active memtable's overlay on the new segments
     * @param ids the Bloom filter for the new segments, or null if there is none yet
     */
    void folded(SegmentSet next, Overlay masks, @Nullable IdFilter ids) {
        layers = layers.folded(next, masks);
        filter = ids;
        lookup = null;
    }

    /** Returns the Bloom filter for the segments that a flush or merge produced. Called without the lock, by one thread at a time. */
    @Nullable IdFilter filterOf(SegmentSet next, @Nullable Layer frozen) throws IOException {
        IdFilter known = filter;
        if (known != null) return known.grown(next, frozen == null ? null : frozen.rows());
        return filterWanted ? IdFilter.of(next) : null;
    }

    /** Returns the Bloom filter, or null if there is none. */
    @Nullable IdFilter filter() {
        return filter;
    }

    /** Returns whether a lookup needed the Bloom filter and it has not been built yet. */
    boolean lacksFilter() {
        return filterWanted && filter == null;
    }

    /** Records that tombstoned rows were removed from Lucene. */
    void compacted(long removed) {
        tally.compacted(removed);
    }

    /**
     * Writes a batch. It must be non-empty, have the table's dimension and pass {@link io.lynse.model.BatchRules}.
     *
     * @param clock the clock value for the order stamps of new rows
     * @return the ids of the rows, in row order
     * @throws LynseException InvalidArgument if the batch is rejected. Nothing is changed.
     */
    Ids write(RowBatch batch, long clock) throws IOException {
        Ids ids = accepted(batch);
        writeRows(batch, ids, 0, batch.count(), clock);
        return ids;
    }

    /** Receives the parts of a batch that is too large for the memtable. */
    interface Sink {
        void take(RecentSnapshot rows) throws IOException;
    }

    /** Like {@link #write}, but sends the rows directly to Lucene in parts. They become visible only after {@link #folded}. All earlier rows must already be flushed. */
    Ids writeThrough(RowBatch batch, long clock, int partRows, Sink sink) throws IOException {
        Ids ids = accepted(batch);
        RecentTable shown = active;
        filter = null; // These rows bypass the filter, so it must be rebuilt.
        filterWanted = true;
        for (int from = 0; from < batch.count(); from += partRows) {
            RecentTable part = newTable();
            part.retain();
            active = part;
            try {
                writeRows(batch, ids, from, Math.min(batch.count(), from + partRows), clock);
                sink.take(part.snapshot());
            } finally {
                active = shown;
                part.release();
            }
        }
        return ids;
    }

    private Ids accepted(RowBatch batch) throws IOException {
        if (batch.vectors().dimension() != dimension) throw new IllegalStateException("batch dimension does not match the collection");
        Ids ids = batch.ids() == null ? generate(batch.count()) : batch.ids();
        if (batch.kind() == WriteKind.ADD && batch.ids() != null) refuseExisting(ids);
        return ids;
    }

    private void writeRows(RowBatch batch, Ids ids, int from, int to, long clock) throws IOException {
        MemorySegment vectors = MemorySegment.ofBuffer(batch.vectors().data());
        for (int row = from; row < to; row++) writeRow(batch, ids, row, vectors, clock, batch.kind() == WriteKind.UPSERT);
        tally.stamped(clock);
    }

    /** Sets or clears the tombstones of existing rows. Unknown ids are ignored. */
    void mark(Ids ids, boolean tombstone) throws IOException {
        for (int row = 0; row < ids.size(); row++) {
            int slot = active.find(ids, row);
            Below below = slot == RecentSnapshot.ABSENT ? below(ids, row) : null;
            if (slot == RecentSnapshot.ABSENT && below == null) continue;
            boolean before = below == null ? active.isDeleted(slot) : below.tombstoned;
            if (before == tombstone) continue;
            if (below != null) slot = open(ids, row, below);
            active.mark(slot, tombstone);
            tally.marked(tombstone);
        }
    }

    private void writeRow(RowBatch batch, Ids ids, int row, MemorySegment vectors, long clock, boolean mayExist) throws IOException {
        Fields given = batch.fields().get(row);
        byte[] fields = given == null ? null : given.encoded();
        int slot = mayExist ? active.find(ids, row) : RecentSnapshot.ABSENT;
        if (slot != RecentSnapshot.ABSENT) {
            if (active.isDeleted(slot)) tally.marked(false);
            if (fields == null) fields = active.fields(slot);
            if (fields == null) fields = fieldsBelow(ids, row);
        } else {
            Below below = mayExist ? below(ids, row) : null;
            if (below == null) {
                slot = active.open(ids, row, false, clock, batch.place(row));
                tally.inserted(ids, row);
                if (fields == null) fields = Fields.EMPTY.encoded();
            } else {
                if (below.tombstoned) tally.marked(false);
                if (fields == null) fields = fieldsBelow(ids, row);
                slot = open(ids, row, below);
            }
        }
        active.write(slot, batch.vectors(), vectors, row, fields);
    }

    /** Opens a memtable slot that overrides an existing row. The row keeps its order stamp. */
    private int open(Ids ids, int row, Below below) {
        int slot = active.open(ids, row, true, below.clock, below.place);
        if (below.frozenSlot != RecentSnapshot.ABSENT) layers.overlay().overFrozen(below.frozenSlot, slot);
        else layers.overlay().overDoc(below.segment, below.doc, slot);
        return slot;
    }

    /** Finds a row in the layers below the active memtable, which must have no slot for it. Returns null if the row does not exist. */
    private @Nullable Below below(Ids ids, int row) throws IOException {
        Layer frozen = layers.frozen();
        int slot = frozen == null ? RecentSnapshot.ABSENT : frozen.rows().find(ids, row);
        if (frozen != null && slot != RecentSnapshot.ABSENT) {
            RecentSnapshot table = frozen.rows();
            return new Below(table.isDeleted(table.current(slot)), table.clock(slot), table.place(slot), slot, 0, 0);
        }
        RowLookup found = lookUp(ids, row);
        if (found == null) return null;
        return new Below(
                found.tombstoned(), found.rows().clock(found.doc()), found.rows().place(found.doc()), RecentSnapshot.ABSENT,
                found.segment(), found.doc());
    }

    /** Returns the fields of a row that must exist below the active memtable. They come from the frozen memtable if it stores them, and otherwise from Lucene. */
    private byte[] fieldsBelow(Ids ids, int row) throws IOException {
        Layer frozen = layers.frozen();
        int slot = frozen == null ? RecentSnapshot.ABSENT : frozen.rows().find(ids, row);
        if (frozen != null && slot != RecentSnapshot.ABSENT) {
            int version = frozen.rows().current(slot);
            if (!frozen.rows().leavesRow(version)) return frozen.rows().fields(version);
        }
        RowLookup found = lookUp(ids, row);
        if (found == null) throw new IOException("row " + ids.get(row) + " has a tombstone change in the memtable but is missing from the segments");
        return found.rows().fields(found.doc());
    }

    private void refuseExisting(Ids ids) throws IOException {
        for (int row = 0; row < ids.size(); row++) {
            if (active.find(ids, row) != RecentSnapshot.ABSENT || below(ids, row) != null) {
                throw refused("external id " + ids.get(row) + " already exists");
            }
        }
    }

    private Ids generate(int count) {
        long first = counts().maxId() + 1;
        if (first < 0 || first > Long.MAX_VALUE - count) throw refused("no unused integer id remains above " + tally.largestIntId());
        return Ids.range(first, count);
    }

    /** Finds a row in Lucene, ignoring the memtables. Returns null if it is not there. */
    private @Nullable RowLookup lookUp(Ids ids, int row) throws IOException {
        if (segments().segments().isEmpty()) return null;
        BytesRef key;
        if (ids instanceof Ids.Mixed && ids.get(row) instanceof RowId.TextId(String value)) {
            if (!tally.holdsTextIds()) return null;
            key = RowKey.ofText(value);
        } else {
            long id = ids.intAt(row);
            if (id > tally.largestIntId()) return null;
            RowKey.set(intKey, id);
            key = intKey;
        }
        IdFilter known = filter;
        if (known == null) filterWanted = true;
        else if (!known.mayHold(key)) return null;
        RowLookup in = lookup;
        if (in == null) lookup = in = new RowLookup(segments());
        return in.find(key) ? in : null;
    }

    /** Estimates the memtable memory that a batch needs. */
    static long bytesOf(RowBatch batch, ElementType elementType) {
        return RecentTable.bytesOf(batch.count(), batch.vectors().dimension(), elementType, batch.fields().bytes().remaining());
    }

    private RecentTable newTable() {
        return new RecentTable(chunks, dimension, elementType);
    }

    private static LynseException refused(String reason) {
        return new LynseException(LynseError.invalid("ids", reason));
    }
}
