package io.lynse.bench;

import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.row.HybridClock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.MarkRows;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.UUID;

/** Encodes the benchmark's write requests as log entries, before timing starts. */
final class BenchRequests {

    /** The number of rows per request. */
    static final int BATCH = 1_000;

    private static final HybridClock CLOCK = new HybridClock(System::currentTimeMillis);

    private final Embeddings data;

    BenchRequests(Embeddings data) {
        this.data = data;
    }

    /**
     * Returns entries that add every row once, in float32 and with its fields.
     *
     * @param firstId the id of the first row
     */
    List<EncodedEntry> add(long firstId) {
        return batches(WriteKind.ADD, firstId, 0);
    }

    /** Returns entries that upsert the rows added from id 0, each with the next row's vector. */
    List<EncodedEntry> upsertAll() {
        return batches(WriteKind.UPSERT, 0, 1);
    }

    /** Returns entries that add one new row each, with ids above those of the data set. */
    List<EncodedEntry> single(int count) {
        var entries = new ArrayList<EncodedEntry>();
        for (int i = 0; i < count; i++) {
            int row = i % data.rows().count();
            entries.add(
                    write(
                            WriteKind.ADD,
                            Ids.range(data.rows().count() + (long) i, 1),
                            new int[] {row},
                            new int[] {row}));
        }
        return entries;
    }

    /** Returns entries that delete every row. */
    List<EncodedEntry> deleteAll() {
        var entries = new ArrayList<EncodedEntry>();
        for (int from = 0; from < data.rows().count(); from += BATCH) {
            var rows =
                    MarkRows.newBuilder()
                            .setCollectionId(BenchNode.COLLECTION.value())
                            .setIds(Wire.ids(Ids.range(from, count(from))))
                            .setDeleted(true);
            entries.add(EncodedEntry.of(EntryType.MARK_ROWS, rows.build()));
        }
        return entries;
    }

    private List<EncodedEntry> batches(WriteKind kind, long firstId, int shift) {
        var entries = new ArrayList<EncodedEntry>();
        for (int from = 0; from < data.rows().count(); from += BATCH) {
            var rows = new int[count(from)];
            var vectors = new int[rows.length];
            for (int i = 0; i < rows.length; i++) {
                rows[i] = from + i;
                vectors[i] = (from + i + shift) % data.rows().count();
            }
            entries.add(write(kind, Ids.range(firstId + from, rows.length), rows, vectors));
        }
        return entries;
    }

    private EncodedEntry write(WriteKind kind, Ids ids, int[] fieldRows, int[] vectorRows) {
        var vectors = new float[vectorRows.length][];
        List<@Nullable Fields> fields = new ArrayList<>();
        for (int i = 0; i < vectors.length; i++) {
            vectors[i] = data.rows().row(vectorRows[i]);
            fields.add(data.fields(fieldRows[i]));
        }
        return entry(new RowBatch(kind, Vectors.of(vectors), ids, FieldBlock.of(fields)));
    }

    /** Returns the entry that writes a batch to the benchmark's collection. */
    static EncodedEntry entry(RowBatch batch) {
        return EncodedEntry.of(
                EntryType.WRITE_ROWS,
                Wire.writeRows(BenchNode.COLLECTION, batch, CLOCK.next(), writeId()));
    }

    private int count(int from) {
        return Math.min(BATCH, data.rows().count() - from);
    }

    static byte[] writeId() {
        UUID id = UUID.randomUUID();
        return ByteBuffer.allocate(2 * Long.BYTES)
                .putLong(id.getMostSignificantBits())
                .putLong(id.getLeastSignificantBits())
                .array();
    }
}
