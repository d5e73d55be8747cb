package io.lynse.engine.read;

import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.vector.NonZeroVectorsFormat;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.ViewPart;
import io.lynse.model.attachment.EncodedAttachments;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.change.VectorChanges;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.apache.lucene.index.IndexReader;
import org.apache.lucene.index.LeafReader;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Finds the rows that still use space for removed vectors, in steps of bounded work. It follows the
 * order of the segments, so that a purge empties one after another. It retains no view between
 * steps. Not thread-safe.
 */
public final class PurgeScan {
    private static final int BATCH_ROWS_MAX = 512;
    private static final long BATCH_BYTES_MAX = 4 << 20;
    private static final int SKIPPED_ROWS_MAX = 20_000;

    /**
     * The result of one step.
     *
     * @param ids the rows to purge, which later steps return again until they are purged
     * @param isComplete whether no row of the view needs a purge
     */
    public record Batch(Ids ids, boolean isComplete) {}

    private final RemovedVectors removed;
    private final VectorChanges removal;

    /** The number of leading rows of each segment that need no purge. */
    private final Map<IndexReader.CacheKey, Integer> cleanRows = new WeakHashMap<>();

    public PurgeScan(RemovedVectors removed) {
        this.removed = removed;
        this.removal = removed.rowChanges();
    }

    public RemovedVectors removed() {
        return removed;
    }

    public Batch next(ReadView view) throws IOException {
        var ids = new ArrayList<RowId>();
        long bytes = 0;
        int skipped = 0;
        for (ViewPart part : view.parts()) {
            LeafReader segment = part instanceof SegmentView flushed ? flushed.reader() : null;
            var key = segment == null ? null : segment.getCoreCacheHelper().getKey();
            boolean storesZeros =
                    removed.hasMain() && segment != null && !NonZeroVectorsFormat.isUsedBy(segment);
            PartRows rows = part.rows();
            for (int row = key == null ? 0 : cleanRows.getOrDefault(key, 0);
                    row < part.size();
                    row++) {
                if (part.isStored(row) && (storesZeros || hasRemoved(rows.attachments(row)))) {
                    ids.add(RowKey.id(rows.key(row)));
                    bytes +=
                            (long) view.dimension() * Float.BYTES
                                    + rows.fields(row).length
                                    + rows.attachments(row).completeLength();
                } else if (key != null) {
                    skipped++;
                    if (ids.isEmpty()) cleanRows.put(key, row + 1);
                }
                if (ids.size() == BATCH_ROWS_MAX
                        || bytes >= BATCH_BYTES_MAX
                        || skipped == SKIPPED_ROWS_MAX) return new Batch(Ids.of(ids), false);
            }
        }
        return new Batch(Ids.of(ids), ids.isEmpty());
    }

    private boolean hasRemoved(EncodedAttachments row) {
        return (removal.removeMain() && !row.lacksMain())
                || removal.remove().stream().anyMatch(row::hasNamed)
                || removal.removeSparse().stream().anyMatch(row::hasNamedSparse);
    }
}
