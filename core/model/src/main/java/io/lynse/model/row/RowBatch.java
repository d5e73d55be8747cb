package io.lynse.model.row;

import io.lynse.model.field.FieldBlock;

import org.jspecify.annotations.Nullable;

/**
 * The rows of one write request, or the part of them that belongs to one shard group.
 *
 * @param ids one id per row, or null if the ids are generated
 * @param positions the position of each row in the client's request, or null for 0, 1, 2, ...
 */
public record RowBatch(
        WriteKind kind,
        Vectors vectors,
        @Nullable Ids ids,
        FieldBlock fields,
        int @Nullable [] positions) {

    public RowBatch {
        if (ids != null && ids.size() != vectors.count()) {
            throw new IllegalArgumentException("ids length must match vectors length");
        }
        if (positions != null && positions.length != vectors.count()) {
            throw new IllegalArgumentException("positions length must match vectors length");
        }
    }

    /** Creates the batch of a complete request. */
    public RowBatch(WriteKind kind, Vectors vectors, @Nullable Ids ids, FieldBlock fields) {
        this(kind, vectors, ids, fields, null);
    }

    /** Returns the same rows with the given ids. */
    public RowBatch withIds(Ids newIds) {
        return new RowBatch(kind, vectors, newIds, fields, positions);
    }

    public int count() {
        return vectors.count();
    }

    /** Returns the position of a row in the client's request. */
    public int position(int row) {
        return positions == null ? row : positions[row];
    }
}
