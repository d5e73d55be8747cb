package io.lynse.coordinator.search;

import io.lynse.coordinator.routing.AttemptMax;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.GroupHits;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.Deadline;
import io.lynse.model.ElementType;
import io.lynse.model.Hits;
import io.lynse.model.Query;
import io.lynse.model.Reading;
import io.lynse.model.Vectors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Searches all shard groups of a collection and merges their results. If any group is unavailable, the search fails instead of returning partial results. */
public final class SearchService {

    /** The timeout of one search on one member. */
    private static final AttemptMax ATTEMPT_MAX = AttemptMax.always(Duration.ofSeconds(5));

    /** Extra time for each query of a batch, sized for ten million rows per group. */
    private static final Duration BATCHED_QUERY = Duration.ofMillis(20);

    private static final int MIRRORED_HITS_MAX = 1000;

    private final GroupCalls groups;

    public SearchService(GroupCalls groups) {
        this.groups = groups;
    }

    /**
     * The merged result.
     *
     * @param results the hits of each query, in query order
     * @param holdsTextIds whether any group has ever stored a text id in the collection
     */
    public record Found(List<Hits> results, boolean holdsTextIds) {}

    /**
     * Runs one search.
     *
     * @param memory accounts for the result
     */
    public Found search(CollectionImage collection, Query query, RequestMemory memory, Reading reading, Deadline deadline) {
        for (float component : query.vector()) refuseNonFinite(!Float.isFinite(component), "vector");
        requireFit(collection, query.vector().length);
        var asked = new Query(query.vector(), query.options().by(collection.info().metric()));
        long begun = System.nanoTime();
        List<GroupHits> answers = ofAllGroups(collection, attemptMax(asked.options()), memory, reading, deadline, (node, fence, attempt) ->
                node.search(fence, collection.id(), asked, memory, attempt));
        if (asked.options().k() <= MIRRORED_HITS_MAX) {
            var bare = new Query(asked.vector(), asked.options().withoutFields()); // no fields, because a mirrored result has no memory budget
            groups.mirrorSearch(collection.table().groups(), Duration.ofNanos(System.nanoTime() - begun), (node, fence, attempt) ->
                    node.search(fence, collection.id(), bare, RequestMemory.unbounded(), attempt));
        }
        return merged(answers, 1, collection, query.options().k());
    }

    /**
     * Runs a batch of searches.
     *
     * @param queries float32 vectors, one per row
     * @param memory accounts for the result
     */
    public Found batchSearch(CollectionImage collection, Vectors queries, Query.Options options, RequestMemory memory, Reading reading, Deadline deadline) {
        if (queries.count() == 0) return new Found(List.of(), false);
        refuseNonFinite(queries.firstNonFiniteRow() >= 0, "vectors");
        if (queries.encoding() != ElementType.FLOAT32) throw new IllegalArgumentException("queries must be float32");
        requireFit(collection, queries.dimension());
        Query.Options asked = options.by(collection.info().metric());
        // The last attempt may use the request's whole deadline.
        var attemptMax = new AttemptMax(attemptMax(options).usual().plus(BATCHED_QUERY.multipliedBy(queries.count())), Duration.ofDays(1));
        List<GroupHits> answers = ofAllGroups(collection, attemptMax, memory, reading, deadline, (node, fence, attempt) ->
                node.batchSearch(fence, collection.id(), queries, asked, memory, attempt));
        return merged(answers, queries.count(), collection, options.k());
    }

    private static AttemptMax attemptMax(Query.Options options) {
        return options.where() == null ? ATTEMPT_MAX : ReadService.FILTERED_MAX;
    }

    private List<GroupHits> ofAllGroups(
            CollectionImage collection, AttemptMax attemptMax, RequestMemory memory, Reading reading, Deadline deadline,
            GroupCalls.ReadAttempt<GroupHits> attempt) {
        // Hold the memory, because in-flight searches can outlive an abandoned request and still use its buffers.
        return groups.all(collection.table().groups(), group -> memory.held(() -> groups.read(group, attemptMax, reading, deadline, attempt)));
    }

    private static Found merged(List<GroupHits> answers, int queries, CollectionImage collection, int k) {
        var results = new ArrayList<Hits>(queries);
        for (int query = 0; query < queries; query++) {
            int row = query;
            results.add(TopK.merge(answers.stream().map(answer -> answer.results().get(row)).toList(), collection.info().metric(), k));
        }
        return new Found(results, answers.stream().anyMatch(GroupHits::holdsTextIds));
    }

    /**
     * Validates the query's dimension. If the image has no dimension yet, the groups are still searched, because another coordinator may have inserted rows since.
     *
     * @throws LynseException InvalidArgument if the dimension does not match
     */
    private static void requireFit(CollectionImage collection, int dimension) {
        if (collection.dimension() == 0 || collection.dimension() == dimension) return;
        throw new LynseException(LynseError.invalid("vector", "Dimension mismatch: expected " + collection.dimension() + ", got " + dimension));
    }

    private static void refuseNonFinite(boolean nonFinite, String field) {
        if (nonFinite) throw new LynseException(LynseError.invalid(field, field + " has a component that is not finite"));
    }
}
