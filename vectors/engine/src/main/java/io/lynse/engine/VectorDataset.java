package io.lynse.engine;

import io.lynse.engine.apply.CollectionUpdates;
import io.lynse.engine.apply.VectorOperation;
import io.lynse.engine.catalog.CatalogImage;
import io.lynse.engine.catalog.CollectionRecord;
import io.lynse.engine.changes.ChangeLists;
import io.lynse.engine.checksum.RetainedViews;
import io.lynse.engine.checksum.RowChecksums;
import io.lynse.engine.collection.CollectionEnvironment;
import io.lynse.engine.collection.IndexScheduler;
import io.lynse.engine.collection.OpenCollections;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.engine.flush.FlushScheduler;
import io.lynse.engine.indexfiles.IndexDeclarations;
import io.lynse.engine.resources.IndexFileResources;
import io.lynse.engine.warmup.IdleCpuDetector;
import io.lynse.engine.warmup.StartupWarmUp;
import io.lynse.files.FileTrees;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.ScrubRateLimiter;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.Operation;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;

/** The vector collections of one replica, as the state machine of its store. */
final class VectorDataset implements Dataset {
    private static final Logger log = LoggerFactory.getLogger(VectorDataset.class);

    /** A killed process of a release up to 0.7.0 can leave a temporary collection here. */
    private static final String WARM_UP_DIRECTORY = "warm-up";

    final OpenCollections collections;
    final CollectionReader reads;
    final CollectionScorer scores;
    final WriteFilterGuard writeFilters;
    final RewritePreparer rewrites;
    final ViewRunner views;
    final ChangeLists changes;
    final RowChecksums checksums = new RowChecksums();
    final RowChecksums blobChecksums = RowChecksums.ofBlobs();
    private final EngineResources resources;
    private final FlushScheduler flushes;
    private final IndexScheduler indexing;
    private final CollectionUpdates updates;

    private final boolean warmsUp;
    private volatile @Nullable StartupWarmUp warmUp;

    VectorDataset(
            DataDirectory directory,
            CatalogImage catalog,
            EngineSettings settings,
            DiskSpace disk,
            EngineResources resources,
            IndexDeclarations declarations,
            FlushObserver observer) {
        this.resources = resources;
        deleteLeftover(directory.resolve(WARM_UP_DIRECTORY));
        flushes = new FlushScheduler(settings.flushThresholds(), resources.flushes, observer);
        var indexFiles =
                new IndexFileResources(
                        bytes ->
                                Watermarks.orDefaults(settings.diskWatermarks(), disk)
                                        .fits(disk.freeBytes(), bytes),
                        bytes ->
                                disk.freeBytes() - bytes
                                        >= Watermarks.orDefaults(settings.diskWatermarks(), disk)
                                                .softFreeBytes(),
                        resources.codeIndexes);
        indexing =
                new IndexScheduler(
                        resources.indexThreads,
                        resources.graphBuilds,
                        indexFiles,
                        resources.quantizedVectors);
        collections =
                new OpenCollections(
                        new CollectionEnvironment(
                                directory.resolve(DirectoryLayout.COLLECTIONS),
                                flushes,
                                indexing,
                                declarations,
                                resources.openCollections,
                                settings.verifyOnOpenBytes(),
                                resources.verifications.newGroup(),
                                resources.readLoad::isHigh,
                                checksums::compute));
        changes = new ChangeLists(resources.indexThreads.mergeFollowUps.newGroup());
        updates = new CollectionUpdates(collections, changes, catalog);
        views = new ViewRunner(updates::catalog, collections, resources);
        reads = new CollectionReader(views, collections, resources);
        scores = new CollectionScorer(views, collections, resources);
        writeFilters = new WriteFilterGuard(views);
        rewrites = new RewritePreparer(collections);

        warmsUp = settings.warmUp();
    }

    private static void deleteLeftover(Path directory) {
        try {
            FileTrees.delete(directory);
        } catch (IOException failure) {
            log.atWarn()
                    .addKeyValue("path", directory)
                    .setCause(failure)
                    .log("cannot delete an unused directory");
        }
    }

    void openCollections(Map<CollectionId, Lsn> flushed) {
        if (!catalog().erasures().isEmpty())
            collections.resumeErasure(catalog().erasures().getLast().lsn());
        collections.load(catalog(), flushed);
    }

    @Override
    public boolean accepts(Operation operation) {
        return operation instanceof VectorOperation;
    }

    @Override
    public void start(Dataset.Host host) {
        flushes.pauseWhile(host.diskExhausted(), host.hasPendingDrop());
        indexing.onCheckpointRequest(host.requestCheckpoint());
        collections.start();
        if (warmsUp && resources.warmUpPermit.tryAcquire()) {
            var started =
                    new StartupWarmUp(
                            Deadline.after(StartupWarmUp.WINDOW),
                            IdleCpuDetector.ofThisMachine(),
                            resources.quantizedVectors::startWarmUp);
            warmUp = started;
            started.start();
        }
    }

    void cancelWarmUp() {
        StartupWarmUp started = warmUp;
        if (started != null) started.cancel();
    }

    boolean isWarmingUp() {
        StartupWarmUp started = warmUp;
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
    public ApplyResult.Result apply(Lsn lsn, Operation operation) {
        return updates.apply(lsn, VectorOperation.of(operation));
    }

    @Override
    public ApplyResult.Result reapply(Lsn lsn, Operation operation) {
        return updates.reapply(lsn, VectorOperation.of(operation));
    }

    @Override
    public boolean failedOnShortage() {
        return collections.anyFailedOnShortage();
    }

    @Override
    public void reopenAfterShortage(Lsn applied, Consumer<Lsn> replayAfter) {
        try {
            replayAfter.accept(collections.reopenAfterShortage(catalog(), applied));
            changes.discardAll("entries were replayed after a collection was reopened");
            collections.finishReplay(null);
        } catch (RuntimeException | Error failed) {
            collections.finishReplay(failed);
        }
    }

    @Override
    public boolean scrub(ScrubRateLimiter rateLimiter) {
        return collections.scrub(rateLimiter);
    }

    @Override
    public Dataset.@Nullable ChecksumView checksumView() {
        return RetainedViews.retain(catalog(), collections, checksums);
    }

    @Override
    public SortedMap<CollectionName, String> corruptCollections() {
        return reasonsByName(collections::corruptionReason);
    }

    @Override
    public SortedMap<CollectionName, String> unavailableCollections() {
        return reasonsByName(collections::unavailableReason);
    }

    private SortedMap<CollectionName, String> reasonsByName(
            Function<CollectionId, @Nullable String> reasonOf) {
        var reasons =
                new TreeMap<CollectionName, String>(Comparator.comparing(CollectionName::toString));
        if (!collections.anyFailed()) return reasons;
        for (CollectionRecord record : catalog().storedRecords()) {
            CollectionInfo info = record.info(); // A blob companion has its owner's name.
            String reason = reasonOf.apply(info.id());
            if (reason != null) reasons.putIfAbsent(info.name(), reason);
        }
        return reasons;
    }

    @Override
    public @Nullable String restartReason() {
        return collections.restartRequiredReason();
    }

    @Override
    public @Nullable String permissionFailure() {
        return collections.permissionFailure();
    }

    @Override
    public void close() {
        StartupWarmUp started = warmUp;
        warmUp = null;
        if (started != null) {
            started.close();
            resources.warmUpPermit.release();
        }
        changes.close();
        collections.close();
        flushes.close();
    }
}
