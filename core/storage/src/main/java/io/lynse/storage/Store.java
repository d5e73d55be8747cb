package io.lynse.storage;

import io.lynse.files.Closeables;
import io.lynse.files.FileDescriptors;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.apply.ApplyThread;
import io.lynse.storage.apply.CommitTracker;
import io.lynse.storage.apply.EntryReader;
import io.lynse.storage.apply.LogReplay;
import io.lynse.storage.apply.QueueBudget;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.apply.WritePipeline;
import io.lynse.storage.checkpoint.CatalogFile;
import io.lynse.storage.checkpoint.Checkpoints;
import io.lynse.storage.checkpoint.CopiedDirectory;
import io.lynse.storage.checkpoint.PinnedCheckpoint;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.directory.CorruptReplicaException;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.disk.DiskGuard;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.integrity.ChecksumWorker;
import io.lynse.storage.integrity.ScrubStats;
import io.lynse.storage.integrity.Scrubber;
import io.lynse.storage.log.LogCorruptedException;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.RetainedRange;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.storage.resource.StorageResources;
import io.lynse.storage.resource.TaskGroup;
import io.lynse.storage.transfer.CheckpointSource;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * An open, intact replica: its log, its dataset, and the background work between them. Thread-safe.
 */
public final class Store implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Store.class);

    final WriteAheadLog wal;
    final Dataset dataset;
    final Applier applier;
    final Checkpoints checkpoints;
    final CheckpointSource checkpointSource;
    final ApplyThread applyThread;
    final ReplicatedLog replicatedLog;
    final Scrubber scrubber;
    private final DatasetFormat format;
    private final DiskGuard disk;
    private final TaskGroup diskChecks;
    private final TaskGroup diskRecovery;
    private final AtomicBoolean recovering = new AtomicBoolean();
    private final WritePipeline pipeline;
    private final ChecksumWorker checksumWorker;
    private final CommitTracker commitTracker;

    /** See {@link LocalReplica#lastChangeLsn}. Written only by the apply thread. */
    volatile Lsn lastChangeLsn;

    private Store(
            DataDirectory directory,
            OpenedDirectory.OpenOptions options,
            WriteAheadLog wal,
            Dataset dataset,
            Applier applier,
            CommitTracker commitTracker,
            CatalogFile catalogFile,
            CatalogFile pinnedFile) {
        StorageSettings settings = options.settings();
        StorageResources resources = options.resources();
        DatasetFiles files = dataset.files();
        this.format = options.format();
        this.wal = wal;
        this.dataset = dataset;
        this.applier = applier;
        this.commitTracker = commitTracker;
        lastChangeLsn = applier.appliedLsn();
        checkpoints =
                new Checkpoints(
                        catalogFile,
                        new PinnedCheckpoint(pinnedFile, files, wal),
                        files,
                        wal,
                        applier.deduplicationTable(),
                        applier::appliedLsn,
                        this::captureState,
                        new Checkpoints.Limits(
                                settings.checkpointInterval(),
                                settings.checkpointLogBytes(),
                                settings.retention()),
                        resources.newCheckpointTasks());
        checkpointSource = new CheckpointSource(directory, checkpoints, files, wal);
        diskChecks = resources.newDiskCheckTasks();
        diskRecovery = resources.newCheckpointTasks();
        disk =
                new DiskGuard(
                        settings.space(),
                        settings.effectiveWatermarks(),
                        resources.diskBudget(),
                        checkpoints::freeDiskSpace,
                        this::onSpaceAvailable,
                        diskChecks::repeat);
        checkpoints.pauseWhile(disk::isExhausted);
        wal.skipPreallocationWhile(disk::isExhausted);
        checkpoints.ignoreFollowersWhile(() -> disk.level() != DiskLevel.OK);
        var budget = new QueueBudget(settings.queueBytesMax());
        checksumWorker = new ChecksumWorker(dataset, resources.newChecksumTasks());
        applyThread =
                new ApplyThread(
                        applier,
                        new EntryReader(wal, format),
                        this::onApplied,
                        budget,
                        commitTracker);
        pipeline =
                new WritePipeline(
                        wal, applier, applyThread, files, budget, settings.queueWait(), disk);
        replicatedLog =
                new ReplicatedLog(
                        wal, pipeline, applyThread, commitTracker, applier, checksumWorker);
        scrubber = new Scrubber(dataset::scrub, resources);
    }

    /**
     * Opens a data directory and replays its log up to the last committed entry.
     *
     * @throws LogCorruptedException if the log is corrupt
     * @throws CorruptReplicaException if another part that all collections depend on is corrupt
     */
    static Store open(DataDirectory directory, OpenedDirectory.OpenOptions options) {
        DatasetFormat format = options.format();
        LogSettings logSettings = options.settings().log();
        WriteAheadLog wal = null;
        Dataset dataset = null;
        CommitTracker commitTracker = null;
        try {
            Path logDirectory = directory.resolve(DirectoryLayout.LOG);
            var catalogFile = new CatalogFile(directory.resolve(DirectoryLayout.CATALOG), format);
            var pinnedFile = new CatalogFile(directory.resolve(PinnedCheckpoint.FILE), format);
            CopiedDirectory.restore(
                    directory,
                    format,
                    logSettings,
                    logDirectory,
                    directory.resolve(DirectoryLayout.COLLECTIONS),
                    catalogFile,
                    pinnedFile);
            pinnedFile.delete(); // before the files that it references are deleted
            CatalogFile.Content found = catalogFile.read();
            wal = WriteAheadLog.open(logDirectory, logSettings, found.covered().next());
            // Must precede deleting orphans: without the catalog, every collection looks orphaned.
            LogReplay.verifyLogCoversCatalog(wal, found.state());
            dataset = format.open(directory, found.state().catalog(), found.flushedLsns());
            var applier = new Applier(dataset, found.applied());
            commitTracker = CommitTracker.open(directory, found.state().lsn(), wal.durableLsn());
            LogReplay.run(wal, format, applier, dataset.files(), commitTracker.committed());
            var store =
                    new Store(
                            directory,
                            options,
                            wal,
                            dataset,
                            applier,
                            commitTracker,
                            catalogFile,
                            pinnedFile);
            store.start(found.covered());
            log.atInfo()
                    .addKeyValue("directory", directory.path())
                    .addKeyValue("node", directory.nodeId())
                    .addKeyValue("lsn", applier.appliedLsn())
                    .addKeyValue("collections", dataset.catalog().storedCollections().size())
                    .log("engine opened");
            return store;
        } catch (RuntimeException failure) {
            for (AutoCloseable opened :
                    new @Nullable AutoCloseable[] {dataset, commitTracker, wal}) {
                Closeables.closeAfter(failure, opened);
            }
            throw failure;
        }
    }

    private void start(Lsn checkpointed) {
        wal.addListener(applyThread);
        applyThread.start();
        checkpoints.start(checkpointed);
        disk.start();
        dataset.start(
                new Dataset.Host(
                        checkpoints::requestCheckpoint,
                        disk::isExhausted,
                        () -> disk.level() != DiskLevel.OK,
                        pipeline::hasPendingDrop));
        scrubber.start();
    }

    /** Returns the dataset, or the part of a combined dataset, that has the given type. */
    public <D extends Dataset> D dataset(Class<D> type) {
        return dataset.as(type);
    }

    /**
     * Appends an entry on a node that belongs to no shard group. The future completes when the
     * entry is applied.
     */
    public CompletableFuture<ApplyResult> submit(Epoch epoch, ParsedEntry entry) {
        return pipeline.submit(epoch, entry);
    }

    /** Returns whether a write with this id is waiting to be applied or has a cached result. */
    public boolean isDuplicate(WriteId id) {
        return pipeline.isKnownWriteId(id);
    }

    /**
     * Takes a checkpoint and pins it for a backup. Blocks. Returns the last LSN that the checkpoint
     * covers.
     */
    public Lsn pinCheckpoint() {
        return checkpoints.pinCheckpoint();
    }

    /** Returns the last entry whose deleted data is in no file of this replica. */
    public Lsn erasedLsn() {
        return checkpoints.erasedLsn();
    }

    /** See {@link Checkpoints#measureErasedLsn}. */
    public Lsn measureErasedLsn() {
        return checkpoints.measureErasedLsn();
    }

    public DiskGuard diskGuard() {
        return disk;
    }

    /** Returns whether the log is waiting for space on a full disk. */
    public boolean isLogStalled() {
        return wal.isStalled();
    }

    /** Returns how long the log has been waiting for an fsync or for disk space, or zero. */
    public Duration currentIoDuration() {
        return wal.currentIoDuration();
    }

    /** Returns the size of the log and the reasons why it is retained. */
    public RetainedRange retainedLog() {
        return wal.retention().retained();
    }

    public ScrubStats scrubStats() {
        return scrubber.stats();
    }

    /** Applies the submitted entries, takes a checkpoint and closes all files. */
    @Override
    public void close() {
        close(true);
    }

    /** Closes all files without a checkpoint, because the data is about to be deleted. */
    void closeWithoutCheckpoint() {
        close(false);
    }

    private void close(boolean checkpoint) {
        wal.stopWaitingForDescriptors();
        scrubber.close();
        checksumWorker.close();
        disk.close();
        diskChecks.close();
        diskRecovery.close();
        checkpoints.close();
        wal.stopWaitingForDiskSpace();
        pipeline.close();
        try {
            if (checkpoint) {
                dataset.beforeFinalCheckpoint();
                checkpoints.finalCheckpoint(applier::image);
            } else {
                checkpoints.unpin();
            }
        } catch (RuntimeException failure) {
            log.atWarn()
                    .setCause(failure)
                    .log("final checkpoint failed; the next start will replay the log");
        }
        applier.releaseMemory();
        dataset.close();
        commitTracker.close();
        wal.close();
    }

    private void onApplied(Operation entry, long payloadBytes, long applyNanos) {
        // A replica first learns of a drop here, and needs space for the catalog.
        if (entry.dropsCollections()) disk.makeRoomForDrop(wal.isStalled());
        checkpoints.applied(entry, payloadBytes, applyNanos);
        if (entry.requestsChecksum()) {
            checksumWorker.capture(applier.appliedLsn());
        } else {
            lastChangeLsn = applier.appliedLsn();
        }
    }

    private Applier.Image captureState() {
        var captured = new CompletableFuture<Applier.Image>();
        applyThread.runBetweenEntries(() -> captured.complete(applier.image()));
        return captured.join();
    }

    /**
     * Reopens the collections that failed for lack of disk space or file descriptors, and replays
     * the entries they lack.
     */
    private void onSpaceAvailable() {
        if (!dataset.failedOnShortage()
                || FileDescriptors.areExhausted()
                || !recovering.compareAndSet(false, true)) return;
        // This can wait for a checkpoint, which must not delay the disk checks of other stores.
        diskRecovery.execute(() -> {
            try {
                checkpoints.runUnpinned(
                        () -> applyThread.runBetweenEntries(this::reopenAfterShortage));
            } finally {
                recovering.set(false);
            }
        });
    }

    private void reopenAfterShortage() {
        Lsn applied = applier.appliedLsn();
        // The replay must not start earlier. The duplicate markers of earlier entries may have been
        // discarded, so duplicates would be applied twice.
        dataset.reopenAfterShortage(
                applied,
                complete -> LogReplay.catchUp(wal, format, applier, complete.next(), applied));
        lastChangeLsn = applied;
    }
}
