package io.lynse.engine.read;

import io.lynse.compute.ComputePool;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.engine.row.RowKey;
import io.lynse.engine.segment.PartRows;
import io.lynse.engine.view.RowFinder;
import io.lynse.engine.view.SegmentView;
import io.lynse.engine.view.ViewPart;
import io.lynse.memory.RequestMemory;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.row.Ids;
import io.lynse.model.row.OrderStamp;
import io.lynse.model.row.RowId;

import org.apache.lucene.search.DocIdSetIterator;
import org.apache.lucene.util.BitSetIterator;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;

/**
 * Finds the rows that a read selects, without copying their contents. A selection that has failed
 * can be repeated. Not thread-safe.
 */
final class RowSelector {
    /** Returns the index of a segment, or null if the segment must be scanned. */
    interface StampIndexes {
        @Nullable StampIndex of(SegmentView segment);
    }

    private final FilteredRows matching;
    private final List<ViewPart> parts;
    private final PartRows[] rows;
    private final RowPacer pacer = new RowPacer();

    RowSelector(FilteredRows matching) {
        this.matching = matching;
        parts = matching.view().parts();
        rows = parts.stream().map(ViewPart::rows).toArray(PartRows[]::new);
    }

    /** Selects rows with or without a tombstone. */
    List<StampedRow> select(RowSelection selection, StampIndexes stamps) throws IOException {
        return switch (selection) {
            case RowSelection.ById(Ids ids) -> stamped(byId(ids));
            case RowSelection.Head(int n) -> selectInStampOrder(StampOrder.first(n), false, stamps);
            case RowSelection.Tail(int n) -> selectInStampOrder(StampOrder.last(n), false, stamps);
            case RowSelection.Deleted() ->
                    selectInStampOrder(StampOrder.first(Integer.MAX_VALUE), true, stamps);
            case RowSelection.Where(_) -> selectFiltered();
        };
    }

    /** Selects live rows, each only once. */
    List<StoredRow> selectLive(WholeRowRequest.Selection selection, RequestMemory memory)
            throws IOException {
        var found = new ArrayList<StoredRow>();
        switch (selection) {
            case WholeRowRequest.ById(Ids ids) -> {
                var added = new HashSet<RowId>();
                for (StoredRow row : byId(ids)) {
                    if (parts.get(row.part()).isLive(row.row()) && added.add(row.id()))
                        found.add(row);
                }
            }
            case WholeRowRequest.Scan scan ->
                    IdOrder.select(matching, IdOrder.Range.of(scan), memory)
                            .rows()
                            .forEach((key, at) ->
                                    found.add(new StoredRow(RowKey.id(key), at.part(), at.row())));
        }
        return found;
    }

    private List<StoredRow> byId(Ids ids) throws IOException {
        var finder = new RowFinder(matching.view());
        var found = new ArrayList<StoredRow>(ids.size());
        for (int i = 0; i < ids.size(); i++) {
            ComputePool.checkpoint(); // Each lookup can read from disk.
            RowId id = ids.get(i);
            if (finder.find(id)) found.add(new StoredRow(id, finder.part(), finder.row()));
        }
        return found;
    }

    private List<StampedRow> stamped(List<StoredRow> found) throws IOException {
        var stamped = new ArrayList<StampedRow>(found.size());
        for (StoredRow row : found) {
            ComputePool.checkpoint();
            stamped.add(stampedRow(row.part(), row.row(), row.id()));
        }
        return stamped;
    }

    private List<StampedRow> selectInStampOrder(
            StampOrder order, boolean onlyTombstoned, StampIndexes stamps) throws IOException {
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
                    order.offer(stampedRow(p, row, RowKey.id(rows[p].key(row))));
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
            StampedRow stored = stampedRow(p, row, RowKey.id(rows[p].key(row)));
            if (!order.admits(stored.stamp())) return;
            order.offer(stored);
        }
    }

    private List<StampedRow> selectFiltered() throws IOException {
        var found = new ArrayList<StampedRow>();
        for (int p = 0; p < rows.length; p++) {
            var selected =
                    new BitSetIterator(
                            Objects.requireNonNull(matching.selected(p), "no filter"), 0);
            for (int row = selected.nextDoc();
                    row != DocIdSetIterator.NO_MORE_DOCS;
                    row = selected.nextDoc()) {
                pacer.visit();
                if (parts.get(p).isStored(row)) {
                    found.add(stampedRow(p, row, RowKey.id(rows[p].key(row))));
                }
            }
        }
        found.sort(StampedRow.ORDER);
        return found;
    }

    private StampedRow stampedRow(int part, int row, RowId id) throws IOException {
        return new StampedRow(
                new StoredRow(id, part, row),
                new OrderStamp(rows[part].clock(row), rows[part].place(row)));
    }
}
