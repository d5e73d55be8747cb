package io.lynse.engine.search;

import io.lynse.compute.ComputePool;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.memory.RequestMemory;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.search.Hits;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the ids and fields of the rows that a search found, and charges them to the request. The
 * view must stay retained during use. Not thread-safe.
 */
final class HitReader {

    /**
     * A hit's fields are copied about this often: read, collected in a growing buffer, and
     * converted to text.
     */
    private static final long FIELD_COPIES = 4;

    /** The objects of an id in a list that has a string id, and in the message of that list. */
    private static final long MIXED_ID_BYTES = 128;

    private static final int HITS_PER_CHECKPOINT = 32;

    private final ReadView view;
    private final boolean withFields;
    private final RequestMemory memory;
    private long chargedBytes;
    private int hitsRead;

    HitReader(ReadView view, boolean withFields, RequestMemory memory) {
        this.view = view;
        this.withFields = withFields;
        this.memory = memory;
    }

    /**
     * Returns one result per query. After a failure nothing is charged, so a search can restart.
     */
    List<Hits> readAll(List<List<TopRows.Hit>> found) throws IOException {
        var results = new ArrayList<Hits>(found.size());
        try {
            for (List<TopRows.Hit> best : found) results.add(read(best));
        } catch (RuntimeException failure) {
            memory.uncountHeap(chargedBytes);
            throw failure;
        }
        return results;
    }

    private Hits read(List<TopRows.Hit> found) throws IOException {
        var scores = new float[found.size()];
        var ids = new ArrayList<RowId>(scores.length);
        var fields = new ArrayList<@Nullable Fields>();
        var parts = view.parts();
        var readers = new PartRows[parts.size()];
        long textBytes = 0;
        for (int i = 0; i < scores.length; i++) {
            if (++hitsRead % HITS_PER_CHECKPOINT == 0) ComputePool.checkpoint();
            TopRows.Hit hit = found.get(i);
            scores[i] = hit.score();
            RowId id = RowKey.id(hit.key());
            if (id instanceof RowId.TextId) textBytes += hit.key().length;
            ids.add(id);
            if (!withFields) continue;
            if (readers[hit.part()] == null) readers[hit.part()] = parts.get(hit.part()).rows();
            byte[] encoded = readers[hit.part()].fields(hit.row());
            charge(FIELD_COPIES * encoded.length);
            fields.add(Fields.trusted(encoded));
        }
        // The request has reserved only the size of packed integer ids.
        if (textBytes > 0) charge(MIXED_ID_BYTES * ids.size() + Character.BYTES * textBytes);
        return new Hits(Ids.of(ids), scores, withFields ? FieldBlock.of(fields) : FieldBlock.NONE);
    }

    private void charge(long bytes) {
        memory.countHeap(bytes);
        chargedBytes += bytes;
    }
}
