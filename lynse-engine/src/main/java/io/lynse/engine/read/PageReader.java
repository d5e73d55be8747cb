package io.lynse.engine.read;

import io.lynse.engine.cache.SegmentIndexCache;
import io.lynse.engine.filter.FilteredRows;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Deadline;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;

import java.io.IOException;

/** Reads and counts the rows of one view. Call it on a compute thread, with the view retained. */
public final class PageReader {

    private PageReader() {}

    /** Reads one page of the rows that match the request's filter. */
    public static RowPage read(
            FilteredRows matching,
            PageRequest request,
            SegmentIndexCache indexes,
            RequestMemory memory,
            Deadline deadline)
            throws IOException {
        throw new UnsupportedOperationException();
    }

    /** Counts the rows that match a filter. */
    public static long count(FilteredRows matching, RowScope.Tombstones tombstones) {
        throw new UnsupportedOperationException();
    }
}
