package io.lynse.maintenance.backup;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.capacity.Capacity;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.backup.BackupCatalog;
import io.lynse.objectstore.backup.BackupReport;
import io.lynse.objectstore.backup.BackupVerifier;
import io.lynse.objectstore.backup.GarbageSweep;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.layout.EncodedBackup;
import io.lynse.objectstore.layout.LostObjects;
import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.MeterBinder;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Executes the backup commands on the lease holder or a standalone node. Methods block.
 *
 * <p>Commands that change the store run one at a time, so a sweep of this process never overlaps a
 * backup in progress. The grace period protects that backup from the sweep of another process.
 */
public final class BackupService implements MeterBinder {

    public static final String NO_STORE =
            "no object store is configured; use --storage-object-store-dir DIR (a directory that"
                + " all nodes can reach is enough) or --storage-s3-bucket NAME, or the same keys in"
                + " the storage section of the configuration file. See docs/operations/backup.md";

    /** Half of the default grace period. */
    private static final Duration UPLOAD_TIMEOUT = Duration.ofHours(12);

    private final BackupSource source;
    private final ConfiguredStore configured;
    private final Optional<GarbageSweep> sweep;
    private final ReentrantLock changeLock = new ReentrantLock(true);

    public BackupService(BackupSource source, ConfiguredStore configured) {
        this.source = source;
        this.configured = configured;
        this.sweep =
                configured.store().map(store -> new GarbageSweep(store, configured.gracePeriod()));
    }

    /**
     * Checks that this process can execute commands.
     *
     * @throws LynseException if it has no store or is not the leader
     */
    public void requireAvailable() {
        source.requireLeader();
        if (!hasStore()) throw new LynseException(new LynseError.Conflict(NO_STORE));
    }

    boolean hasStore() {
        return configured.store().isPresent();
    }

    private ObjectStore store() {
        return configured.store().orElseThrow();
    }

    public BackupReport create(String name, Consumer<String> progress) {
        return exclusively(progress, () -> createLocked(name, progress));
    }

    private BackupReport createLocked(String name, Consumer<String> progress) {
        var catalog = new BackupCatalog(store());
        catalog.requireUnused(name);
        Instant begun = Instant.now();
        BackupSource.UploadedState state = source.upload(Deadline.after(UPLOAD_TIMEOUT), progress);
        progress.accept("writing the backup");
        var missing = new ArrayList<String>();
        Stream<StoredManifest> manifests =
                state.manifestKeys().stream()
                        .map(key -> {
                            StoredManifest manifest = manifest(key);
                            LostObjects.findWithCorrupt(store(), manifest)
                                    .forEach(lost -> missing.add(lost.description()));
                            // The old manifest of an idle group also has every write from
                            // before the backup.
                            return manifest.withCompleteUntil(begun);
                        });
        EncodedBackup backup =
                EncodedBackup.of(source.cluster(), name, Instant.now(), state.image(), manifests);
        // The next leader may already be sweeping, or creating a backup of the same name.
        source.requireLeader();
        return catalog.publish(backup).lacking(missing);
    }

    private StoredManifest manifest(String key) {
        try {
            return new BucketReader(store()).manifest(key);
        } catch (ObjectStoreException failed) {
            if (failed.failure() != ObjectStoreException.StoreFailure.MISSING) throw failed;
            throw new LynseException(
                    new LynseError.Conflict(
                            "a primary reported the checkpoint "
                                    + store().locate(key)
                                    + ", which does not exist; check that all nodes and"
                                    + " coordinators use the same store, and retry"),
                    failed);
        }
    }

    public BackupReport list() {
        return new BackupCatalog(store()).list();
    }

    public BackupReport verify(String name, Consumer<String> progress) {
        return new BackupVerifier(store()).verify(name, progress);
    }

    public BackupReport delete(String name, Consumer<String> progress) {
        return exclusively(
                progress, () -> new BackupCatalog(store()).delete(source.cluster(), name));
    }

    public BackupReport sweep(boolean dryRun, Consumer<String> progress) {
        GarbageSweep garbage = sweep.orElseThrow();
        return exclusively(
                progress,
                () -> {
                    if (dryRun) return garbage.dryRun(source.cluster(), Instant.now());
                    source.requireSoleWriter();
                    // A sweep can take minutes, so it repeats the checks for each batch.
                    return garbage.run(
                            source.cluster(),
                            Instant.now(),
                            progress.andThen(_ -> {
                                source.requireLeader();
                                source.requireSoleWriter();
                            }));
                });
    }

    /**
     * Returns the result of the last sweep, without any I/O.
     *
     * @throws LynseException if this process is not the leader, so that the result is outdated
     */
    public List<Capacity> capacities() {
        source.requireLeader();
        return sweep.map(GarbageSweep::capacities).orElse(List.of());
    }

    private BackupReport exclusively(Consumer<String> progress, Supplier<BackupReport> command) {
        if (changeLock.isLocked()) progress.accept("waiting for another backup command or a sweep");
        changeLock.lock();
        try {
            source.requireLeader();
            return command.get();
        } finally {
            changeLock.unlock();
        }
    }

    @Override
    public void bindTo(MeterRegistry registry) {
        if (sweep.isEmpty()) return;
        FunctionCounter.builder("lynse.sweep.runs", sweep.get(), GarbageSweep::runs)
                .register(registry);
        FunctionCounter.builder("lynse.sweep.failures", sweep.get(), GarbageSweep::failures)
                .register(registry);
        FunctionCounter.builder(
                        "lynse.sweep.deleted.objects", sweep.get(), GarbageSweep::deletedObjects)
                .register(registry);
        FunctionCounter.builder(
                        "lynse.sweep.deleted.bytes", sweep.get(), GarbageSweep::deletedBytes)
                .register(registry);
    }
}
