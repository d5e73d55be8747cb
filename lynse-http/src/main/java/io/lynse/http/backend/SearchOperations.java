package io.lynse.http.backend;

import io.lynse.memory.RequestMemory;
import io.lynse.model.CollectionName;
import io.lynse.model.Deadline;
import io.lynse.model.Hits;
import io.lynse.model.Query;
import io.lynse.model.Reading;
import io.lynse.model.Vectors;
import java.util.List;

/** Runs vector searches. See {@link Backend} for the common contract. */
public interface SearchOperations {

    /** @param memory counts what the answer takes */
    SearchResult search(CollectionName name, Query query, RequestMemory memory, Reading reading, Deadline deadline);

    /**
     * @param queries float32, one per row
     * @param memory  counts what the answer takes
     */
    BatchSearchResult batchSearch(CollectionName name, Vectors queries, Query.Options options, RequestMemory memory, Reading reading, Deadline deadline);

    /** @param holdsTextIds whether the collection ever stored a text id, which the binary answers cannot name */
    record SearchResult(Hits hits, boolean holdsTextIds) {}

    /** One list of hits per query, in the order of the queries. */
    record BatchSearchResult(List<Hits> results, boolean holdsTextIds) {}
}
