package io.lynse.engine.read;

import io.lynse.engine.derived.cache.SegmentIndexCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.ReadView;
import io.lynse.engine.view.RowFinder;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.ViewPart;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RowAttachments;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.field.Fields;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;

import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;

/**
 * Reads rows from one view, including tombstoned rows. The view must stay retained during use. Not
 * thread-safe.
 */
public final class RowReader {

    /** The approximate heap size of one selected row: its id, its stamp and its list entries. */
    static final long ROW_BYTES = 192;

    private final FilteredRows filteredRows;
    private final ReadView view;
    private final List<ViewPart> parts;
    private final PartRows[] rows;
    private final StampIndexes stamps;
    private final RowPacer pacer = new RowPacer();

    private interface StampIndexes {
        @Nullable StampIndex of(SegmentView segment);
    }

    public RowReader(ReadView view) {
        this(FilteredRows.all(view));
    }

    /**
     * @param filteredRows the rows that {@link RowSelection.Where} selects
     */
    public RowReader(FilteredRows filteredRows) {
        this(filteredRows, _ -> null);
    }

    /** Creates a reader that finds the first and the last rows through each {@link StampIndex}. */
    public RowReader(FilteredRows filteredRows, SegmentIndexCache indexes, Deadline deadline) {
        this(
                filteredRows,
                segment -> indexes.getOrScan(segment, StampIndex.KEY, segment.size(), deadline));
    }

    private RowReader(FilteredRows filteredRows, StampIndexes stamps) {
        this.stamps = stamps;
        this.filteredRows = filteredRows;
        this.view = filteredRows.view();
        this.parts = view.parts();
        this.rows = parts.stream().map(ViewPart::rows).toArray(PartRows[]::new);
    }

    /**
     * Reads the selected rows.
     *
     * @param memory the request's memory, in which the result is allocated
     * @throws LynseException PayloadTooLarge or Overloaded if the rows do not fit
     */
    public Rows read(
            RowSelection selection, boolean withVectors, boolean withFields, RequestMemory memory)
            throws IOException {
        memory.countHeap(ROW_BYTES * maxRows(selection));
        return rows(select(selection), withVectors, withFields, memory);
    }

    private long maxRows(RowSelection selection) {
        return switch (selection) {
            case RowSelection.ById(Ids ids) -> ids.size();
            case RowSelection.Head(int n) -> Math.min(n, view.counts().rows());
            case RowSelection.Tail(int n) -> Math.min(n, view.counts().rows());
            case RowSelection.Deleted() -> view.counts().tombstones();
            case RowSelection.Where(_) -> filteredRows.size();
        };
    }

    public boolean contains(RowId id) throws IOException {
        return new RowFinder(view).find(id);
    }

    /** Returns the sorted names of all fields in any row. This reads every row. */
    public List<String> fieldNames(RequestMemory memory) throws IOException {
        var names = new TreeSet<String>();
        for (int p = 0; p < rows.length; p++) {
            ViewPart part = parts.get(p);
            for (int row = 0; row < part.size(); row++) {
                if (part.isStored(row)) {
                    byte[] fields = rows[p].fields(row);
                    pacer.read(fields.length);
                    for (String name : Fields.trusted(fields).toMap().keySet()) {
                        if (names.add(name)) memory.countHeap(CollectionStats.fieldNameBytes(name));
                    }
                }
            }
        }
        return List.copyOf(names);
    }

    private List<StoredRow> select(RowSelection selection) throws IOException {
        return switch (selection) {
            case RowSelection.ById(Ids ids) -> selectById(ids);
            case RowSelection.Head(int n) -> selectInStampOrder(StampOrder.first(n), false);
            case RowSelection.Tail(int n) -> selectInStampOrder(StampOrder.last(n), false);
            case RowSelection.Deleted() ->
                    selectInStampOrder(StampOrder.first(Integer.MAX_VALUE), true);
            case RowSelection.Where(_) -> selectFiltered();
        };
    }

    private List<StoredRow> selectById(Ids ids) throws IOException {
        var finder = new RowFinder(view);
        var found = new ArrayList<StoredRow>(ids.size());
        for (int row = 0; row < ids.size(); row++) {
            pacer.visit();
            RowId id = ids.get(row);
            if (finder.find(id)) found.add(storedRow(finder.part(), finder.row(), id));
        }
        return found;
    }

    private List<StoredRow> selectInStampOrder(StampOrder order, boolean onlyTombstoned)
            throws IOException {
        for (int p = 0; p < rows.length; p++) {
            ViewPart part = parts.get(p);
            if (onlyTombstoned && !part.mayHoldTombstones()) continue;
            if (!onlyTombstoned
                    && part.size() > order.limit()
                    && part instanceof SegmentView segment
                    && stamps.of(segment) instanceof StampIndex index) {
                offerFromIndex(p, index.verified(), order);
                continue;
            }
            for (int row = 0; row < part.size(); row++) {
                if (!part.isStored(row) || onlyTombstoned && !part.isTombstoned(row)) continue;
                pacer.visit();
                long clock = rows[p].clock(row);
                if (order.admits(clock)) {
                    order.offer(storedRow(p, row, RowKey.id(rows[p].key(row))));
                }
            }
        }
        return order.ascending();
    }

    /** Offers the rows of a segment from one end, until one is too late. */
    private void offerFromIndex(int p, StampIndex index, StampOrder order) throws IOException {
        ViewPart part = parts.get(p);
        for (int rank = 0; rank < part.size(); rank++) {
            int row = index.row(order.isFromTheEnd() ? part.size() - 1 - rank : rank);
            if (!part.isStored(row)) continue;
            pacer.visit();
            StoredRow stored = storedRow(p, row, RowKey.id(rows[p].key(row)));
            if (!order.admits(stored.stamp())) return;
            order.offer(stored);
        }
    }

    private List<StoredRow> selectFiltered() throws IOException {
        var found = new ArrayList<StoredRow>();
        for (int p = 0; p < rows.length; p++) {
            var selected =
                    new BitSetIterator(
                            Objects.requireNonNull(filteredRows.selected(p), "no filter"), 0);
            for (int row = selected.nextDoc();
                    row != DocIdSetIterator.NO_MORE_DOCS;
                    row = selected.nextDoc()) {
                pacer.visit();
                if (parts.get(p).isStored(row)) {
                    found.add(storedRow(p, row, RowKey.id(rows[p].key(row))));
                }
            }
        }
        found.sort(StoredRow.ORDER);
        return found;
    }

    List<RowAttachments> attachments(List<StoredRow> chosen, RequestMemory memory)
            throws IOException {
        var attachments = new ArrayList<RowAttachments>(chosen.size());
        for (StoredRow row : chosen) {
            PartRows part = rows[row.part()];
            long bytes = part.attachments(row.row()).completeLength();
            // Decoding widens float16 components, and each row has a map.
            if (bytes > 0) memory.countHeap(ROW_BYTES + 2 * bytes);
            pacer.read(bytes);
            attachments.add(part.copyAttachments(row.row(), _ -> true).decode());
        }
        return attachments;
    }

    private StoredRow storedRow(int part, int row, RowId id) throws IOException {
        return new StoredRow(
                id, new OrderStamp(rows[part].clock(row), rows[part].place(row)), part, row);
    }

    Rows rows(List<StoredRow> chosen, boolean withVectors, boolean withFields, RequestMemory memory)
            throws IOException {
        int dimension = view.dimension();
        int count = chosen.size();
        ByteBuffer vectors =
                memory.allocate(withVectors ? (long) count * dimension * Float.BYTES : 0);
        var fields = new FieldBlock.Builder(withFields ? count : 0, memory);
        for (StoredRow row : chosen) {
            PartRows part = rows[row.part()];
            if (withVectors) {
                pacer.read((long) dimension * Float.BYTES);
                vectors.asFloatBuffer().put(part.verifiedVector(row.row()));
                vectors.position(vectors.position() + dimension * Float.BYTES);
            }
            if (withFields) {
                byte[] encoded = part.fields(row.row());
                fields.add(Fields.trusted(encoded));
                pacer.read(encoded.length);
            }
        }
        return new Rows(
                Ids.of(chosen.stream().map(StoredRow::id).toList()),
                new Vectors(
                        withVectors ? count : 0, dimension, ElementType.FLOAT32, vectors.flip()),
                fields.build(),
                chosen.stream().map(StoredRow::stamp).toArray(OrderStamp[]::new));
    }
}
