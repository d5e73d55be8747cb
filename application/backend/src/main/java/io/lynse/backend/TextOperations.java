package io.lynse.backend;

import io.lynse.memory.RequestMemory;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.model.search.Hits;
import io.lynse.model.text.TextQuery;

/** Runs text searches. See {@link Backend} for the common contract. */
public interface TextOperations {
    /**
     * Returns the rows with the highest BM25 scores, computed from the statistics of the whole
     * collection.
     */
    Hits searchText(
            CollectionName name,
            TextQuery query,
            RequestMemory memory,
            ReadContext reading,
            Deadline deadline);
}
