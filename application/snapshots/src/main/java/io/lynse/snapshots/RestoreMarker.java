package io.lynse.snapshots;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.AliasAction;
import io.lynse.model.collection.AliasChange;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.ElementType;

import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * An empty collection that exists while a database restore switches its collections. It blocks
 * snapshots and exports.
 *
 * <p>Releases up to 0.4.0 also left markers of single collections, which the next load removes.
 * Such a marker blocks nothing if it only preserves the aliases of the collection.
 */
public final class RestoreMarker {
    /** The property with the aliases that a replacement must create again. */
    private static final String ALIASES = "aliases";

    /** The property of a marker that does not block snapshots. */
    private static final String REPLACEMENT = "replacement";

    private static final String NAME = "restore-incomplete";
    private static final String DESCRIPTION = "A restore or import is running or was interrupted";
    private static final int PREFIX_LENGTH_MAX = 96;
    private static final CollectionSpec SPEC =
            new CollectionSpec(0, ElementType.FLOAT32, DESCRIPTION);

    private final CatalogOperations catalog;
    private final CollectionName name;

    private RestoreMarker(CatalogOperations catalog, CollectionName name) {
        this.catalog = catalog;
        this.name = name;
    }

    static RestoreMarker ofDatabase(CatalogOperations catalog, String database) {
        return new RestoreMarker(catalog, new CollectionName(database, NAME));
    }

    static RestoreMarker ofCollection(CatalogOperations catalog, CollectionName target) {
        String prefix = target.collection();
        if (prefix.length() > PREFIX_LENGTH_MAX) {
            boolean splitsPair = Character.isLowSurrogate(prefix.charAt(PREFIX_LENGTH_MAX));
            int end = splitsPair ? PREFIX_LENGTH_MAX - 1 : PREFIX_LENGTH_MAX;
            prefix = prefix.substring(0, end) + Integer.toHexString(prefix.hashCode());
        }
        return new RestoreMarker(
                catalog, new CollectionName(target.database(), prefix + "-" + NAME));
    }

    CollectionName name() {
        return name;
    }

    /** Returns whether a collection is a marker, and not a user's collection with such a name. */
    static boolean isMarker(CollectionInfo collection) {
        return DESCRIPTION.equals(collection.description());
    }

    /** Returns whether the properties could make a later restore create aliases. */
    public static boolean recordsAliases(CollectionName collection, Set<?> propertyKeys) {
        return collection.collection().endsWith("-" + NAME) && propertyKeys.contains(ALIASES);
    }

    boolean exists() {
        return catalog.collectionExists(name) && isMarker(catalog.describeCollection(name));
    }

    boolean blocksSnapshots() {
        return exists() && !catalog.properties(name).containsKey(REPLACEMENT);
    }

    void create(Deadline deadline) {
        requireNameAvailable();
        CollectionInfo _ = catalog.openCollection(name, SPEC, false, deadline);
    }

    /**
     * Creates the aliases that the marker of a collection has preserved, and removes the marker.
     */
    void restoreAliasesAndRemove(CollectionName target, Deadline deadline) {
        if (!exists()) return;
        Map<String, String> existing = catalog.listAliases(name.database());
        for (String alias : catalog.properties(name).getOrDefault(ALIASES, "").split("/", -1)) {
            // A client may have given the name another use.
            if (alias.isEmpty()
                    || existing.containsKey(alias)
                    || catalog.collectionExists(new CollectionName(name.database(), alias)))
                continue;
            var create = new AliasAction.Create(alias, target.collection());
            catalog.changeAliases(new AliasChange(name.database(), List.of(create)), deadline);
        }
        remove(deadline);
    }

    private void requireNameAvailable() {
        if (!catalog.collectionExists(name) || exists()) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "a restore needs the collection name "
                                + name
                                + " for its marker."
                                + " Restore under another name, or drop that collection."));
    }

    void remove(Deadline deadline) {
        catalog.dropCollection(name, deadline);
    }

    /** Refuses to copy data that is marked as incomplete. */
    void requireNotBlocking() {
        if (blocksSnapshots()) requireComplete(catalog.describeCollection(name));
    }

    static void requireComplete(CollectionInfo collection) {
        if (!isMarker(collection)) return;
        throw new LynseException(
                new LynseError.Conflict(
                        "the collection "
                                + collection.name()
                                + " marks a restore or import that is running or was interrupted."
                                + " Wait for it, repeat it with overwrite, or drop the marker."));
    }
}
