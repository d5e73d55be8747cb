package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.page.RowScope;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.Rows;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/**
 * Reads a collection that may be written concurrently. The result is not a point-in-time view: it
 * has every row that existed at the start, each as it was when its page was read.
 */
final class LiveCollection {
    private static final int KEYS_PER_CALL = 1000;

    private final Backend backend;
    private final BackendCalls calls;
    private final CollectionName name;
    private final CollectionStats start;
    private final RemovedVectors removed;

    /** The stamp of the newest row at the start. It ends the scan under continuous inserts. */
    private final Optional<OrderStamp> newest;

    interface RowConsumer {
        void accept(PortableRow row) throws IOException;
    }

    interface BlobConsumer {
        void accept(String key, byte[] content) throws IOException;
    }

    LiveCollection(Backend backend, BackendCalls calls, CollectionName name) {
        this.backend = backend;
        this.calls = calls;
        this.name = name;
        this.removed = RemovedVectors.of(backend.catalog().properties(name));
        this.start = stats(backend, calls, name);
        this.newest = start.rows() == 0 ? Optional.empty() : newestStamp(backend, calls, name);
    }

    CollectionName name() {
        return name;
    }

    CollectionSpec spec() {
        CollectionInfo info = start.info();
        return new CollectionSpec(info.dimension(), info.elementType(), info.description());
    }

    CollectionDefinition definition() {
        return new CollectionDefinition(
                spec().withShards(backend.catalog().shardCount(name)),
                start.info().indexMode(),
                backend.catalog().indexParameters(name),
                backend.vectorFields().listVectorFields(name),
                CollectionProperties.of(backend.catalog().properties(name)));
    }

    /** Reads all rows with their tombstones and attachments, and returns their number. */
    long readAllRows(RowConsumer consumer) throws IOException {
        var rows =
                new TombstoneScan(
                        scan(RowScope.Tombstones.INCLUDE, RowScan.Detail.ID),
                        scan(RowScope.Tombstones.EXCLUDE, RowScan.Detail.EVERYTHING),
                        scan(RowScope.Tombstones.ONLY, RowScan.Detail.EVERYTHING));
        return read(rows::next, consumer);
    }

    /** Reads the rows without a tombstone, and returns their number. */
    long readLiveRows(RowConsumer consumer) throws IOException {
        return read(scan(RowScope.Tombstones.EXCLUDE, RowScan.Detail.EVERYTHING)::next, consumer);
    }

    private long read(Supplier<RowScan.@Nullable Item> rows, RowConsumer consumer)
            throws IOException {
        if (newest.isEmpty()) return 0;
        long count = 0;
        for (RowScan.Item item = rows.get(); item != null; item = rows.get()) {
            if (item.position().stamp().compareTo(newest.get()) > 0) break;
            if (item.row().vector().length
                    != start.info().dimension() * start.info().elementType().bytes()) {
                throw changed("re-created");
            }
            consumer.accept(withoutRemovedVectors(item.row()));
            count++;
        }
        return count;
    }

    private PortableRow withoutRemovedVectors(PortableRow row) {
        return new PortableRow(
                row.id(),
                removed.hasMain() ? new byte[row.vector().length] : row.vector(),
                row.fields(),
                row.deleted(),
                removed.strip(row.attachments()));
    }

    /** Reads all blobs, and returns their number. */
    long readBlobs(BlobConsumer consumer) throws IOException {
        long count = 0;
        List<String> keys = blobKeys(null);
        while (true) {
            for (String key : keys) consumer.accept(key, blob(key));
            count += keys.size();
            if (keys.size() < KEYS_PER_CALL) return count;
            keys = blobKeys(keys.getLast());
        }
    }

    /**
     * Fails if the pages that were read may not belong together. Compaction frees ids, so an id
     * could have been read twice.
     */
    void requireUnchanged() {
        CollectionStats end = stats(backend, calls, name);
        if (!end.info().id().equals(start.info().id())) throw changed("re-created");
        if (!removed.equals(RemovedVectors.of(backend.catalog().properties(name))))
            throw changed("changed by the removal of a vector");
        // A new generation counts from zero, so it would hide a compaction.
        if (!end.info().generation().equals(start.info().generation())) throw changed("resharded");
        if (end.rowsEver() - end.rows() != start.rowsEver() - start.rows()) {
            throw changed("compacted");
        }
    }

    private LynseException changed(String change) {
        return new LynseException(
                new LynseError.Conflict(
                        "collection %s was %s while it was being read. No files were kept. Retry."
                                .formatted(name, change)));
    }

    private RowScan scan(RowScope.Tombstones tombstones, RowScan.Detail detail) {
        return new RowScan(backend, calls, start.info(), tombstones, detail);
    }

    private List<String> blobKeys(@Nullable String after) {
        return calls.get((_, deadline) ->
                backend.blobs()
                        .listBlobKeys(name, after, KEYS_PER_CALL, BackendCalls.strong(), deadline));
    }

    private byte[] blob(String key) {
        return calls.get((memory, deadline) -> {
            ByteBuffer content =
                    backend.blobs()
                            .readBlob(
                                    name,
                                    key,
                                    BlobRange.WHOLE,
                                    BackendCalls.strong(memory, deadline))
                            .orElseGet(() -> ByteBuffer.allocate(0));
            var copy = new byte[content.remaining()];
            content.get(content.position(), copy);
            return copy;
        });
    }

    private static CollectionStats stats(Backend backend, BackendCalls calls, CollectionName name) {
        return calls.get((_, deadline) ->
                backend.reads().stats(name, false, BackendCalls.strong(), deadline));
    }

    private static Optional<OrderStamp> newestStamp(
            Backend backend, BackendCalls calls, CollectionName name) {
        return calls.get((memory, deadline) -> {
            Rows tail =
                    backend.reads()
                            .read(
                                    name,
                                    new RowSelection.Tail(1),
                                    false,
                                    false,
                                    BackendCalls.strong(memory, deadline));
            return Arrays.stream(tail.stamps()).findFirst();
        });
    }
}
