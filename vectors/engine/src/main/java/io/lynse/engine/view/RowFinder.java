package io.lynse.engine.view;

import io.lynse.engine.memtable.Layer;
import io.lynse.engine.memtable.MemtableState;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.RowLookup;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.io.IOException;

/** Finds rows in one view by id. The view must stay retained during use. Not thread-safe. */
public final class RowFinder {

    private final ReadView view;
    private final int frozenPart;
    private final RowLookup stored;
    private int part;
    private int row;

    public RowFinder(ReadView view) throws IOException {
        this.view = view;
        this.frozenPart = view.segments().size();
        this.stored = new RowLookup(view.layers().segments());
    }

    /**
     * Returns whether the view contains the row, with or without a tombstone. If so, {@link #part}
     * and {@link #row} return its location.
     */
    public boolean find(RowId id) throws IOException {
        if (!id.isStorable()) return false;
        Layer frozen = view.layers().frozen();
        // Search from newest to oldest. A tombstone-only version means that the row is in a lower
        // layer.
        if (findIn(view.active(), frozen == null ? frozenPart : frozenPart + 1, id)
                || findIn(frozen, frozenPart, id)) {
            return true;
        }
        if (!stored.find(RowKey.of(id))) return false;
        part = stored.segment();
        row = stored.doc();
        return true;
    }

    /** Returns the index of the found row's part in the view. */
    public int part() {
        return part;
    }

    /** Returns the found row's number within its part. */
    public int row() {
        return row;
    }

    private boolean findIn(@Nullable Layer layer, int partIndex, RowId id) {
        int slot = layer == null ? MemtableState.ABSENT : layer.rows().find(id);
        if (layer == null || slot == MemtableState.ABSENT) return false;
        int version = layer.rows().currentVersion(slot);
        if (layer.rows().isTombstoneOnly(version)) return false;
        part = partIndex;
        row = layer.rows().vector(version);
        return true;
    }
}
