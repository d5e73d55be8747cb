package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.version.FormatLevel;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Writes and loads snapshots and exports. A load verifies its whole source before it changes
 * anything. It then runs a {@link CollectionReplacement}.
 */
public final class SnapshotService {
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
        write(target, snapshot(SnapshotManifest.COLLECTION, List.of(name), more));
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
        write(target, snapshot(SnapshotManifest.DATABASE, names, _ -> {}));
    }

    /** Returns the aliases of a database, which its snapshot does not contain. */
    public List<String> omittedAliases(String database) {
        return List.copyOf(catalog.listAliases(database).keySet());
    }

    private StagedDirectory.Content snapshot(
            String kind, List<CollectionName> names, StagedDirectory.Content more) {
        return directory -> {
            var members = new ArrayList<SnapshotManifest.Member>();
            for (CollectionName name : names) {
                String file = "collection-" + members.size() + ".data";
                members.add(SnapshotDataFile.write(open(name), directory, file));
            }
            new SnapshotManifest(kind, members).write(directory);
            more.writeTo(directory);
        };
    }

    public void exportCollection(CollectionName name, SnapshotLocation target) {
        requireComplete(name);
        write(target, directory -> ExportFiles.write(open(name), directory, json));
    }

    private void write(SnapshotLocation target, StagedDirectory.Content content) {
        admission.run(() -> StagedDirectory.write(target, content));
    }

    /** Checks twice, because a restore can end or start while the collection is opened. */
    private LiveCollection open(CollectionName name) {
        requireComplete(name);
        var collection = new LiveCollection(backend, calls, name);
        requireComplete(name);
        return collection;
    }

    private void requireComplete(CollectionName name) {

        RestoreMarker.requireComplete(catalog.describeCollection(name));
        RestoreMarker.ofCollection(markers, name).requireNotBlocking();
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

    private static SnapshotDataFile collectionOf(SnapshotLocation from) {
        return new SnapshotDataFile(
                from,
                SnapshotManifest.read(from, SnapshotManifest.COLLECTION).collections().getFirst());
    }

    /** Verifies a snapshot, and loads it with a {@link CollectionReplacement}. */
    void replaceCollection(CollectionName name, SnapshotLocation from) {
        admission.runExclusively(
                name.toString(),
                () -> {
                    CollectionSource source = collectionOf(from);
                    verify(name, source, from);
                    requireLoadSupport();
                    if (!markers.databaseExists(name.database()))
                        markers.createDatabase(name.database(), false, calls.deadline());
                    replace(name, source, true);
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

                    CollectionSource source = files.get();
                    verify(name, source, from);
                    requireLoadSupport();
                    replace(name, source, overwrite);
                });
    }

    private void replace(CollectionName name, CollectionSource source, boolean overwrite) {
        var replacement = new CollectionReplacement(backend, markers, calls, name);
        // The switch detects every creation that this check misses.
        requireReplaceable(name, overwrite);
        replacement.load(source);
        replacement.commit();
        RestoreMarker marker = RestoreMarker.ofCollection(markers, name);
        try {
            calls.run((_, deadline) -> marker.restoreAliasesAndRemove(name, deadline));
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the data is complete; if the marker collection "
                            + marker.name()
                            + " exists, create the aliases that it lists and drop it");
        }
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

                    sources.forEach((name, source) -> verify(name, source, from));
                    requireReplaceable(database, overwrite);
                    requireLoadSupport();
                    new DatabaseReplacement(backend, markers, calls, database)
                            .run(sources, overwrite);
                });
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
        RemovedVectors.of(source.definition().properties())
                .requireSupportedAt(catalog.enabledFormatLevel());
        long rows = source.rowCount();
        requireWithin(from, "vector count", rows, "max_collection_vectors", settings.vectorsMax());
        requireWithin(
                from,
                "vector bytes",
                rows * source.definition().rowVectorBytes(),
                "max_collection_vector_bytes",
                settings.vectorBytesMax());
        source.verify(calls);
    }

    /**
     * The level prevents a rollback to release 0.4.0, so it is raised only for a verified source.
     */
    private void requireLoadSupport() {
        catalog.requireFormatLevel(FormatLevel.ATOMIC_LOADS, calls.deadline());
    }

    private static void requireWithin(
            SnapshotLocation from, String what, long value, String limit, long max) {
        if (max > 0 && value > max) {
            throw from.invalid(
                    "collection %s %d would exceed server %s %d"
                            .formatted(what, value, limit, max));
        }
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
