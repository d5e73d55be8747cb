package io.lynse.storage;

import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.storage.apply.Applier;
import io.lynse.storage.apply.ApplyThread;
import io.lynse.storage.apply.Commitment;
import io.lynse.storage.apply.LoggedEntries;
import io.lynse.storage.apply.Pipeline;
import io.lynse.storage.apply.QueueBudget;
import io.lynse.storage.apply.Replay;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.checkpoint.CatalogFile;
import io.lynse.storage.checkpoint.Checkpoints;
import io.lynse.storage.checkpoint.CopiedDirectory;
import io.lynse.storage.checkpoint.PinnedCheckpoint;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.DatasetFiles;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.directory.DamagedCopyException;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.directory.DirectoryLayout;
import io.lynse.storage.disk.DiskGuard;
import io.lynse.storage.disk.DiskLevel;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.Operation;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.integrity.Scrubbed;
import io.lynse.storage.integrity.Scrubber;
import io.lynse.storage.integrity.Summing;
import io.lynse.storage.log.Kept;
import io.lynse.storage.log.LogDamagedException;
import io.lynse.storage.log.LogSettings;
import io.lynse.storage.log.WriteAheadLog;
import io.lynse.storage.resource.StorageResources;
import io.lynse.storage.snapshot.SnapshotSource;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** An open, intact replica: its log, its dataset, and the background work between them. Thread-safe. */
public final class Store implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(Store.class);

    final WriteAheadLog wal;
    final Dataset dataset;
    final Applier applier;
    final Checkpoints checkpoints;
    final SnapshotSource snapshots;
    final ApplyThread applying;
    final ReplicatedLog replicatedLog;
    final Scrubber scrubber;
    private final DatasetFormat format;
    private final DiskGuard disk;
    private final Pipeline pipeline;
    private final Summing summing;
    private final Commitment commitment;

    private Store(
            DataDirectory directory,
            OpenedDirectory.Ways options,
            WriteAheadLog wal,
            Dataset dataset,
            Applier applier,
            Commitment commitment,
            CatalogFile catalogFile,
            CatalogFile pinnedFile) {
        StorageSettings settings = options.settings();
        StorageResources resources = options.resources();
        DatasetFiles files = dataset.files();
        this.format = options.format();
        this.wal = wal;
        this.dataset = dataset;
        this.applier = applier;
        this.commitment = commitment;
        checkpoints = new Checkpoints(
                catalogFile, new PinnedCheckpoint(pinnedFile, files, wal), files, wal, applier.memory(), applier::appliedLsn, this::captureState,
                new Checkpoints.Limits(settings.checkpointInterval(), settings.checkpointLogBytes(), settings.retention()),
                resources.newCheckpointTasks());
        snapshots = new SnapshotSource(directory, checkpoints, files, wal);
        disk = new DiskGuard(settings.space(), settings.effectiveWatermarks(), checkpoints::makeRoom, this::useRoom, resources.newDiskCheckTasks());
        checkpoints.holdBackWhile(disk::isExhausted);
        checkpoints.leaveFollowersBehindWhile(() -> disk.level() != DiskLevel.OK);
        var budget = new QueueBudget(settings.queueBytesMax());
        summing = new Summing(dataset, resources.newChecksumTasks());
        applying = new ApplyThread(applier, new LoggedEntries(wal, format), this::applied, budget, commitment);
        pipeline = new Pipeline(wal, applier, applying, files, budget, settings.queueWait(), disk);
        replicatedLog = new ReplicatedLog(wal, pipeline, applying, commitment, applier, summing);
        scrubber = new Scrubber(dataset::scrub, resources);
    }

    /**
     * Opens a data directory and replays its log up to the last committed entry.
     *
     * @throws LogDamagedException if the log is corrupt
     * @throws DamagedCopyException if another part that all collections depend on is corrupt
     */
    static Store open(DataDirectory directory, OpenedDirectory.Ways options) {
        DatasetFormat format = options.format();
        LogSettings logSettings = options.settings().log();
        WriteAheadLog wal = null;
        Dataset dataset = null;
        Commitment commitment = null;
        try {
            Path logFolder = directory.resolve(DirectoryLayout.LOG);
            var catalogFile = new CatalogFile(directory.resolve(DirectoryLayout.CATALOG), format);
            var pinnedFile = new CatalogFile(directory.resolve(PinnedCheckpoint.FILE), format);
            CopiedDirectory.restore(directory, format, logSettings, logFolder, directory.resolve(DirectoryLayout.COLLECTIONS), catalogFile, pinnedFile);
            pinnedFile.delete(); // before the files that it references are deleted
            CatalogFile.Content found = catalogFile.read();
            wal = WriteAheadLog.open(logFolder, logSettings, found.covered().next());
            Replay.check(wal, found.state()); // must precede deleting orphans: without the catalog, every collection looks orphaned
            dataset = format.open(directory, found.state().catalog(), found.folded());
            var applier = new Applier(dataset, found.applied());
            commitment = Commitment.open(directory, found.state().lsn(), wal.durableLsn());
            Replay.run(wal, format, applier, dataset.files(), commitment.committed());
            var store = new Store(directory, options, wal, dataset, applier, commitment, catalogFile, pinnedFile);
            store.start(found.covered());
            log.atInfo().addKeyValue("directory", directory.path()).addKeyValue("node", directory.nodeId())
                    .addKeyValue("lsn", applier.appliedLsn()).addKeyValue("collections", dataset.catalog().storedCollections().size()).log("engine opened");
            return store;
        } catch (RuntimeException failure) {
            for (AutoCloseable opened : new @Nullable AutoCloseable[] {dataset, commitment, wal}) closeQuietly(opened, failure);
            throw failure;
        }
    }

    private void start(Lsn checkpointed) {
        Lsn lastAtOpen = wal.lastLsn();
        wal.listen(applying);
        applying.start();
        checkpoints.start(checkpointed);
        disk.start();
        dataset.start(new Dataset.Host(checkpoints::soon, disk::isExhausted, () -> !wal.lastLsn().equals(lastAtOpen)));
        scrubber.start();
    }

    /** Returns the dataset, as the type that its format opens. */
    public <D extends Dataset> D dataset(Class<D> type) {
        return type.cast(dataset);
    }

    /** Appends an entry on a node that belongs to no shard group. The future completes when the entry is applied. */
    public CompletableFuture<Applied> submit(Epoch epoch, ParsedEntry entry) {
        return pipeline.submit(epoch, entry);
    }

    /** Returns whether a write with this id is waiting to be applied or has a cached result. */
    public boolean isDuplicate(WriteId id) {
        return pipeline.knows(id);
    }

    /** Takes a checkpoint and pins it for a backup. Blocks. Returns the last LSN that the checkpoint covers. */
    public Lsn pinCheckpoint() {
        return checkpoints.pinned();
    }

    public DiskGuard diskGuard() {
        return disk;
    }

    /** Returns whether the log is waiting for space on a full disk. */
    public boolean isLogStalled() {
        return wal.isStalled();
    }

    /** Returns how long the log has been waiting for an fsync or for disk space, or zero. */
    public Duration logWaitTime() {
        return wal.diskSilence();
    }

    /** Returns the size of the log and the reasons why it is retained. */
    public Kept retainedLog() {
        return wal.retention().kept();
    }

    public Scrubbed scrubProgress() {
        return scrubber.scrubbed();
    }

    /** Applies the submitted entries, takes a checkpoint and closes all files. */
    @Override
    public void close() {
        close(true);
    }

    /** Closes all files without a checkpoint, because the data is about to be deleted. */
    void closeForGood() {
        close(false);
    }

    private void close(boolean checkpoint) {
        scrubber.close();
        summing.close();
        disk.close();
        checkpoints.close();
        wal.waitForRoomNoLonger();
        pipeline.close();
        try {
            if (checkpoint) checkpoints.last(applier::image);
            else checkpoints.unpin();
        } catch (RuntimeException failure) {
            log.atWarn().setCause(failure).log("final checkpoint failed; the next start will replay the log");
        }
        dataset.close();
        commitment.close();
        wal.close();
    }

    private void applied(Operation entry, long payloadBytes) {
        checkpoints.applied(entry, payloadBytes);
        if (entry.requestsChecksum()) summing.take(applier.appliedLsn());
    }

    private Applier.Image captureState() {
        var captured = new CompletableFuture<Applier.Image>();
        applying.between(() -> captured.complete(applier.image()));
        return captured.join();
    }

    /** Reopens the collections that failed on a full disk now that space is available, and replays the entries they lack. */
    private void useRoom() {
        if (dataset.failedOnFullDisk()) checkpoints.unpinned(() -> applying.between(this::reopenForRoom));
    }

    private void reopenForRoom() {
        Lsn applied = applier.appliedLsn();
        // Do not start earlier: the duplicate markers of earlier entries may have been discarded, so duplicates would be applied twice.
        dataset.reopenAfterDiskFull(applied, held -> Replay.catchUp(wal, format, applier, held.next(), applied));
    }

    private static void closeQuietly(@Nullable AutoCloseable opened, Exception because) {
        if (opened == null) return;
        try {
            opened.close();
        } catch (Exception failure) {
            because.addSuppressed(failure);
        }
    }
}
