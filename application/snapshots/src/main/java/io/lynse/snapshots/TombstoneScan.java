package io.lynse.snapshots;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.page.RowCursor;

import org.jspecify.annotations.Nullable;

/**
 * Iterates over live and deleted rows. The contents and the tombstone of a row come from one view.
 *
 * <p>A page does not show tombstones, but shards of every release can limit it to live or to
 * deleted rows. Contents come only from such pages. A row that changes its state between two reads
 * can be missing from both, so a scan of all ids detects the gap, and the scans restart there.
 */
final class TombstoneScan {
    /** An attempt fails only if the row changes between two consecutive reads. */
    private static final int ATTEMPTS_MAX = 100;

    private final RowScan ids;
    private final RowScan live;
    private final RowScan deleted;
    private @Nullable RowCursor previous;

    TombstoneScan(RowScan ids, RowScan live, RowScan deleted) {
        this.ids = ids;
        this.live = live;
        this.deleted = deleted;
    }

    /** Returns the next row in insertion order, or null after the last one. */
    RowScan.@Nullable Item next() {
        for (int attempt = 0; attempt < ATTEMPTS_MAX; attempt++) {
            RowScan.Item expected = ids.next();
            if (expected == null) return null;
            RowScan.Item found = live.advanceTo(expected.position());
            if (found == null) found = deleted.advanceTo(expected.position());
            if (found != null) {
                previous = found.position();
                return found;
            }
            ids.restartAfter(previous);
            live.restartAfter(previous);
            deleted.restartAfter(previous);
        }
        throw new LynseException(
                new LynseError.Conflict(
                        "a row was deleted and written again during every attempt to read it. No"
                                + " files were kept. Pause the writers, and retry."));
    }
}
