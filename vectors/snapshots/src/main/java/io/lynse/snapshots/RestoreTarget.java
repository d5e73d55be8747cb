package io.lynse.snapshots;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionDefinition;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionProperties;
import io.lynse.model.Deadline;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.Objects;
import java.util.UUID;

/**
 * Tracks the id of the collection that a {@link CollectionReplacement} may change. The backend
 * addresses collections by name, and another request can delete or re-create the collection at any
 * time. A check and the following call are not atomic.
 */
final class RestoreTarget {
    private final CatalogOperations catalog;
    private final CollectionName name;
    private final @Nullable CollectionId original;

    /** The value of RESTORING. It identifies a collection whose creation has an unknown outcome. */
    private final String token = UUID.randomUUID().toString();

    /** Null if no collection has the name. */
    private @Nullable CollectionId expected;

    /** True from the start of a drop until its effect is seen. */
    private boolean dropping;

    private boolean changedByOthers;

    RestoreTarget(CatalogOperations catalog, CollectionName name) {
        this.catalog = catalog;
        this.name = name;
        this.original = currentId();
        this.expected = original;
    }

    /** Returns the properties with which {@link #replace} must create the collection. */
    Map<String, String> initialProperties() {
        return Map.of(CollectionProperties.RESTORING, token);
    }

    /** Drops the collection and creates an empty one. The call can be retried. */
    void replace(CollectionDefinition definition, Deadline deadline) {
        drop(deadline);
        expected = catalog.createCollection(name, definition, deadline).id();
    }

    void drop(Deadline deadline) {
        requireUnchanged();
        if (expected == null) return;
        dropping = true;
        catalog.dropCollection(name, deadline);
        dropping = false;
        expected = null;
    }

    /** Returns whether the collection from before the replacement still exists. */
    boolean isOriginal() {
        requireUnchanged();
        return original != null && original.equals(expected);
    }

    /** Throws Conflict if another request has deleted or re-created the collection. */
    void requireUnchanged() {
        CollectionId current = currentId();
        if (Objects.equals(current, expected)) return;
        if (current == null ? dropping : hasToken()) {
            dropping = false;
            expected = current;
            return;
        }
        changedByOthers = true;
        throw new LynseException(
                new LynseError.Conflict(
                        "another request has deleted or re-created the collection " + name));
    }

    /** Returns whether {@link #requireUnchanged} has found another request's change. */
    boolean wasChangedByOthers() {
        return changedByOthers;
    }

    private boolean hasToken() {
        return token.equals(catalog.properties(name).get(CollectionProperties.RESTORING));
    }

    private @Nullable CollectionId currentId() {
        catalog.refresh();
        return catalog.databaseExists(name.database()) && catalog.collectionExists(name)
                ? catalog.describeCollection(name).id()
                : null;
    }
}
