package io.lynse.engine;

import io.lynse.engine.derived.files.IndexDeclarations;
import io.lynse.engine.derived.files.StoredIndexes;
import io.lynse.engine.derived.lifecycle.DerivedIndexes;
import io.lynse.engine.vector.hnsw.GraphBuildCounter;
import io.lynse.engine.vector.hnsw.IndexState;
import io.lynse.engine.vector.hnsw.IndexStats;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexSummary;
import io.lynse.model.request.Deadline;
import io.lynse.storage.LocalReplica;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The state and the declarations of an engine's indexes. Thread-safe. A method that takes a
 * collection id can throw a {@link LynseException} with NotFound or Unavailable.
 */
public final class EngineIndexes {

    private final LocalReplica replica;
    private final EngineResources resources;
    private final IndexDeclarations declarations;

    EngineIndexes(LocalReplica replica, EngineResources resources, IndexDeclarations declarations) {
        this.replica = replica;
        this.resources = resources;
        this.declarations = declarations;
    }

    /** Returns the current state of the collection's index. */
    public IndexState state(CollectionId id) {
        return dataset().collections.get(id).indexState();
    }

    /**
     * Returns how many of the live rows are indexed, as of the last applied entry. Unlike in {@link
     * #state}, the phase is BUILDING whenever a build is due or running, or a graph is being
     * loaded.
     */
    public IndexState progress(CollectionId id) {
        VectorDataset dataset = dataset();
        var collection = dataset.collections.get(id);
        try (var view = collection.view()) {
            return collection.indexProgress(view);
        } catch (IOException failure) {
            throw collection.reportFailure(failure);
        } catch (InternalError unreadable) {
            throw ViewRunner.reportUnreadable(collection, unreadable);
        }
    }

    /**
     * Describes each vector and index of a collection, including removed vectors that are still
     * stored.
     *
     * @throws LynseException NotFound, Unavailable or DeadlineExceeded
     */
    public List<IndexSummary> describe(CollectionId id, Deadline deadline) {
        VectorDataset dataset = dataset();
        return dataset.views.readMatching(
                id,
                null,
                RequestMemory.unbounded(),
                deadline,
                rows ->
                        new IndexSurvey(
                                        dataset.views.record(id),
                                        dataset.collections.get(id),
                                        rows.view(),
                                        resources)
                                .run());
    }

    /** Replaces the index declarations from the cluster metadata. They are not stored. */
    public void declare(Map<CollectionId, CollectionProperties> properties) {
        declarations.assign(properties);
    }

    /** Like {@link #declare}, for some collections. Empty properties remove the declarations. */
    public void changeDeclarations(Map<CollectionId, CollectionProperties> changes) {
        declarations.change(changes);
    }

    /** Returns the {@link #progress} that the node reports to coordinators and clients. */
    public IndexState.Report report(CollectionId id) {
        boolean lacksFieldIndexes = stored(id).lacksDeclared();
        IndexState progress = progress(id);
        // Rows leave their graphs during a purge, so the indexes are not ready before it ends.
        if (!RemovedVectors.unpurged(dataset().catalog().properties(id)).isEmpty())
            progress = progress.and(new IndexState(IndexState.Phase.BUILDING, 0, 0, null));
        return new IndexState.Report(progress, lacksFieldIndexes);
    }

    /**
     * Returns whether searches are slower than usual, because the index is being built or loaded.
     */
    public boolean isCold(CollectionId id) {
        return state(id).phase() == IndexState.Phase.BUILDING
                || dataset().collections.get(id).isLoadingGraph()
                || progress(id).isFarBehind();
    }

    /**
     * Waits asynchronously for the index that is requested as of the last applied entry.
     *
     * @return a future that completes when the index is ready, its build has failed, or the
     *     collection is dropped. The state's phase gives the outcome.
     */
    public CompletableFuture<IndexState> built(CollectionId id) {
        return dataset().collections.get(id).indexBuilt();
    }

    /** Like {@link #built}, but does not wait for a graph. */
    public CompletableFuture<IndexState> codesBuilt(CollectionId id) {
        return dataset().collections.get(id).codesBuilt();
    }

    /** Returns statistics for the collection's index. Does not block. */
    public IndexStats stats(CollectionId id) {
        return dataset().reads.indexStats(id);
    }

    /**
     * Returns the memory of the quantized vectors, code indexes and graphs of all engines of the
     * process.
     */
    public long bytes() {
        return resources.quantizedVectors.bytes()
                + resources.codeIndexes.usage().bytes()
                + resources.graphBuilds.loadedBytes();
    }

    /**
     * Returns the node's graph build counts since startup, and the progress of the running build.
     */
    public GraphBuildCounter.Counts builds() {
        return resources.graphBuilds.counts();
    }

    /** Returns the heap in bytes that one graph build may use. */
    public long heapMax() {
        return resources.graphBuilds.heapMax();
    }

    public DerivedIndexes derived(CollectionId id) {
        return dataset().collections.get(id).derivedIndexes();
    }

    public StoredIndexes stored(CollectionId id) {
        return dataset().collections.get(id).storedIndexes();
    }

    private VectorDataset dataset() {
        return replica.requireStore().dataset(VectorDataset.class);
    }
}
