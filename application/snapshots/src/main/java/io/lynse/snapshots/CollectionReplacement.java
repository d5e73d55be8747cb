package io.lynse.snapshots;

import io.lynse.backend.Backend;
import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Objects;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Creates or replaces a collection from a verified source. It fills a hidden collection, and then
 * switches the name atomically. Until then, the existing collection serves all requests.
 */
final class CollectionReplacement {
    private static final Logger log = LoggerFactory.getLogger(CollectionReplacement.class);

    private final Backend backend;
    private final CatalogOperations catalog;
    private final BackendCalls calls;
    private final CollectionName name;
    private final CollectionName hidden;
    private final @Nullable CollectionId replaced;
    private @Nullable CollectionId loaded;
    private long loadedRows;

    /**
     * Prepares to replace the collection that has the name now, if there is one.
     *
     * @param unscoped a catalog without the limits of the caller's key, which the load checks
     */
    CollectionReplacement(
            Backend backend, CatalogOperations unscoped, BackendCalls calls, CollectionName name) {
        this.backend = backend;
        this.catalog = unscoped;
        this.calls = calls;
        this.name = name;
        long load = ThreadLocalRandom.current().nextLong(1, Long.MAX_VALUE);
        this.hidden = new CollectionName(name.database(), name.collection(), load);
        catalog.refresh();
        this.replaced = currentId();
    }

    private @Nullable CollectionId currentId() {
        return catalog.collectionExists(name) ? catalog.describeCollection(name).id() : null;
    }

    /** Fills the hidden collection, and removes it after a failure. */
    void load(CollectionSource source) {
        try {
            loaded = new CollectionLoader(backend, calls, hidden, source).load(shards(source));
            loadedRows = source.rowCount();
        } catch (RuntimeException failed) {
            boolean _ = abandon();
            throw unchanged(failed);
        }
    }

    /** A replaced collection keeps its width. A new one gets the width of its source. */
    private int shards(CollectionSource source) {
        return catalog.collectionExists(name)
                ? catalog.shardCount(name)
                : Math.min(source.definition().spec().shards(), catalog.shardsMax());
    }

    /** Throws if {@link #commit} would be refused now, apart from an alias with the name. */
    void requireCommittable() {
        var change = new CollectionSwitch(Objects.requireNonNull(loaded), replaced);
        try {
            var error = change.validationError(name, currentId(), false);
            if (error.isPresent()) throw new LynseException(error.get());
            calls.run((_, deadline) -> requireAllRows(deadline));
        } catch (LynseException failed) {
            throw unchanged(failed);
        }
    }

    /** A forced promotion or the restore of a group can lose rows until the switch. */
    private void requireAllRows(Deadline deadline) {
        long rows = backend.reads().stats(hidden, false, BackendCalls.strong(), deadline).rows();
        if (rows == loadedRows) return;
        throw new LynseException(
                new LynseError.Conflict("%d of %d rows were stored".formatted(rows, loadedRows)));
    }

    /** Makes the loaded collection visible. */
    void commit() {
        var change = new CollectionSwitch(Objects.requireNonNull(loaded), replaced);
        try {
            calls.run((_, deadline) -> {
                // An earlier attempt may already have switched.
                if (catalog.collectionExists(hidden)) requireAllRows(deadline);
                catalog.switchCollection(change, deadline);
            });
        } catch (LynseException failed) {
            // A switch with a lost response can take effect until the load is abandoned.
            if (abandon() && !mayBeVisible()) throw unchanged(failed);
            throw new LynseException(
                    new LynseError.OutcomeUnknown(
                            "the switch of collection %s was not confirmed (%s). The collection has either its previous or the loaded contents, completely. Read it to check."
                                    .formatted(name, failed.getMessage())),
                    failed);
        }
    }

    /** Removes the hidden collection. Returns false if that is left to the background cleanup. */
    boolean abandon() {
        try {
            catalog.abandonLoad(hidden, calls.deadline());
            return true;
        } catch (LynseException failed) {
            log.atWarn()
                    .addKeyValue("target", name)
                    .addKeyValue("reason", failed.getMessage())
                    .log("the data of a failed load will be removed in the background");
            return false;
        }
    }

    private boolean mayBeVisible() {
        try {
            return catalog.describeCollection(name).generation().equals(loaded);
        } catch (LynseException failed) {
            return !(failed.error() instanceof LynseError.NotFound);
        }
    }

    private LynseException unchanged(RuntimeException cause) {
        log.atWarn().addKeyValue("target", name).setCause(cause).log("restore or import failed");
        String message =
                "loading collection %s failed (%s). The load did not change the collection.";
        boolean expected =
                cause instanceof LynseException failed
                        && !(failed.error() instanceof LynseError.Internal);
        return new LynseException(
                expected
                        ? new LynseError.Conflict(message.formatted(name, cause.getMessage()))
                        : new LynseError.Internal(message.formatted(name, "internal error")),
                cause);
    }
}
