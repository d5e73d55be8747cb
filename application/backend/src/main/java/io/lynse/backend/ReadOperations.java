package io.lynse.backend;

import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionPart;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.row.Ids;
import io.lynse.model.row.Rows;

import java.util.List;

/** Reads and counts stored rows. See {@link Backend} for the common contract. */
public interface ReadOperations {

    /**
     * Reads stored rows, including rows with a tombstone.
     *
     * @param memory the memory that holds the result, which must not be read after that memory is
     *     freed
     * @throws LynseException InvalidArgument {@code external id X does not exist} if a requested id
     *     is missing
     */
    Rows read(
            CollectionName name,
            RowSelection selection,
            boolean withVectors,
            boolean withFields,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline);

    /** Returns the sorted names of all fields, and charges them to the memory. Reads every row. */
    List<String> fieldNames(
            CollectionName name, RequestMemory memory, ReadContext reading, Deadline deadline);

    /** Returns whether a row has this id, even if it has a tombstone. */
    boolean hasRow(CollectionName name, Ids id, ReadContext reading, Deadline deadline);

    /**
     * Returns the statistics of a collection.
     *
     * @param withFieldNames whether to collect the names of all fields, without a memory budget; a
     *     request must use {@link #fieldNames}
     */
    CollectionStats stats(
            CollectionName name, boolean withFieldNames, ReadContext reading, Deadline deadline);

    /**
     * Returns the size and the current index state of a collection, over all its groups and their
     * in-sync members.
     */
    CollectionPart indexProgress(CollectionName name, Deadline deadline);
}
