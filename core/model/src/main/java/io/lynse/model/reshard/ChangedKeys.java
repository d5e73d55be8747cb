package io.lynse.model.reshard;

import io.lynse.model.row.RowId;

import java.util.List;

/**
 * The keys that a shard group has changed since a cursor. A key may be listed without a change.
 *
 * @param restarted whether the primary lacks the cursor's list, as after a failover or an overflow.
 *     No keys are listed then, and {@code next} starts a list with all changes after this call.
 * @param more whether changes that were applied before this call remain to be read
 */
public record ChangedKeys(
        ChangeCursor next, boolean restarted, List<RowId> rows, List<RowId> blobs, boolean more) {
    public ChangedKeys {
        rows = List.copyOf(rows);
        blobs = List.copyOf(blobs);
    }

    public List<RowId> keys(KeyKind kind) {
        return kind == KeyKind.ROWS ? rows : blobs;
    }
}
