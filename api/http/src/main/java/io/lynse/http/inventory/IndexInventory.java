package io.lynse.http.inventory;

import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.request.Deadline;

import java.util.List;
import java.util.Map;

/** Describes the vectors and indexes of a collection. */
public interface IndexInventory {
    /**
     * Returns the report of each shard group by name. It is empty if the group is unavailable, or
     * runs a release up to 0.5.0.
     */
    Map<String, List<IndexSummary>> indexes(CollectionInfo collection, Deadline deadline);
}
