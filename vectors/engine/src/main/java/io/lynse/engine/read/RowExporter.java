package io.lynse.engine.read;

import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.row.CopiedRows;
import io.lynse.engine.row.RowHash;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.RowFinder;
import io.lynse.engine.view.ViewPart;
import io.lynse.memory.RequestMemory;
import io.lynse.model.copy.KeyContents;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;
import io.lynse.wire.ReshardWire;

import org.apache.lucene.util.BytesRef;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * Reads the rows of one view for a resharding, including those with a tombstone. Call it on a
 * compute thread, with the view retained. Not thread-safe.
 */
public final class RowExporter {
    private final ReadView view;
    private final List<ViewPart> parts;
    private final PartRows[] rows;
    private final RequestMemory memory;
    private final RowPacer pacer = new RowPacer();

    public RowExporter(ReadView view, RequestMemory memory) {
        this.view = view;
        this.parts = view.parts();
        this.rows = parts.stream().map(ViewPart::rows).toArray(PartRows[]::new);
        this.memory = memory;
    }

    /**
     * Lists the first rows after an id, each with its {@link RowHash#ofState}.
     *
     * @param after null to start at the first row
     */
    public KeyHashes hashes(@Nullable RowId after, int limit, long keyBytesMax) throws IOException {
        BytesRef from = after == null ? new BytesRef() : RowKey.successor(RowKey.of(after));
        IdOrder.Page page =
                IdOrder.select(
                        FilteredRows.all(view),
                        new IdOrder.Range(
                                from, null, limit, keyBytesMax, /* withTombstones= */ true),
                        memory);
        var entries = new ArrayList<KeyHashes.Entry>(page.rows().size());
        for (var each : page.rows().entrySet()) {
            pacer.visit();
            PartRows part = rows[each.getValue().part()];
            int row = each.getValue().row();
            long hash =
                    RowHash.ofState(
                            part.hash(row),
                            part.clock(row),
                            part.place(row),
                            isTombstoned(each.getValue()));
            entries.add(new KeyHashes.Entry(RowKey.id(each.getKey()), hash));
        }
        return new KeyHashes(entries, page.more());
    }

    /**
     * Exports as many of the first ids as fit into {@code bytesMax}, and at least one, as {@link
     * CopiedRows}.
     *
     * @throws org.apache.lucene.index.CorruptIndexException if a row does not match its stored hash
     */
    public KeyContents export(List<RowId> ids, ElementType elements, long bytesMax)
            throws IOException {
        var finder = new RowFinder(view);
        var found = new ArrayList<IdOrder.@Nullable Location>();
        long recordBytes = 0;
        long keyBytes = 0;
        long largest = 0;
        for (RowId id : ids) {
            IdOrder.Location location =
                    finder.find(id) ? new IdOrder.Location(finder.part(), finder.row()) : null;
            long bytes =
                    location == null ? CopiedRows.ABSENT_BYTES : recordBytes(location, elements);
            keyBytes += ReshardWire.keyBytes(id);
            if (!found.isEmpty() && keyBytes + recordBytes + bytes > bytesMax) break;
            recordBytes += bytes;
            largest = Math.max(largest, bytes);
            found.add(location);
            pacer.visit();
        }
        ByteBuffer out = memory.allocate(recordBytes);
        // One row at a time is on the heap, and its attachments are copied once.
        memory.countHeap(2 * largest);
        for (IdOrder.Location location : found) {
            int start = out.position();
            CopiedRows.encode(location == null ? null : read(location), elements, out);
            pacer.read(out.position() - start);
        }
        memory.uncountHeap(2 * largest);
        return new KeyContents(
                Ids.of(ids.subList(0, found.size())), out.flip(), view.dimension(), elements);
    }

    private long recordBytes(IdOrder.Location location, ElementType elements) throws IOException {
        PartRows part = rows[location.part()];
        return CopiedRows.recordBytes(
                view.dimension(),
                elements,
                part.fields(location.row()).length,
                part.attachments(location.row()).completeLength());
    }

    private CopiedRows.Row read(IdOrder.Location location) throws IOException {
        PartRows part = rows[location.part()];
        int row = location.row();
        return new CopiedRows.Row(
                new OrderStamp(part.clock(row), part.place(row)),
                isTombstoned(location),
                part.hash(row),
                part.verifiedVector(row),
                part.fields(row),
                part.copyAttachments(row, _ -> true));
    }

    private boolean isTombstoned(IdOrder.Location location) {
        return parts.get(location.part()).isTombstoned(location.row());
    }
}
