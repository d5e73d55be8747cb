package io.lynse.http.quota;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.LogBackend;
import io.lynse.backend.status.CollectionInventory;
import io.lynse.backend.status.DefinitionSizes;
import io.lynse.backend.status.StreamSizes;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.snapshots.SnapshotOwner;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/** Measures all collections, streams and snapshots, in parallel and within a time limit. */
public final class ClusterMeter {
    private static final Logger log = LoggerFactory.getLogger(ClusterMeter.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(2);

    /** A call that times out returns the sizes of the other groups in this time. */
    private static final Duration GRACE = Duration.ofMillis(500);

    private final StreamMeter streams = new StreamMeter(StreamSizes.byQuery());
    private final CatalogOperations catalog;
    private final Supplier<CollectionInventory> inventory;
    private final Supplier<LogBackend> logs;
    private final Supplier<SnapshotMeter> snapshots;

    /**
     * Creates the meter. The suppliers are first called by a measurement.
     *
     * @param catalog a catalog without the limits of a caller
     */
    public ClusterMeter(
            CatalogOperations catalog,
            Supplier<CollectionInventory> inventory,
            Supplier<LogBackend> logs,
            Supplier<SnapshotMeter> snapshots) {
        this.catalog = catalog;
        this.inventory = inventory;
        this.logs = logs;
        this.snapshots = snapshots;
    }

    /**
     * Returns the names that have a collection, or will have one after a load. A name can appear
     * twice. Needs no I/O.
     */
    List<CollectionName> collections() {
        var names = new ArrayList<CollectionName>();
        catalog.listLoads().forEach(hidden -> names.add(hidden.visible()));
        inventory.get().collections().forEach(info -> names.add(info.name()));
        return names;
    }

    boolean exists(CollectionName name) {
        return !name.isHidden()
                && catalog.databaseExists(name.database())
                && catalog.collectionExists(name);
    }

    void recordOwner(SnapshotOwner owner) throws IOException {
        if (!owner.collection().isEmpty())
            snapshots.get().recordOwner(new CollectionName(owner.database(), owner.collection()));
    }

    /** Reports what fails as unknown, and never throws. */
    Measurement measure() {
        Deadline deadline = Deadline.after(TIMEOUT);
        Deadline wait = Deadline.after(TIMEOUT.plus(GRACE));
        Future<Measurement> rows = start(() -> measureCollections(deadline));
        Future<Measurement> events = start(() -> streams.measure(logs.get().shards(), deadline));
        Future<Measurement> files = start(() -> measureSnapshots(deadline));
        return measureDefinitions()
                .plus(result(rows, StoredItem.Rows.class, wait))
                .plus(result(events, StoredItem.Events.class, wait))
                .plus(result(files, StoredItem.Snapshots.class, wait));
    }

    private static Future<Measurement> start(Supplier<Measurement> part) {
        return CompletableFuture.supplyAsync(part, Thread.ofVirtual()::start);
    }

    private static Measurement result(
            Future<Measurement> part, Class<? extends StoredItem> kind, Deadline wait) {
        try {
            return part.get(wait.remainingNanos(), TimeUnit.NANOSECONDS);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        } catch (ExecutionException | TimeoutException failed) {
            logFailure(kind, failed);
        }
        return Measurement.failed(kind::isInstance);
    }

    private static void logFailure(Class<? extends StoredItem> kind, Exception failed) {
        log.atDebug()
                .addKeyValue("data", kind.getSimpleName())
                .addKeyValue("reason", failed.toString())
                .log("measurement for the storage quotas failed");
    }

    private Measurement measureCollections(Deadline deadline) {
        // The loads come first, so that a load that ends meanwhile is in at least one list.
        var all = new ArrayList<CollectionInfo>();
        for (CollectionName hidden : catalog.listLoads())
            all.add(catalog.describeCollection(hidden));
        all.addAll(inventory.get().collections());
        var bytes = new HashMap<StoredItem, Long>();
        inventory
                .get()
                .storedBytes(all, deadline)
                .forEach((name, size) -> bytes.put(new StoredItem.Rows(name), size));
        var unknown = new HashSet<StoredItem>();
        all.forEach(info -> unknown.add(new StoredItem.Rows(info.name())));
        unknown.removeAll(bytes.keySet());
        return new Measurement(bytes, unknown::contains, unknown.isEmpty());
    }

    private Measurement measureDefinitions() {
        var bytes = new HashMap<StoredItem, Long>();
        try {
            for (String database : catalog.listDatabases())
                bytes.put(new StoredItem.Database(database), DefinitionSizes.ofName(database));
            inventory
                    .get()
                    .definitionBytes()
                    .forEach((name, size) -> bytes.put(new StoredItem.Definition(name), size));
        } catch (RuntimeException failed) {
            logFailure(StoredItem.Definition.class, failed);
            return Measurement.failed(item ->
                    item instanceof StoredItem.Definition || item instanceof StoredItem.Database);
        }
        return new Measurement(bytes, _ -> false, true);
    }

    private Measurement measureSnapshots(Deadline deadline) {
        SnapshotMeter.Sizes sizes = snapshots.get().measure(deadline);
        var bytes = new HashMap<StoredItem, Long>();
        sizes.bytes().forEach((owner, size) -> bytes.put(new StoredItem.Snapshots(owner), size));
        return new Measurement(bytes, _ -> false, sizes.isComplete());
    }
}
