package io.lynse.engine.blob;

import io.lynse.engine.collection.Collection;
import io.lynse.engine.row.RowCounts;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Applies blob entries to a companion collection, on the apply thread. See {@link BlobChunks} for
 * the format.
 *
 * <p>A chunk that is no longer needed is replaced by an empty row with a tombstone. That needs no
 * flush, and Lucene frees the old chunk like any replaced row. When many such rows have
 * accumulated, the next write compacts the collection. This depends only on row counts, so all
 * members compact at the same entry.
 */
public final class BlobWriter {

    /** The number of tombstones below which a compaction is not worth its flush. */
    private static final int COMPACTION_TOMBSTONES_MIN = 1024;

    private static final byte FIELDS_PRESENT = 1;

    /**
     * The new state of one blob.
     *
     * @param content null to delete the blob
     */
    public record Change(String key, @Nullable ByteBuffer content) {
        private int length() {
            return content == null ? 0 : content.remaining();
        }

        private int chunks() {
            return content == null ? 0 : BlobChunks.count(length());
        }
    }

    private BlobWriter() {}

    /** Stores a blob, and replaces any blob with the same key. */
    public static void write(Collection companion, Lsn lsn, String key, ByteBuffer content) {
        write(companion, lsn, List.of(new Change(key, content)));
    }

    /** Stores and deletes blobs with distinct keys, as one entry. */
    public static void write(Collection companion, Lsn lsn, List<Change> changes) {
        RowCounts counts = companion.counts();
        if (counts.tombstones() >= Math.max(COMPACTION_TOMBSTONES_MIN, counts.live())) {
            // The entry must not count as applied yet. If a commit follows this step, replay finds
            // nothing to compact and reaches the same state.
            companion.compact(companion.applied());
        }
        replace(companion, lsn, changes, storedChunks(companion, changes));
    }

    /** Deletes a blob, and returns whether it existed. */
    public static boolean delete(Collection companion, Lsn lsn, String key) {
        List<Change> deletion = List.of(new Change(key, null));
        int[] stored = storedChunks(companion, deletion);
        replace(companion, lsn, deletion, stored);
        return stored[0] > 0;
    }

    private static int[] storedChunks(Collection companion, List<Change> changes) {
        return companion.inspect(view -> {
            var chunks = new BlobChunks(view);
            var counts = new int[changes.size()];
            for (int i = 0; i < counts.length; i++) {
                while (chunks.exists(changes.get(i).key(), counts[i])) counts[i]++;
            }
            return counts;
        });
    }

    /** Writes the chunks of the contents, and empties the remaining stored chunks. */
    private static void replace(Collection companion, Lsn lsn, List<Change> changes, int[] stored) {
        int rows =
                IntStream.range(0, stored.length)
                        .map(i -> Math.max(changes.get(i).chunks(), stored[i]))
                        .sum();
        long length = changes.stream().mapToLong(Change::length).sum();
        // The batch is off-heap, because a large blob could exhaust a small heap.
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer records =
                    arena.allocate(length + rows * (1L + BlobChunks.HEADER_BYTES))
                            .asByteBuffer()
                            .order(ByteOrder.LITTLE_ENDIAN);
            var starts = new int[rows + 1];
            var written = new ArrayList<RowId>(rows);
            var emptied = new ArrayList<RowId>();
            for (int i = 0; i < stored.length; i++) {
                Change change = changes.get(i);
                ByteBuffer content = change.content();
                for (int chunk = 0; chunk < Math.max(change.chunks(), stored[i]); chunk++) {
                    written.add(BlobChunks.id(change.key(), chunk));
                    records.put(FIELDS_PRESENT);
                    if (content != null && chunk < change.chunks()) {
                        BlobChunks.encode(content, chunk, records);
                    } else {
                        records.put(Fields.EMPTY.encoded());
                        emptied.add(written.getLast());
                    }
                    starts[written.size()] = records.position();
                }
            }
            var zeros =
                    new Vectors(
                            rows, 1, ElementType.FLOAT32, ByteBuffer.allocate(rows * Float.BYTES));
            var batch =
                    new RowBatch(
                            WriteKind.UPSERT,
                            zeros,
                            Ids.of(written),
                            FieldBlock.trusted(records.flip(), starts));
            companion.writeAndDelete(lsn, batch, /* clock= */ 0, Ids.of(emptied));
        }
    }
}
