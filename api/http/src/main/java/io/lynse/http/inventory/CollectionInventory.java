package io.lynse.http.inventory;

import io.lynse.model.request.Deadline;

import java.util.List;

/** Lists the collections of all databases. */
public interface CollectionInventory {
    /** Returns every collection, in any order. An unavailable group does not fail the call. */
    List<CollectionOverview> list(Deadline deadline);
}
