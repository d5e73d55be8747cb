package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.AliasAction;
import io.lynse.model.AliasChange;
import io.lynse.model.CollectionName;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Creates or replaces a collection from a verified source, so that no failure loses the previous
 * contents. Collections cannot be renamed, so the load has to drop the existing one.
 *
 * <p>The existing collection is first saved as a snapshot file, and its aliases are recorded in the
 * {@link RestoreMarker}. If the load fails, that snapshot is loaded instead. After a crash, the
 * snapshot remains in the collection's list, and the next replacement restores the aliases.
 */
final class CollectionReplacement {
    private static final Logger log = LoggerFactory.getLogger(CollectionReplacement.class);

    private static final String ALIASES = "aliases";

    /** No name contains this character. */
    private static final String SEPARATOR = "/";

    private final Backend backend;
    private final CatalogOperations catalog;
    private final BackendCalls calls;
    private final LocalSnapshotFiles files;
    private final CollectionName name;
    private final RestoreMarker marker;
    private final SortedSet<String> aliases = new TreeSet<>();

    /**
     * Prepares the replacement of one collection.
     *
     * @param unscoped a catalog without the limits of the caller's key, for the marker and aliases
     */
    CollectionReplacement(
            Backend backend,
            CatalogOperations unscoped,
            BackendCalls calls,
            LocalSnapshotFiles files,
            CollectionName name) {
        this.backend = backend;
        this.catalog = unscoped;
        this.calls = calls;
        this.files = files;
        this.name = name;
        this.marker = RestoreMarker.ofCollection(unscoped, name);
    }

    void run(CollectionSource source) {
        catalog.requirePropertySupport(calls.deadline());
        if (!catalog.databaseExists(name.database()))
            catalog.createDatabase(name.database(), false, calls.deadline());
        boolean interrupted =
                catalog.collectionExists(marker.name())
                        && RestoreMarker.isMarker(catalog.describeCollection(marker.name()));
        // After an interrupted load, the collection is incomplete and its snapshot already exists.
        SnapshotFileName previous = !interrupted && catalog.collectionExists(name) ? save() : null;
        try {
            marker.create(calls.deadline());
        } catch (RuntimeException failed) {
            discard(previous);
            throw failed;
        }
        try {
            recordAliases();
        } catch (RuntimeException failed) {
            if (!interrupted) marker.remove(calls.deadline());
            discard(previous);
            throw failed;
        }
        try {
            new CollectionLoader(backend, calls, name, source).loadMarked();
        } catch (RuntimeException failed) {
            throw rollBack(previous, interrupted, failed);
        }
        try {
            finish();
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the data is complete, but its aliases may be missing and the marker collection"
                            + " "
                            + marker.name()
                            + " remains; repeat the request");
        }
        discard(previous);
    }

    private SnapshotFileName save() {
        try {
            return files.create(name).name();
        } catch (LynseException failed) {
            throw new LynseException(
                    new LynseError.Conflict(
                            ("cannot save the collection %s before it is replaced (%s). Nothing was"
                                 + " changed. Repeat the request, or delete the collection first.")
                                    .formatted(name, failed.getMessage())),
                    failed);
        }
    }

    private void recordAliases() {
        String recorded = catalog.properties(marker.name()).get(ALIASES);
        if (recorded != null) aliases.addAll(List.of(recorded.split(SEPARATOR, -1)));
        // A limited key can write the marker's properties, so its scope applies to these names.
        for (String alias : aliases) {
            CollectionName _ =
                    backend.catalog().resolve(new CollectionName(name.database(), alias));
        }
        catalog.listAliases(name.database())
                .forEach(
                        (alias, collection) -> {
                            if (collection.equals(name.collection())) aliases.add(alias);
                        });
        if (aliases.isEmpty()) return;
        Map<String, String> property = Map.of(ALIASES, String.join(SEPARATOR, aliases));
        calls.run(
                (_, deadline) ->
                        catalog.updateProperties(marker.name(), property, List.of(), deadline));
    }

    private void finish() {
        Map<String, String> existing = catalog.listAliases(name.database());
        for (String alias : aliases) {
            // A client may have given the name another use during the load.
            if (existing.containsKey(alias)
                    || catalog.collectionExists(new CollectionName(name.database(), alias)))
                continue;
            var change =
                    new AliasChange(
                            name.database(),
                            List.of(new AliasAction.Create(alias, name.collection())));
            calls.run((_, deadline) -> catalog.changeAliases(change, deadline));
        }
        calls.run((_, deadline) -> marker.remove(deadline));
    }

    /** Returns to the previous state if possible, and returns an error that says what remains. */
    private LynseException rollBack(
            @Nullable SnapshotFileName previous, boolean interrupted, RuntimeException cause) {
        String outcome;
        try {
            if (previous == null) {
                catalog.dropCollection(name, calls.deadline());
                if (!interrupted) marker.remove(calls.deadline());
                outcome = "The collection does not exist.";
            } else {
                CollectionSource saved = SnapshotService.collectionOf(files.files(name, previous));
                new CollectionLoader(backend, calls, name, saved).loadMarked();
                finish();
                discard(previous);
                outcome = "Its previous contents were restored.";
            }
        } catch (RuntimeException rollBackFailed) {
            cause.addSuppressed(rollBackFailed);
            outcome = "The collection is incomplete. Repeat the request.";
            if (previous != null)
                outcome += " The snapshot " + previous + " has its previous contents.";
        }
        log.atWarn().addKeyValue("target", name).setCause(cause).log("restore failed");
        String reason = cause instanceof LynseException ? cause.getMessage() : "internal error";
        return new LynseException(
                new LynseError.Conflict(
                        "loading collection %s failed (%s). %s".formatted(name, reason, outcome)),
                cause);
    }

    private void discard(@Nullable SnapshotFileName previous) {
        if (previous == null) return;
        boolean _ = files.delete(name, previous);
    }
}
