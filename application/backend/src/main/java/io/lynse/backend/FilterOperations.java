package io.lynse.backend;

import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.page.PageRequest;
import io.lynse.model.page.RowPage;
import io.lynse.model.page.RowScope;
import io.lynse.model.page.WholeRowRequest;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Pages through, counts and deletes the rows that match a filter. See {@link Backend} for the
 * common contract.
 */
public interface FilterOperations {
    /**
     * @param memory the memory that holds the result
     */
    RowPage readPage(
            CollectionName name,
            PageRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline);

    long count(
            CollectionName name,
            RowScope scope,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline);

    /**
     * Checks the filter of a write that has several steps, before the first step. A shard also
     * checks each entry, but earlier steps are written by then, and the entries of a {@link
     * LongFilterWrite} lack the filter.
     *
     * @throws io.lynse.error.LynseException InvalidArgument if the filter is invalid, or has a part
     *     that excludes no row because it is empty
     */
    default void checkWriteFilter(
            CollectionName name, Condition where, RequestMemory memory, Deadline deadline) {
        var check = new RowScope(where, RowScope.Tombstones.EXCLUDE, /* isWriteCheck= */ true);
        long _ = count(name, check, memory, ReadContext.defaults(), deadline);
    }

    /**
     * Sets a tombstone on each of the given rows that is live and matches the filter when the write
     * is applied. A row that was changed since the caller selected it is therefore not deleted by
     * mistake.
     *
     * @return the number of rows that received a tombstone
     */
    long deleteMatching(CollectionName name, Ids ids, Condition where, Deadline deadline);

    /**
     * Reads live rows. Unlike {@link #retrieve} and {@link #scan}, it can load multivectors.
     *
     * @param memory the memory that is charged for the result
     */
    List<WholeRow> readWholeRows(
            CollectionName name,
            WholeRowRequest request,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline);

    /**
     * Reads live rows in the order of the ids. Ids without a live row are skipped, and a repeated
     * id counts only at its first position.
     *
     * @param withVectors whether to return the main vector and the attachments
     * @param memory the memory that is charged for the result
     */
    default List<WholeRow> retrieve(
            CollectionName name,
            Ids ids,
            boolean withFields,
            boolean withVectors,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        var request = new WholeRowRequest(new WholeRowRequest.ById(ids), withFields, withVectors);
        return readWholeRows(name, request, memory, reading, deadline);
    }

    /**
     * Reads the first live rows that match a filter, in {@link RowId#ORDER}. The result has fewer
     * rows than the limit only if no further row matches.
     *
     * @param from the smallest id to return, or null to start at the first row
     * @param limit at most 10,000
     * @param withVectors whether to return the main vector and the attachments
     * @param memory the memory that is charged for the result
     */
    default List<WholeRow> scan(
            CollectionName name,
            @Nullable RowId from,
            @Nullable Condition where,
            int limit,
            boolean withFields,
            boolean withVectors,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline) {
        var request =
                new WholeRowRequest(
                        new WholeRowRequest.Scan(from, where, limit), withFields, withVectors);
        return readWholeRows(name, request, memory, reading, deadline);
    }
}
