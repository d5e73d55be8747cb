package io.lynse.http.backend;

import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionStats;
import io.lynse.model.Deadline;
import io.lynse.model.Ids;
import io.lynse.model.Reading;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;

/** Reads and counts stored rows. See {@link Backend} for the common contract. */
public interface ReadOperations {

    /**
     * Reads stored rows, tombstoned ones included.
     * @param memory where the answer lies: not to be read when the request's memory is free
     * @throws LynseException InvalidArgument {@code external id X does not exist} when an id that was named is missing
     */
    Rows read(
            CollectionName name, RowSelection selection, boolean withVectors, boolean withFields, RequestMemory memory, Reading reading, Deadline deadline);

    /** Whether a row has this id, tombstoned or not. */
    boolean hasRow(CollectionName name, Ids id, Reading reading, Deadline deadline);

    /** Counts a collection. @param withFieldNames whether to collect the names of all fields, which reads every row */
    CollectionStats stats(CollectionName name, boolean withFieldNames, Reading reading, Deadline deadline);
}
