package io.lynse.shard.grpc.control;

import io.lynse.engine.Engine;
import io.lynse.engine.catalog.Catalog;
import io.lynse.engine.derived.lifecycle.IndexState;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.request.Deadline;
import io.lynse.shard.entry.IndexBuildWaiter;
import io.lynse.shard.grpc.data.ApplyResultWire;
import io.lynse.shard.grpc.data.ReadCalls;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Fences;
import io.lynse.shard.membership.LeaseGate;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.wire.EntryWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.ReshardWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.AwaitIndexRequest;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.DeclareIndexesReply;
import io.lynse.wire.v1.DeclareIndexesRequest;
import io.lynse.wire.v1.DescribeCollectionRequest;
import io.lynse.wire.v1.IndexReport;
import io.lynse.wire.v1.ListCollectionsReply;
import io.lynse.wire.v1.ListCollectionsRequest;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/** Handles the calls about the collections of a member and their indexes. */
public record CatalogHandlers(
        Engine engine,
        NodeMembership membership,
        LeaseGate leases,
        ReceivedDeclarations declarations,
        ReadCalls calls) {

    public CollectionState describeCollection(
            DescribeCollectionRequest request, RequestMemory memory) {
        calls.requireReadable(request.getFence());
        CollectionId id = ReadCalls.collection(request.getCollectionId());
        long declared = declarations.hash();
        CollectionState state =
                ApplyResultWire.collectionState(engine.stats(id, false), engine).toBuilder()
                        .setDeclarationsHash(declared)
                        .build();
        if (request.getWithIndexes()) {
            var indexes = engine.indexes().describe(id, Deadlines.untilCancelled());
            state =
                    state.toBuilder()
                            .addAllIndexes(indexes.stream().map(IndexWire::description).toList())
                            .build();
        }
        if (!request.getWithFieldNames()) return state;
        List<String> names = engine.fieldNames(id, memory, Deadlines.untilCancelled());
        return state.toBuilder().addAllFieldNames(names).build();
    }

    public DeclareIndexesReply declareIndexes(DeclareIndexesRequest request) {
        var assignment = membership.state().persistent().assignment();
        if (assignment == null
                || !assignment.view().clusterId().equals(request.getClusterId())
                || !assignment.view().group().value().equals(request.getGroup())) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "the index declarations are for another cluster or shard" + " group"));
        }
        return declarations.accept(request);
    }

    public IndexReport awaitIndex(AwaitIndexRequest request) {
        calls.requireReadable(request.getFence());
        CollectionId collection = ReadCalls.collection(request.getCollectionId());
        Deadline wait = Deadlines.current().atMost(Duration.ofMillis(request.getWaitMillis()));
        IndexState state =
                IndexBuildWaiter.await(engine.indexes().built(collection), wait)
                        .orElseGet(() -> engine.indexes().state(collection));
        return IndexReport.newBuilder()
                .setBuilding(state.phase() == IndexState.Phase.BUILDING)
                .setFailed(state.phase() == IndexState.Phase.FAILED)
                .setState(state.text())
                .setProblem(state.problem() == null ? "" : state.problem().text())
                .build();
    }

    public ListCollectionsReply listCollections(ListCollectionsRequest request) {
        calls.requireReadable(request.getFence());
        LeaseEpoch lease = Fences.lease(request.getFence());
        if (lease != null) leases.awaitReadable(lease, Deadlines.current());
        Catalog catalog = engine.catalog();
        var out =
                ListCollectionsReply.newBuilder()
                        .addAllDatabases(catalog.databases())
                        .setDeclarationsHash(declarations.hash());
        for (CollectionInfo info : requested(catalog, request)) {
            if (!passesStateFilters(info.id(), request)) continue;
            var parameters = IndexWire.message(catalog.indexParameters(info.id()));
            var fields =
                    catalog.vectorFields(info.id()).stream().map(EntryWire::vectorField).toList();
            var removed = RemovedVectors.of(catalog.properties(info.id()));
            stateUnlessDropped(info)
                    .map(state ->
                            state.toBuilder()
                                    .setIndexParameters(parameters)
                                    .addAllVectorFields(fields)
                                    .addAllRemovedVectors(removed.keys())
                                    .setAccess(ReshardWire.message(catalog.access(info.id()))))
                    .ifPresent(out::addCollections);
        }
        return out.build();
    }

    private static List<CollectionInfo> requested(Catalog catalog, ListCollectionsRequest request) {
        if (request.getCollectionIdsCount() == 0) return catalog.generations();
        return request.getCollectionIdsList().stream()
                .distinct()
                .flatMap(id -> catalog.byId(ReadCalls.collection(id)).stream())
                .toList();
    }

    private boolean passesStateFilters(CollectionId id, ListCollectionsRequest request) {
        if (!request.getOnlyWithTombstones() && !request.getOnlyUnready()) return true;
        try {
            CollectionStats stats = engine.generations().stats(id);
            if (request.getOnlyWithTombstones() && stats.tombstones() == 0) return false;
            return !request.getOnlyUnready()
                    || engine.indexes()
                            .report(id)
                            .toPart(stats.rows(), stats.tombstones())
                            .isUnready();
        } catch (LynseException droppedOrUnavailable) {
            return !request.getOnlyWithTombstones();
        }
    }

    private Optional<CollectionState> stateUnlessDropped(CollectionInfo info) {
        try {
            return Optional.of(
                    ApplyResultWire.collectionState(engine.generations().stats(info.id()), engine)
                            .toBuilder()
                            .setChangedLsn(engine.changedLsn(info.id()).value())
                            .build());
        } catch (LynseException failed) {
            return switch (failed.error()) {
                case LynseError.NotFound _ -> Optional.empty();
                // A collection with corrupt files is still in the catalog, so it must be listed.
                case LynseError.Unavailable(String reason, _, _) ->
                        Optional.of(
                                Wire.state(info).toBuilder()
                                        .setIndexState(reason)
                                        .setAccess(
                                                ReshardWire.message(
                                                        engine.catalog().access(info.id())))
                                        .build());
                default -> throw failed;
            };
        }
    }
}
