package io.lynse.coordinator.shardclient.data;

import io.lynse.model.search.Hits;

import java.util.List;

/**
 * One shard group's search result.
 *
 * @param results the hits of each query
 * @param holdsTextIds whether the group has ever stored a text id in the collection
 */
public record GroupHits(List<Hits> results, boolean holdsTextIds) {
    public GroupHits {
        results = List.copyOf(results);
    }
}
