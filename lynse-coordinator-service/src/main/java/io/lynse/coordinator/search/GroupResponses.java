package io.lynse.coordinator.search;

import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.ReadContext;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The responses to one step of a search.
 *
 * @param values the result of each group that responded, in group order
 * @param missing the reason for each group that was skipped, by group name
 */
record GroupResponses<T>(Map<ShardGroupId, T> values, SortedMap<String, String> missing) {

    /**
     * Classifies the results of the groups. Only an unavailable group or one that timed out is ever
     * skipped. No group of a cancelled query is skipped, because the cancellation looks like a
     * timeout.
     *
     * @param results one per group, in the same order
     * @throws LynseException the first error that cannot be skipped, or the first error if no group
     *     responded
     */
    static <T> GroupResponses<T> of(
            List<ShardGroupId> groups,
            List<GroupCalls.Result<T>> results,
            boolean allowsPartial,
            QueryControl query) {
        var values = new LinkedHashMap<ShardGroupId, T>();
        var missing = new TreeMap<String, String>();
        LynseError firstSkipped = null;
        for (int i = 0; i < groups.size(); i++) {
            switch (results.get(i)) {
                case GroupCalls.Result.Done<T>(T value) -> values.put(groups.get(i), value);
                case GroupCalls.Result.Failed<T>(LynseError error) -> {
                    boolean unavailable =
                            error instanceof LynseError.Unavailable
                                    || error instanceof LynseError.DeadlineExceeded;
                    if (!allowsPartial || !unavailable || query.isCancelled())
                        throw new LynseException(error);
                    if (firstSkipped == null) firstSkipped = error;
                    missing.put(groups.get(i).value(), error.message());
                }
            }
        }
        if (values.isEmpty() && firstSkipped != null) throw new LynseException(firstSkipped);
        return new GroupResponses<>(values, missing);
    }

    List<T> results() {
        return List.copyOf(values.values());
    }

    /** Returns the groups that responded. */
    List<ShardGroupId> groups() {
        return List.copyOf(values.keySet());
    }

    /** Records the skipped groups for the response to the client. */
    GroupResponses<T> recordedIn(ReadContext context, CollectionImage collection) {
        context.recordCoverage(
                new ReadContext.Coverage(collection.table().groups().size(), missing));
        return this;
    }
}
