package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.AliasAction;
import io.lynse.model.AliasChange;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionProperties;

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
 * snapshot remains in the collection's list, and the next replacement restores the aliases. If
 * another request deletes or re-creates the collection, the replacement stops without a rollback.
 */
final class CollectionReplacement {
    private static final Logger log = LoggerFactory.getLogger(CollectionReplacement.class);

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
        var target = new RestoreTarget(backend.catalog(), name);
        boolean exists = catalog.collectionExists(name);
        // After an interrupted load, the collection is incomplete and its snapshot already exists.
        boolean saves =
                exists && !catalog.properties(name).containsKey(CollectionProperties.RESTORING);
        // A failure must not remove an earlier marker that still has a purpose.
        boolean keepsMarker = saves ? marker.blocksSnapshots() : marker.exists();
        boolean hadMarker = marker.exists();
        SnapshotFileName previous = saves ? save() : null;
        try {
            marker.createForReplacement(calls.deadline());
        } catch (RuntimeException failed) {
            discard(previous);
            throw failed;
        }
        try {
            recordAliases();
        } catch (RuntimeException failed) {
            if (!hadMarker) marker.remove(calls.deadline());
            discard(previous);
            throw failed;
        }
        try {
            load(source, target);
        } catch (RuntimeException failed) {
            throw rollBack(target, previous, keepsMarker, failed);
        }
        try {
            restoreAliases();
            removeMarker();
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the data is complete, but its aliases may be missing and the marker collection"
                            + " "
                            + marker.name()
                            + " remains; repeat the request");
        }
        discard(previous);
    }

    private void load(CollectionSource source, RestoreTarget target) {
        new CollectionLoader(backend, calls, name, source, target).load();
        calls.run((_, _) -> target.requireUnchanged());
    }

    private SnapshotFileName save() {
        try {
            return files.saveBeforeRestore(name).name();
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
        String recorded = catalog.properties(marker.name()).get(RestoreMarker.ALIASES);
        if (recorded != null) aliases.addAll(List.of(recorded.split(SEPARATOR, -1)));
        catalog.listAliases(name.database())
                .forEach(
                        (alias, collection) -> {
                            if (collection.equals(name.collection())) aliases.add(alias);
                        });
        if (aliases.isEmpty()) return;
        Map<String, String> property =
                Map.of(RestoreMarker.ALIASES, String.join(SEPARATOR, aliases));
        calls.run(
                (_, deadline) ->
                        catalog.updateProperties(marker.name(), property, List.of(), deadline));
    }

    private void restoreAliases() {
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
    }

    private void removeMarker() {
        calls.run((_, deadline) -> marker.remove(deadline));
    }

    /** Returns to the previous state, and describes that state. */
    private String undo(
            RestoreTarget target, @Nullable SnapshotFileName previous, boolean keepsMarker) {
        if (calls.get((_, _) -> target.isOriginal())) {
            restoreAliases();
            if (!keepsMarker) removeMarker();
            // A drop with an unknown outcome can take effect until a later change is committed.
            if (calls.get((_, _) -> target.isOriginal())) {
                discard(previous);
                return "The collection was not changed.";
            }
        }
        if (previous == null) {
            calls.run((_, deadline) -> target.drop(deadline));
            if (!keepsMarker) removeMarker();
            return "The collection does not exist.";
        }
        load(SnapshotService.collectionOf(files.files(name, previous)), target);
        restoreAliases();
        if (!keepsMarker) removeMarker();
        discard(previous);
        return "Its previous contents were restored.";
    }

    /** Returns to the previous state if possible, and returns an error that says what remains. */
    private LynseException rollBack(
            RestoreTarget target,
            @Nullable SnapshotFileName previous,
            boolean keepsMarker,
            RuntimeException cause) {
        String outcome;
        try {
            outcome = undo(target, previous, keepsMarker);
        } catch (RuntimeException rollBackFailed) {
            cause.addSuppressed(rollBackFailed);
            outcome =
                    target.wasChangedByOthers()
                            ? "It was deleted or re-created meanwhile, and was not rolled back. If"
                                    + " no other restore is running, delete the marker collection "
                                    + marker.name()
                                    + "."
                            : "The collection may be incomplete. Repeat the request.";
            if (previous != null)
                outcome += " The snapshot " + previous + " has the previous contents.";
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
