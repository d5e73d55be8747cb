package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.AliasChange;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionProperties;
import io.lynse.model.FormatLevel;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes and loads snapshots and exports. A load verifies its whole source before it changes
 * anything. If it fails later, it drops what it has created.
 */
public final class SnapshotService {
    private static final Logger log = LoggerFactory.getLogger(SnapshotService.class);

    private final Backend backend;
    private final CatalogOperations catalog;
    private final CatalogOperations markers;
    private final BackendCalls calls;
    private final SnapshotSettings settings;
    private final Function<Object, byte[]> json;
    private final SnapshotAdmission admission = new SnapshotAdmission();

    /**
     * Creates the service.
     *
     * @param markers a catalog without the limits of the caller's key, which need not list the
     *     collections that mark a restore
     * @param json encodes a row of an export as the API's responses do
     */
    public SnapshotService(
            Backend backend,
            CatalogOperations markers,
            BackendCalls calls,
            SnapshotSettings settings,
            Function<Object, byte[]> json) {
        this.json = json;
        this.backend = backend;
        this.catalog = backend.catalog();
        this.markers = markers;
        this.calls = calls;
        this.settings = settings;
    }

    /** Returns whether no snapshot, restore, export or import is running in this process. */
    public boolean isIdle() {
        return admission.isIdle();
    }

    public void snapshotCollection(CollectionName name, SnapshotLocation target) {
        snapshotCollection(name, target, _ -> {});
    }

    /** Writes a snapshot, and then further files into its directory. */
    void snapshotCollection(
            CollectionName name, SnapshotLocation target, StagedDirectory.Content more) {
        requireComplete(name);
        write(
                target,
                snapshot(SnapshotManifest.COLLECTION, List.of(name), this::requireComplete, more));
    }

    /**
     * Writes a snapshot within the admission slot of a restore, and ignores the collection's
     * marker.
     */
    void saveBeforeRestore(
            CollectionName name, SnapshotLocation target, StagedDirectory.Content more) {
        StagedDirectory.write(
                target,
                snapshot(SnapshotManifest.COLLECTION, List.of(name), this::requireReadable, more));
    }

    public void snapshotDatabase(String database, SnapshotLocation target) {
        requireDatabase(database);
        List<CollectionInfo> collections = new ArrayList<>(catalog.listCollections(database));
        // requireComplete judges the marker of an existing collection. Any other marker means that
        // a collection may be missing.
        Set<CollectionName> markerNames =
                collections.stream()
                        .map(info -> RestoreMarker.ofCollection(markers, info.name()).name())
                        .collect(Collectors.toSet());
        collections.removeIf(
                info -> RestoreMarker.isMarker(info) && markerNames.contains(info.name()));
        List<CollectionName> names = collections.stream().map(CollectionInfo::name).toList();
        collections.forEach(RestoreMarker::requireComplete);
        write(target, snapshot(SnapshotManifest.DATABASE, names, this::requireComplete, _ -> {}));
    }

    /** Returns the aliases of a database, which its snapshot does not contain. */
    public List<String> omittedAliases(String database) {
        return List.copyOf(catalog.listAliases(database).keySet());
    }

    private StagedDirectory.Content snapshot(
            String kind,
            List<CollectionName> names,
            Consumer<CollectionName> check,
            StagedDirectory.Content more) {
        return directory -> {
            var members = new ArrayList<SnapshotManifest.Member>();
            for (CollectionName name : names) {
                String file = "collection-" + members.size() + ".data";
                members.add(SnapshotDataFile.write(open(name, check), directory, file));
            }
            new SnapshotManifest(kind, members).write(directory);
            more.writeTo(directory);
        };
    }

    public void exportCollection(CollectionName name, SnapshotLocation target) {
        requireComplete(name);
        write(
                target,
                directory -> ExportFiles.write(open(name, this::requireComplete), directory, json));
    }

    private void write(SnapshotLocation target, StagedDirectory.Content content) {
        admission.run(() -> StagedDirectory.write(target, content));
    }

    /** Checks twice, because a restore can end or start while the collection is opened. */
    private LiveCollection open(CollectionName name, Consumer<CollectionName> check) {
        check.accept(name);
        var collection = new LiveCollection(backend, calls, name);
        check.accept(name);
        return collection;
    }

    private void requireComplete(CollectionName name) {
        requireReadable(name);
        RestoreMarker.ofCollection(markers, name).requireNotBlocking();
    }

    /** Like {@link #requireComplete}, but ignores the collection's own marker. */
    private void requireReadable(CollectionName name) {
        RestoreMarker.requireComplete(catalog.describeCollection(name));
        RestoreMarker.ofDatabase(markers, name.database()).requireNotBlocking();
        if (!catalog.properties(name).containsKey(CollectionProperties.RESTORING)) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "the collection "
                                + name
                                + " is incomplete, because its restore is running or was"
                                + " interrupted. Wait for the restore, repeat it, or delete the"
                                + " collection."));
    }

    public void restoreCollection(CollectionName name, SnapshotLocation from, boolean overwrite) {
        loadCollection(name, from, overwrite, () -> collectionOf(from));
    }

    static SnapshotDataFile collectionOf(SnapshotLocation from) {
        return new SnapshotDataFile(
                from,
                SnapshotManifest.read(from, SnapshotManifest.COLLECTION).collections().getFirst());
    }

    /** Verifies a snapshot, and loads it with a {@link CollectionReplacement}. */
    void replaceCollection(CollectionName name, SnapshotLocation from, LocalSnapshotFiles files) {
        admission.runExclusively(
                name.toString(),
                () -> {
                    CollectionSource source = collectionOf(from);
                    verify(name, source, from);
                    requireReplaceable(name, true);
                    new CollectionReplacement(backend, markers, calls, files, name).run(source);
                });
    }

    public void importCollection(CollectionName name, SnapshotLocation from, boolean overwrite) {
        loadCollection(name, from, overwrite, () -> new ExportFiles(from));
    }

    private void loadCollection(
            CollectionName name,
            SnapshotLocation from,
            boolean overwrite,
            Supplier<CollectionSource> files) {
        admission.runExclusively(
                name.toString(),
                () -> {
                    requireDatabase(name.database());
                    from.requireDirectory();
                    requireReplaceable(name, overwrite);
                    requireNameSupport(name);
                    CollectionSource source = files.get();
                    verify(name, source, from);
                    requireReplaceable(name, overwrite); // verification can take minutes
                    RestoreMarker marker = RestoreMarker.ofCollection(markers, name);
                    marker.create(calls.deadline());
                    try {
                        new CollectionLoader(backend, calls, name, source).load();
                    } catch (RuntimeException failed) {
                        throw rollBack(
                                "collection " + name,
                                marker,
                                failed,
                                () -> {
                                    catalog.dropCollection(name, calls.deadline());
                                    marker.remove(calls.deadline());
                                });
                    }
                    finish(marker);
                });
    }

    public void restoreDatabase(String database, SnapshotLocation from, boolean overwrite) {
        admission.runExclusively(
                database,
                () -> {
                    from.requireDirectory();
                    requireReplaceable(database, overwrite);
                    var sources = new LinkedHashMap<CollectionName, CollectionSource>();
                    for (var member :
                            SnapshotManifest.read(from, SnapshotManifest.DATABASE).collections()) {
                        sources.put(
                                new CollectionName(database, member.name()),
                                new SnapshotDataFile(from, member));
                    }
                    sources.keySet().forEach(this::requireNameSupport);
                    sources.forEach((name, source) -> verify(name, source, from));
                    requireReplaceable(database, overwrite);
                    replaceDatabase(database, sources);
                });
    }

    private void replaceDatabase(String database, Map<CollectionName, CollectionSource> sources) {
        RestoreMarker marker = RestoreMarker.ofDatabase(catalog, database);
        if (sources.containsKey(marker.name())) {
            throw SnapshotRoot.invalid(
                    "snapshot_path",
                    "the snapshot has a collection with the reserved name "
                            + marker.name().collection());
        }
        // The database is emptied and not dropped, so that the marker precedes every change.
        catalog.createDatabase(database, false, calls.deadline());
        marker.create(calls.deadline());
        try {
            for (CollectionInfo old : catalog.listCollections(database)) {
                if (old.name().equals(marker.name())) continue;
                calls.run((_, deadline) -> catalog.dropCollection(old.name(), deadline));
            }
            sources.forEach(
                    (name, source) -> new CollectionLoader(backend, calls, name, source).load());
        } catch (RuntimeException failed) {
            throw rollBack(
                    "database " + database,
                    marker,
                    failed,
                    () -> catalog.dropDatabase(database, calls.deadline()));
        }
        finish(marker);
    }

    private void finish(RestoreMarker marker) {
        try {
            calls.run((_, deadline) -> marker.remove(deadline));
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the data is complete, but the marker collection "
                            + marker.name()
                            + " must still be dropped");
        }
    }

    private void verify(CollectionName name, CollectionSource source, SnapshotLocation from) {
        // The leader may not know the caller's limits, so this applies to every key.
        if (RestoreMarker.recordsAliases(
                name, source.definition().properties().values().keySet())) {
            throw from.invalid(
                    "the property 'aliases' is reserved in a collection with the name "
                            + name
                            + "; restore under another name");
        }
        long rows = source.rowCount();
        requireWithin(from, "vector count", rows, "max_collection_vectors", settings.vectorsMax());
        requireWithin(
                from,
                "vector bytes",
                rows * source.definition().rowVectorBytes(),
                "max_collection_vector_bytes",
                settings.vectorBytesMax());
        source.verify(calls);
        // The load would detect an outdated node only after it has dropped the target.
        if (source instanceof SnapshotDataFile) {
            backend.vectorFields().requireSupport(calls.deadline());
        }
        if (source.definition().hasMultivectorFields())
            catalog.requireFormatLevel(FormatLevel.SCORERS, calls.deadline());
        // Extended rows need the same format level as properties.
        if (!source.definition().properties().isEmpty()
                || (source instanceof SnapshotDataFile data && data.hasExtendedRows()))
            catalog.requirePropertySupport(calls.deadline());
    }

    /** The load would detect an outdated node only after it has dropped the target. */
    private void requireNameSupport(CollectionName name) {
        if (name.formatLevel() > FormatLevel.VECTORS)
            catalog.requireFormatLevel(name.formatLevel(), calls.deadline());
    }

    private static void requireWithin(
            SnapshotLocation from, String what, long value, String limit, long max) {
        if (max > 0 && value > max) {
            throw from.invalid(
                    "collection %s %d would exceed server %s %d"
                            .formatted(what, value, limit, max));
        }
    }

    /** Drops the partial data, and returns an error that says what remains. */
    private static LynseException rollBack(
            String target, RestoreMarker marker, RuntimeException cause, Runnable drop) {
        String outcome =
                "It was dropped, including any data that it had before. Repeat the request.";
        try {
            drop.run();
        } catch (RuntimeException dropFailed) {
            cause.addSuppressed(dropFailed);
            outcome =
                    "It is incomplete and could not be dropped, as the collection %s shows. Repeat the request with overwrite."
                            .formatted(marker.name());
        }
        log.atWarn().addKeyValue("target", target).setCause(cause).log("restore or import failed");
        // Errors such as InvalidArgument and Unavailable promise that nothing was changed.
        if (!(cause instanceof LynseException failed)
                || failed.error() instanceof LynseError.Internal) {
            return new LynseException(
                    new LynseError.Internal(
                            "loading %s failed with an internal error. %s"
                                    .formatted(target, outcome)),
                    cause);
        }
        return new LynseException(
                new LynseError.Conflict(
                        "loading %s failed (%s). %s"
                                .formatted(target, cause.getMessage(), outcome)),
                cause);
    }

    private void requireDatabase(String database) {
        if (!catalog.databaseExists(database)) {
            throw new LynseException(new LynseError.NotFound("database", database));
        }
    }

    private void requireReplaceable(CollectionName name, boolean overwrite) {
        if (!catalog.resolve(name).equals(name))
            throw new LynseException(AliasChange.nameIsAlias(name));
        if (!overwrite && catalog.collectionExists(name)) {
            throw new LynseException(new LynseError.AlreadyExists("collection", name.collection()));
        }
    }

    private void requireReplaceable(String database, boolean overwrite) {
        if (!overwrite && catalog.databaseExists(database)) {
            throw SnapshotRoot.invalid("database_name", "database already exists: " + database);
        }
    }
}
