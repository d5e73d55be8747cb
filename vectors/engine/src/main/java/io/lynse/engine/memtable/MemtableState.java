package io.lynse.engine.memtable;

import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.RowLocation;
import io.lynse.engine.segment.RowState;
import io.lynse.engine.segment.VectorBlock;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.lang.foreign.MemorySegment;
import java.util.ArrayList;
import java.util.List;

/** An immutable state of a {@link Memtable}. Thread-safe while its view is retained. */
public final class MemtableState {

    public static final int ABSENT = SlotMap.ABSENT;

    private final Memtable table;
    private final SlotMap.Reader map;
    private final Memtable.Slots slots;
    private final Memtable.Versions versions;
    private final @Nullable EncodedAttachments[] attachments;
    private final MemorySegment[] chunks;
    private final ElementType elements;
    private final int rowsPerChunk;
    private final int slotCount;
    private final int versionCount;
    private final int vectorCount;

    MemtableState(
            Memtable table,
            SlotMap.Reader map,
            Memtable.Slots slots,
            Memtable.Versions versions,
            @Nullable EncodedAttachments[] attachments,
            MemorySegment[] chunks,
            ElementType elements,
            int rowsPerChunk,
            int slotCount,
            int versionCount,
            int vectorCount) {
        this.table = table;
        this.map = map;
        this.slots = slots;
        this.versions = versions;
        this.attachments = attachments;
        this.chunks = chunks;
        this.elements = elements;
        this.rowsPerChunk = rowsPerChunk;
        this.slotCount = slotCount;
        this.versionCount = versionCount;
        this.vectorCount = vectorCount;
    }

    /** Returns the number of slots. Slots are numbered from 0. */
    public int slots() {
        return slotCount;
    }

    /** Returns the number of vectors, including those of superseded versions. */
    public int vectors() {
        return vectorCount;
    }

    public int find(Ids ids, int row) {
        return ifVisible(map.find(ids, row));
    }

    public int find(RowId id) {
        return ifVisible(map.find(id));
    }

    /** Returns whether the row existed in a lower layer when the slot was opened. */
    public boolean existsBelow(int slot) {
        return slots.existsBelow()[slot];
    }

    public boolean isText(int slot) {
        return slots.texts()[slot] != null;
    }

    /** Returns the integer id of a slot for which {@link #isText} is false. */
    public long intId(int slot) {
        return slots.ints()[slot];
    }

    public BytesRef key(int slot) {
        String text = slots.texts()[slot];
        return text == null ? RowKey.of(RowId.of(slots.ints()[slot])) : RowKey.ofText(text);
    }

    public long clock(int slot) {
        return slots.clocks()[slot];
    }

    public int place(int slot) {
        return slots.places()[slot];
    }

    /** Returns the slot's current version in this state. */
    public int currentVersion(int slot) {
        // The latest version is usually in the state. If not, follow the chain from the oldest
        // version.
        int latest = slots.latest()[slot];
        if (latest < versionCount) return latest;
        int version = slots.first()[slot];
        for (int next = versions.supersededBy()[version];
                next < versionCount;
                next = versions.supersededBy()[version]) {
            version = next;
        }
        return version;
    }

    public boolean isDeleted(int version) {
        return versions.deleted()[version];
    }

    /**
     * Returns whether the version only sets or clears a tombstone. Its vector and fields are then
     * those of the row in a lower layer.
     */
    public boolean isTombstoneOnly(int version) {
        return versions.vectors()[version] == Memtable.NO_VECTOR;
    }

    /**
     * Returns the number of the version's vector. A {@linkplain #isTombstoneOnly tombstone-only}
     * version has none.
     */
    public int vector(int version) {
        return versions.vectors()[version];
    }

    /** Returns the LDBF1 fields of a version that is not tombstone-only. */
    public byte[] fields(int version) {
        return versions.fields()[version];
    }

    /** Returns the attachments of a version that is not tombstone-only. */
    public EncodedAttachments attachments(int version) {
        return Memtable.attachmentsAt(attachments, version);
    }

    public boolean mayHoldAttachments() {
        return attachments.length > 0;
    }

    /**
     * Copies the vector of a version that is not tombstone-only.
     *
     * @param target an array with one element per dimension
     */
    public void copyVector(int version, float[] target) {
        copyRow(versions.vectors()[version], target);
    }

    /** Returns the location of the slot's row, or null if the row is in a lower layer. */
    public @Nullable RowLocation locate(int slot, int dimension) {
        int vector = vector(currentVersion(slot));
        if (vector == Memtable.NO_VECTOR) return null;
        return new RowLocation(rows(dimension), vector);
    }

    public MemtableRows rows(int dimension) {
        return new MemtableRows(this, dimension);
    }

    /** Returns the slot for which a vector was written. */
    public int owner(int vector) {
        return versions.owners()[vector];
    }

    void copyRow(int vector, float[] target) {
        VectorChunks.copyRow(chunks, elements, rowsPerChunk, vector, target);
    }

    /** Returns the storage type of the vector components. */
    public ElementType elements() {
        return elements;
    }

    public List<VectorBlock> vectorBlocks() {
        var blocks = new ArrayList<VectorBlock>();
        for (int from = 0; from < vectorCount; from += rowsPerChunk) {
            blocks.add(
                    new VectorBlock(
                            chunks[from / rowsPerChunk],
                            from,
                            Math.min(rowsPerChunk, vectorCount - from)));
        }
        return blocks;
    }

    /** Returns the approximate memory use of the memtable. */
    public long bytes() {
        return table.bytes();
    }

    /** See {@link Memtable#heapBytes}. */
    public long heapBytes() {
        return table.heapBytes();
    }

    public Memtable table() {
        return table;
    }

    /**
     * Returns the state of a lower-layer row after applying this memtable.
     *
     * @param slot the slot that overrides the row, or {@link Overlay#NONE}
     * @param lowerState the row's state without this memtable
     */
    public RowState applyOverride(int slot, RowState lowerState) {
        if (slot == Overlay.NONE || slot >= slotCount) return lowerState;
        int version = currentVersion(slot);
        if (!isTombstoneOnly(version)) return RowState.OBSOLETE;
        return isDeleted(version) ? RowState.TOMBSTONED : RowState.LIVE;
    }

    private int ifVisible(int slot) {
        return slot < slotCount ? slot : ABSENT;
    }
}
