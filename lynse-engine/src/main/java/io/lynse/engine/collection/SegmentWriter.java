package io.lynse.engine.collection;

import io.lynse.engine.flush.FoldLimits;
import io.lynse.engine.memtable.Fold;
import io.lynse.engine.memtable.Layer;
import io.lynse.engine.memtable.SegmentSet;
import io.lynse.engine.row.RowDocument;
import io.lynse.model.Ids;
import io.lynse.model.RowBatch;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/** Writes the rows of one collection to Lucene and opens the resulting segments. Handles one flush or one oversized batch at a time. */
final class SegmentWriter {

    private final CollectionFiles files;
    private final FoldLimits limits;
    private @Nullable RowDocument document; // Reused for every row.

    SegmentWriter(CollectionFiles files, FoldLimits limits) {
        this.files = files;
        this.limits = limits;
    }

    /** Writes the frozen memtable. It is immutable, so the collection lock is not needed. */
    void writeFrozen(RowTable rows) throws IOException {
        Layer frozen = rows.layers().frozen();
        if (frozen == null) throw new IllegalStateException("there is no frozen memtable");
        Fold.into(files.writer(), frozen.rows(), document(rows));
    }

    /** Opens the segments written so far. The caller must release them. */
    SegmentSet open(RowTable rows) throws IOException {
        return rows.segments().refreshed(files.writer(), rows.dimension());
    }

    /**
     * Writes a batch that exceeds the node's memtable budget directly to Lucene. Requires the lock, and all earlier rows must be flushed.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if the batch is rejected. Nothing is changed.
     */
    Ids writeThrough(RowTable rows, RowBatch batch, long clock) throws IOException {
        long partRows = Math.max(1, limits.bytes() * batch.count() / RowTable.bytesOf(batch, rows.elementType()));
        Ids ids = rows.writeThrough(
                batch, clock, (int) Math.min(partRows, batch.count()), recent -> Fold.into(files.writer(), recent, document(rows)));
        reopen(rows);
        return ids;
    }

    /** Reopens the segments. Requires the lock, and all rows must be flushed. */
    void reopen(RowTable rows) throws IOException {
        SegmentSet next = open(rows);
        var masks = new Masks(next);
        masks.take(rows.active().snapshot());
        rows.folded(next, masks.overlay(), rows.filter());
    }

    private RowDocument document(RowTable rows) {
        RowDocument known = document;
        if (known == null) document = known = new RowDocument(rows.dimension());
        return known;
    }
}
