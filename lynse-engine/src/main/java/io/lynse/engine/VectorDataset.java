package io.lynse.engine;

import io.lynse.engine.apply.CollectionUpdates;
import io.lynse.engine.apply.Entry;
import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.checksum.RetainedViews;
import io.lynse.engine.checksum.RowSums;
import io.lynse.engine.collection.Collection;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.flush.FoldObserver;
import io.lynse.engine.flush.Folds;
import io.lynse.engine.index.hnsw.Indexing;
import io.lynse.engine.warmup.SpareTime;
import io.lynse.engine.warmup.StartWarmUp;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;
import io.lynse.model.Lsn;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.ScrubPace;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.resource.TaskGroup;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The vector collections of one replica, as the state machine of its store. */
final class VectorDataset implements Dataset {

    private static final String WARM_UP_FOLDER = "warm-up";

    final OpenCollections collections;
    final Reads reads;
    private final EngineResources resources;
    private final Folds flushes;
    private final Indexing indexing;
    private final CollectionUpdates updates;
    private final TaskGroup verifications;
    private final RowSums checksums = new RowSums();
    private final @Nullable Path warmUpFolder; // null: warm-up is disabled
    private volatile @Nullable StartWarmUp warmUp;

    VectorDataset(DataDirectory directory, CatalogImage catalog, EngineSettings settings, EngineResources resources, FoldObserver observer) {
        this.resources = resources;
        flushes = new Folds(settings.folds(), resources.flushes, observer);
        indexing = new Indexing(resources.graphBuilds, resources.mergeFollowUps.newGroup());
        verifications = resources.verifications.newGroup();
        collections = new OpenCollections(directory.resolve(DirectoryLayout.COLLECTIONS), flushes, indexing, settings.verifyAtOnceBytes());
        updates = new CollectionUpdates(collections, catalog);
        reads = new Reads(updates::catalog, collections, resources.searcher, resources.quantizedVectors, resources.searchPool);
        warmUpFolder = settings.warmUp() ? directory.resolve(WARM_UP_FOLDER) : null;
    }

    void openCollections(Map<CollectionId, Lsn> flushed) {
        collections.deleteStrays(catalog());
        for (CollectionRecord record : catalog().records()) {
            collections.open(record, flushed.getOrDefault(record.info().id(), Lsn.NONE));
        }
    }

    @Override
    public void start(Dataset.Host host) {
        flushes.holdBackWhile(host.diskExhausted());
        indexing.onBuilt(host.requestCheckpoint());
        collections.all().forEach(Collection::resumeIndex);
        collections.verify(verifications);
        if (warmUpFolder != null && resources.warmUpPermit.tryAcquire()) {
            var started = new StartWarmUp(warmUpFolder, SpareTime.ofThisMachine(), host.hasNewEntries(), resources.quantizedVectors::warmUpSoon);
            warmUp = started;
            started.start();
        }
    }

    boolean isWarmingUp() {
        StartWarmUp started = warmUp;
        return (started != null && started.isRunning()) || resources.quantizedVectors.isWarmingUp();
    }

    @Override
    public CatalogImage catalog() {
        return updates.catalog();
    }

    @Override
    public DatasetFiles files() {
        return collections;
    }

    @Override
    public Applied.Result apply(Lsn lsn, Operation operation) {
        return updates.apply(lsn, Entry.of(operation));
    }

    @Override
    public Applied.Result reapply(Lsn lsn, Operation operation) {
        return updates.reapply(lsn, Entry.of(operation));
    }

    @Override
    public boolean failedOnFullDisk() {
        return collections.anyWantsRoom();
    }

    @Override
    public void reopenAfterDiskFull(Lsn applied, Consumer<Lsn> replayAfter) {
        try {
            replayAfter.accept(collections.reopenForRoom(catalog(), applied));
            collections.caughtUp();
        } catch (RuntimeException | Error failed) {
            collections.leftBehind(failed);
        }
        collections.verify(verifications);
        collections.all().forEach(Collection::resumeIndex);
    }

    @Override
    public boolean scrub(ScrubPace pace) {
        boolean intact = true;
        for (Collection each : collections.all()) intact &= each.scrub(pace);
        return intact;
    }

    @Override
    public Dataset.@Nullable ChecksumView checksumView() {
        return RetainedViews.retain(catalog(), collections, checksums);
    }

    @Override
    public SortedMap<CollectionName, String> corruptCollections() {
        return reasonsByName(collections::damage);
    }

    SortedMap<CollectionName, String> unavailableCollections() {
        return reasonsByName(collections::unavailableReason);
    }

    private SortedMap<CollectionName, String> reasonsByName(Function<CollectionId, @Nullable String> reasonOf) {
        var reasons = new TreeMap<CollectionName, String>(Comparator.comparing(CollectionName::toString));
        for (CollectionInfo info : catalog().collections()) {
            String reason = reasonOf.apply(info.id());
            if (reason != null) reasons.put(info.name(), reason);
        }
        return reasons;
    }

    @Override
    public @Nullable String restartReason() {
        return collections.starved();
    }

    @Override
    public void close() {
        StartWarmUp started = warmUp;
        warmUp = null;
        if (started != null) {
            started.close();
            resources.warmUpPermit.release();
        }
        verifications.close();
        collections.close();
        flushes.close();
    }
}
