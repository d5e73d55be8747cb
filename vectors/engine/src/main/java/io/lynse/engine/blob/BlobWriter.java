package io.lynse.engine.blob;

import io.lynse.engine.collection.Collection;
import io.lynse.engine.row.RowCounts;
import io.lynse.model.ElementType;
import io.lynse.model.Ids;
import io.lynse.model.RowBatch;
import io.lynse.model.Vectors;
import io.lynse.model.WriteKind;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;

import org.jspecify.annotations.Nullable;

import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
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

    private BlobWriter() {}

    /** Stores a blob, and replaces any blob with the same key. */
    public static void write(Collection companion, Lsn lsn, String key, ByteBuffer content) {
        RowCounts counts = companion.counts();
        if (counts.tombstones() >= Math.max(COMPACTION_TOMBSTONES_MIN, counts.live())) {
            // The entry must not count as applied yet. If a commit follows this step, replay finds
            // nothing to compact and reaches the same state.
            companion.compact(companion.applied());
        }
        replace(companion, lsn, key, content, storedChunks(companion, key));
    }

    /** Deletes a blob, and returns whether it existed. */
    public static boolean delete(Collection companion, Lsn lsn, String key) {
        int stored = storedChunks(companion, key);
        replace(companion, lsn, key, null, stored);
        return stored > 0;
    }

    private static int storedChunks(Collection companion, String key) {
        return companion.inspect(
                view -> {
                    var chunks = new BlobChunks(view);
                    int count = 0;
                    while (chunks.exists(key, count)) count++;
                    return count;
                });
    }

    /** Writes the chunks of the content, if any, and empties the remaining stored chunks. */
    private static void replace(
            Collection companion, Lsn lsn, String key, @Nullable ByteBuffer content, int stored) {
        int length = content == null ? 0 : content.remaining();
        int used = content == null ? 0 : BlobChunks.count(length);
        int rows = Math.max(used, stored);
        // The batch is off-heap, because a large blob could exhaust a small heap.
        try (Arena arena = Arena.ofConfined()) {
            ByteBuffer records =
                    arena.allocate(length + rows * (1L + BlobChunks.HEADER_BYTES))
                            .asByteBuffer()
                            .order(ByteOrder.LITTLE_ENDIAN);
            var starts = new int[rows + 1];
            for (int row = 0; row < rows; row++) {
                records.put(FIELDS_PRESENT);
                if (content != null && row < used) {
                    BlobChunks.encode(content, row, records);
                } else {
                    records.put(Fields.EMPTY.encoded());
                }
                starts[row + 1] = records.position();
            }
            var zeros =
                    new Vectors(
                            rows, 1, ElementType.FLOAT32, ByteBuffer.allocate(rows * Float.BYTES));
            var batch =
                    new RowBatch(
                            WriteKind.UPSERT,
                            zeros,
                            ids(key, 0, rows),
                            FieldBlock.trusted(records.flip(), starts));
            companion.writeAndDelete(lsn, batch, /* clock= */ 0, ids(key, used, rows));
        }
    }

    private static Ids ids(String key, int from, int to) {
        return Ids.of(
                IntStream.range(from, to).mapToObj(chunk -> BlobChunks.id(key, chunk)).toList());
    }
}
