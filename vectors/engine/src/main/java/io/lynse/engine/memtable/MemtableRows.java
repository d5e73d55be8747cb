package io.lynse.engine.memtable;

import io.lynse.engine.row.RowHash;
import io.lynse.engine.segment.PartRows;
import io.lynse.model.attachment.EncodedAttachments;

import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/** Reads individual rows of a memtable. Row numbers are vector numbers. */
public final class MemtableRows implements PartRows {
    private final MemtableState memtable;
    private final int dimension;

    private float @Nullable [] vector; // Allocated on first use.

    MemtableRows(MemtableState memtable, int dimension) {
        this.memtable = memtable;
        this.dimension = dimension;
    }

    @Override
    public BytesRef key(int row) {
        return memtable.key(memtable.owner(row));
    }

    @Override
    public byte[] fields(int row) {
        return memtable.fields(memtable.currentVersion(memtable.owner(row)));
    }

    @Override
    public EncodedAttachments attachments(int row) {
        return completeAttachments(row).withoutContents();
    }

    @Override
    public @Nullable ByteBuffer multivectorContent(int row, String field) {
        return completeAttachments(row).content(field);
    }

    private EncodedAttachments completeAttachments(int row) {
        return memtable.attachments(memtable.currentVersion(memtable.owner(row)));
    }

    @Override
    public long clock(int row) {
        return memtable.clock(memtable.owner(row));
    }

    @Override
    public int place(int row) {
        return memtable.place(memtable.owner(row));
    }

    @Override
    public long hash(int row) {
        return RowHash.withAttachments(
                RowHash.of(key(row), vector(row), new BytesRef(fields(row))), attachments(row));
    }

    @Override
    public float[] vector(int row) {
        if (vector == null) vector = new float[dimension];
        memtable.copyRow(row, vector);
        return vector;
    }

    @Override
    public float[] verifiedVector(int row) {
        return vector(row);
    }
}
