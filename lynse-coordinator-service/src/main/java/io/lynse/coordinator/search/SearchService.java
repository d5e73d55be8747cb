package io.lynse.coordinator.search;

import io.lynse.compute.TimeSlice;
import io.lynse.coordinator.merge.TopK;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.ReadKind;
import io.lynse.coordinator.shardclient.data.GroupHits;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.index.IndexMode;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Vectors;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Searches all shard groups of a collection and merges their results. If any group is unavailable,
 * the search fails unless the caller allows a partial result.
 */
public final class SearchService {

    /**
     * Any search can be a long scan, because its rows may not be indexed yet. Probes and hedges
     * detect a hung member long before these timeouts.
     */
    private static final AttemptTimeouts TIMEOUTS = ReadService.FILTERED_TIMEOUTS;

    /** Extra time for each query of a batch, sized for ten million rows per group. */
    private static final Duration TIMEOUT_PER_QUERY = Duration.ofMillis(20);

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
    public record Result(List<Hits> results, boolean holdsTextIds) {}

    /** Runs one search. */
    public Result search(CollectionImage collection, Query query, ReadCall call) {
        for (float component : query.vector()) {
            rejectNonFinite(!Float.isFinite(component), "vector");
        }
        requireDimension(collection, query.vector().length);
        var effective =
                new Query(query.vector(), query.options().withMetric(collection.info().metric()));
        List<GroupHits> groupHits =
                searchAllGroups(
                        collection,
                        kind(collection, collection.info().indexMode(), effective, 1),
                        TIMEOUTS,
                        call,
                        (node, fence, attempt) ->
                                node.search(
                                        fence, collection.id(), effective, call.memory(), attempt));
        return merge(groupHits, 1, collection, query.options().k());
    }

    /**
     * Runs a batch of searches.
     *
     * @param queries float32 vectors, one per row
     */
    public Result batchSearch(
            CollectionImage collection, Vectors queries, Query.Options options, ReadCall call) {
        if (queries.count() == 0) return new Result(List.of(), false);
        rejectNonFinite(queries.firstNonFiniteRow() >= 0, "vectors");
        if (queries.encoding() != ElementType.FLOAT32) {
            throw new IllegalArgumentException("queries must be float32");
        }
        requireDimension(collection, queries.dimension());
        Query.Options effective = options.withMetric(collection.info().metric());
        // The last attempt may use the request's whole deadline.
        var timeouts =
                new AttemptTimeouts(
                        TIMEOUTS.usual().plus(TIMEOUT_PER_QUERY.multipliedBy(queries.count())),
                        TIMEOUTS.last());
        List<GroupHits> groupHits =
                searchAllGroups(
                        collection,
                        kind(
                                collection,
                                collection.info().indexMode(),
                                new Query(queries.row(0), options),
                                queries.count()),
                        timeouts,
                        call,
                        (node, fence, attempt) ->
                                node.batchSearch(
                                        fence,
                                        collection.id(),
                                        queries,
                                        effective,
                                        call.memory(),
                                        attempt));
        return merge(groupHits, queries.count(), collection, options.k());
    }

    /** Returns the kind of a search, or of a batch that starts with this query. */
    static ReadKind kind(
            CollectionImage collection, @Nullable IndexMode index, Query first, int queries) {
        ReadKind kind = ReadKind.search((long) queries * first.options().k());
        return index != null && index.approximate() && first.options().allowsApproximation()
                ? kind.approximatedFor(collection.id(), first.vector())
                : kind;
    }

    private List<GroupHits> searchAllGroups(
            CollectionImage collection,
            ReadKind kind,
            AttemptTimeouts timeouts,
            ReadCall call,
            GroupCalls.ReadAttempt<GroupHits> attempt) {
        RequestMemory memory = call.memory();
        // Hold the memory, because in-flight searches can outlive an abandoned request and still
        // use its buffers.
        List<ShardGroupId> targets = collection.table().groups();
        var results =
                groups.inParallelWithCaller(
                        targets,
                        group ->
                                memory.whileRetained(() ->
                                        groups.read(
                                                group,
                                                kind,
                                                timeouts,
                                                call.reading(),
                                                call.deadline(),
                                                attempt)));
        return GroupResponses.of(
                        targets, results, call.reading().allowsPartial(), call.deadline().control())
                .recordedIn(call.reading(), collection)
                .results();
    }

    private static Result merge(
            List<GroupHits> groupHits, int queries, CollectionImage collection, int k) {
        var results = new ArrayList<Hits>(queries);
        var slice = new TimeSlice(System::nanoTime);
        for (int query = 0; query < queries; query++) {
            slice.pauseIfExpired();
            int row = query;
            results.add(
                    TopK.merge(
                            groupHits.stream().map(hits -> hits.results().get(row)).toList(),
                            collection.info().metric(),
                            k));
        }
        return new Result(results, groupHits.stream().anyMatch(GroupHits::holdsTextIds));
    }

    /**
     * Validates the query's dimension. If the image has no dimension yet, the groups are still
     * searched, because another coordinator may have inserted rows since.
     *
     * @throws LynseException InvalidArgument if the dimension does not match
     */
    private static void requireDimension(CollectionImage collection, int dimension) {
        if (collection.dimension() == 0 || collection.dimension() == dimension) return;
        throw new LynseException(
                LynseError.invalid(
                        "vector",
                        "Dimension mismatch: expected "
                                + collection.dimension()
                                + ", got "
                                + dimension));
    }

    static void rejectNonFinite(boolean nonFinite, String field) {
        if (nonFinite) {
            throw new LynseException(
                    LynseError.invalid(field, field + " has a component that is not finite"));
        }
    }
}
