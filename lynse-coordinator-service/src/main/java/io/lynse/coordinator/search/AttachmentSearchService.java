package io.lynse.coordinator.search;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.merge.TopK;
import io.lynse.coordinator.routing.AttemptTimeouts;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.ReadKind;
import io.lynse.coordinator.shardclient.data.GroupHits;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.attachment.SparseStatistics;
import io.lynse.model.attachment.SparseVector;
import io.lynse.model.attachment.SparseWeighting;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.filter.Condition;
import io.lynse.model.index.Metric;
import io.lynse.model.request.ReadCall;
import io.lynse.model.search.Hits;
import io.lynse.model.search.Query;
import io.lynse.model.text.TextQuery;
import io.lynse.model.text.TextStatistics;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * Runs text, sparse and named-field searches on all shard groups of a collection, and merges their
 * results. Unavailable groups are handled as in {@link SearchService}.
 */
public final class AttachmentSearchService {
    /** The first search of a segment builds its index, so any search may be as slow as a scan. */
    private static final AttemptTimeouts TIMEOUTS = ReadService.FILTERED_TIMEOUTS;

    /** BM25 and sparse scores are ordered like an inner product: higher is better. */
    private static final Metric HIGHEST_FIRST = Metric.IP;

    private final GroupCalls groups;
    private final FormatGate gate;

    public AttachmentSearchService(GroupCalls groups, FormatGate gate) {
        this.groups = groups;
        this.gate = gate;
    }

    /** Searches a named field with that field's metric. */
    public SearchService.Result searchVectorField(
            CollectionImage collection, VectorField field, Query query, ReadCall call) {
        for (float component : query.vector())
            SearchService.rejectNonFinite(!Float.isFinite(component), "vector");
        if (query.vector().length != field.dimension()) {
            throw new LynseException(
                    LynseError.invalid(
                            "vector",
                            "Dimension mismatch: expected "
                                    + field.dimension()
                                    + ", got "
                                    + query.vector().length));
        }
        var effective = new Query(query.vector(), query.options().withMetric(field.metric()));
        List<GroupHits> found =
                new Search(
                                collection,
                                SearchService.kind(collection, field.indexMode(), query, 1),
                                call)
                        .onAllGroups((node, fence, attempt) -> {
                            try {
                                return node.searches()
                                        .searchVectorField(
                                                fence,
                                                collection.id(),
                                                field.name(),
                                                effective,
                                                call.memory(),
                                                attempt);
                            } catch (LynseException failed) {
                                throw isUndefinedField(failed.error())
                                        ? new LynseException(
                                                new LynseError.NotFound(
                                                        "collection", collection.id().toString()),
                                                failed)
                                        : failed;
                            }
                        })
                        .results();
        Hits merged =
                TopK.merge(
                        found.stream().map(hits -> hits.results().getFirst()).toList(),
                        field.metric(),
                        query.options().k());
        return new SearchService.Result(
                List.of(merged), found.stream().anyMatch(GroupHits::holdsTextIds));
    }

    /**
     * The metadata has the field, so the group missed its definition. That is handled like a
     * missing collection: the read triggers a reconciliation and waits for it.
     */
    private static boolean isUndefinedField(LynseError error) {
        return error instanceof LynseError.InvalidArgument(String key, _, _)
                && key.equals("vector_field");
    }

    /**
     * Runs a sparse search. With IDF, the groups first return their document frequencies, and then
     * all receive the same weighted query.
     */
    public Hits searchSparse(
            CollectionImage collection,
            @Nullable String field,
            SparseVector query,
            SparseWeighting weighting,
            Query.Options options,
            ReadCall call) {
        var search = new Search(collection, ReadKind.search(options.k()), call);
        if (weighting == SparseWeighting.NONE) {
            return searchSparse(search, collection.table().groups(), field, query, options);
        }
        GroupResponses<SparseStatistics> statistics = sparseStatistics(search, field, query, null);
        // A group that missed the first step is not part of the statistics, so it is not scored.
        return searchSparse(
                search, statistics.groups(), field, applyIdf(statistics, query), options);
    }

    /** Multiplies a query by the IDF weights of all groups. */
    public SparseVector weighSparse(
            CollectionImage collection,
            @Nullable String field,
            SparseVector query,
            @Nullable Condition corpus,
            ReadCall call) {
        return applyIdf(
                sparseStatistics(
                        new Search(collection, ReadKind.search(0), call), field, query, corpus),
                query);
    }

    private static SparseVector applyIdf(
            GroupResponses<SparseStatistics> statistics, SparseVector query) {
        return statistics.results().stream()
                .reduce(SparseStatistics::plus)
                .orElseThrow()
                .applyIdf(query);
    }

    private static GroupResponses<SparseStatistics> sparseStatistics(
            Search search, @Nullable String field, SparseVector query, @Nullable Condition corpus) {
        return search.on(
                search.collection.table().groups(),
                corpus == null ? FormatLevel.ROW_CHANGES : FormatLevel.SCORERS,
                (node, fence, attempt) ->
                        node.searches()
                                .sparseStatistics(
                                        fence,
                                        search.collection.id(),
                                        field,
                                        query,
                                        corpus,
                                        search.call.memory(),
                                        attempt));
    }

    private static Hits searchSparse(
            Search search,
            List<ShardGroupId> targets,
            @Nullable String field,
            SparseVector query,
            Query.Options options) {
        List<Hits> found =
                search.on(
                                targets,
                                field == null ? FormatLevel.ATTACHMENTS : FormatLevel.ROW_CHANGES,
                                (node, fence, attempt) ->
                                        node.searches()
                                                .searchSparse(
                                                        fence,
                                                        search.collection.id(),
                                                        field,
                                                        query,
                                                        options,
                                                        search.call.memory(),
                                                        attempt))
                        .results();
        return TopK.merge(found, HIGHEST_FIRST, options.k());
    }

    /**
     * Runs a BM25 search. Several groups first return their statistics and then score with the sum,
     * so that scores do not depend on how the rows are distributed.
     */
    public Hits searchText(CollectionImage collection, TextQuery query, ReadCall call) {
        var search = new Search(collection, ReadKind.search(query.k()), call);
        for (ShardGroupId group : collection.table().groups()) {
            if (query.path() != null) {
                gate.requireOnEveryMember(FormatLevel.TENANTS, group, "Qdrant's text queries");
            } else if (query.needsAnalysis()) {
                gate.requireForReads(FormatLevel.LOG_LIFECYCLE, group);
            }
        }
        if (collection.table().groups().size() == 1) {
            return search.onAllGroups((node, fence, attempt) ->
                            node.searches()
                                    .searchText(
                                            fence,
                                            collection.id(),
                                            query,
                                            null,
                                            call.memory(),
                                            attempt))
                    .results()
                    .getFirst();
        }
        GroupResponses<TextStatistics> statistics =
                search.onAllGroups((node, fence, attempt) ->
                        node.searches()
                                .textStatistics(
                                        fence, collection.id(), query, call.memory(), attempt));
        TextStatistics total =
                statistics.results().stream().reduce(TextStatistics.EMPTY, TextStatistics::plus);
        // A group that missed the first step is not part of the statistics, so it is not scored.
        List<Hits> found =
                search.on(
                                statistics.groups(),
                                (node, fence, attempt) ->
                                        node.searches()
                                                .searchText(
                                                        fence,
                                                        collection.id(),
                                                        query,
                                                        total,
                                                        call.memory(),
                                                        attempt))
                        .results();
        return TopK.merge(found, HIGHEST_FIRST, query.k());
    }

    /** The parameters that all calls of one search share. */
    private final class Search {
        private final CollectionImage collection;
        private final ReadKind kind;
        private final ReadCall call;

        Search(CollectionImage collection, ReadKind kind, ReadCall call) {
            this.collection = collection;
            this.kind = kind;
            this.call = call;
        }

        <T> GroupResponses<T> onAllGroups(GroupCalls.ReadAttempt<T> attempt) {
            return on(collection.table().groups(), attempt);
        }

        <T> GroupResponses<T> on(List<ShardGroupId> targets, GroupCalls.ReadAttempt<T> attempt) {
            return on(targets, FormatLevel.ATTACHMENTS, attempt);
        }

        <T> GroupResponses<T> on(
                List<ShardGroupId> targets, FormatLevel level, GroupCalls.ReadAttempt<T> attempt) {
            RequestMemory memory = call.memory();
            var results =
                    groups.inParallel(
                            targets,
                            group -> {
                                gate.requireForReads(level, group);
                                // Hold the memory, because in-flight searches can outlive an
                                // abandoned request.
                                return memory.whileRetained(() ->
                                        groups.read(
                                                group,
                                                kind,
                                                TIMEOUTS,
                                                call.reading(),
                                                call.deadline(),
                                                attempt));
                            });
            return GroupResponses.of(
                            targets,
                            results,
                            call.reading().allowsPartial(),
                            call.deadline().control())
                    .recordedIn(call.reading(), collection);
        }
    }
}
