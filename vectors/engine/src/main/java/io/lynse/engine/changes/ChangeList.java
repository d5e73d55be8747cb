package io.lynse.engine.changes;

import io.lynse.memory.MemoryAccount;
import io.lynse.model.reshard.ChangeCursor;
import io.lynse.model.reshard.ChangedKeys;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.wire.ReshardWire;

import java.util.ArrayDeque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The keys that the entries of one collection have changed, in the order of the entries. A position
 * counts the keys since the list was started. Not thread-safe.
 */
final class ChangeList {
    static final int PAGE_KEYS_MAX = 8_192;
    private static final int PAGE_BYTES_MAX = 1 << 20;

    /** A page omits repeated keys, so this limits its work if few keys change often. */
    private static final int PAGE_POSITIONS_MAX = 16 * PAGE_KEYS_MAX;

    private static final int BATCH_OVERHEAD_BYTES = 96;
    private static final int BOXED_KEY_BYTES = 64;

    /** The keys of one entry. */
    private record Batch(KeyKind kind, Ids keys, long start, long bytes) {
        long end() {
            return start + keys.size();
        }
    }

    private final long identity = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();
    private final MemoryAccount memory;
    private final long bytesMax;
    private long end;
    private long bytes;

    ChangeList(MemoryAccount memory, long bytesMax) {
        this.memory = memory;
        this.bytesMax = bytesMax;
    }

    /** Returns false if the keys do not fit. The list is then incomplete, and must be discarded. */
    boolean add(KeyKind kind, Ids keys) {
        if (keys.size() == 0) return true;
        long added = heapBytes(keys);
        if (bytes + added > bytesMax || !memory.tryReserve(added)) {
            memory.countRefusal();
            return false;
        }
        batches.add(new Batch(kind, keys, end, added));
        end += keys.size();
        bytes += added;
        return true;
    }

    /** Returns the keys from a cursor on, and discards those before it. */
    ChangedKeys read(ChangeCursor cursor) {
        long position = cursor.position();
        long first = batches.isEmpty() ? end : batches.getFirst().start();
        if (cursor.list() != identity || position < first || position > end) {
            // The keys stay, because this call may be a delayed one that another has overtaken.
            return new ChangedKeys(
                    new ChangeCursor(identity, end), true, List.of(), List.of(), false);
        }
        discardBefore(position);
        var rows = new LinkedHashSet<RowId>();
        var blobs = new LinkedHashSet<RowId>();
        long stop = Math.min(end, position + PAGE_POSITIONS_MAX);
        long pageBytes = 0;
        for (Batch batch : batches) {
            while (position < Math.min(stop, batch.end())) {
                RowId key = batch.keys().get((int) (position++ - batch.start()));
                // A delete can name an id that is too long to be stored.
                if (key.isStorable() && (batch.kind() == KeyKind.ROWS ? rows : blobs).add(key)) {
                    pageBytes += ReshardWire.keyBytes(key);
                }
                if (rows.size() + blobs.size() == PAGE_KEYS_MAX || pageBytes >= PAGE_BYTES_MAX)
                    stop = position;
            }
            if (position == stop) break;
        }
        return new ChangedKeys(
                new ChangeCursor(identity, position),
                false,
                List.copyOf(rows),
                List.copyOf(blobs),
                position < end);
    }

    /** Releases the memory of all keys. */
    void clear() {
        discardBefore(end);
    }

    private void discardBefore(long position) {
        while (!batches.isEmpty() && batches.getFirst().end() <= position) {
            long freed = batches.removeFirst().bytes();
            bytes -= freed;
            memory.release(freed);
        }
    }

    /** A range counts like an array, so that the limit also bounds the number of keys. */
    private static long heapBytes(Ids keys) {
        if (!(keys instanceof Ids.Mixed(List<RowId> values))) {
            return BATCH_OVERHEAD_BYTES + (long) Long.BYTES * keys.size();
        }
        long total = BATCH_OVERHEAD_BYTES;
        for (RowId key : values) {
            total += BOXED_KEY_BYTES;
            if (key instanceof RowId.TextId(String text))
                total += (long) Character.BYTES * text.length();
        }
        return total;
    }
}
