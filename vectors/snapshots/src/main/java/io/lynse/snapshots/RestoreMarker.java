package io.lynse.snapshots;

import io.lynse.backend.CatalogOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionInfo;
import io.lynse.model.CollectionName;
import io.lynse.model.CollectionSpec;
import io.lynse.model.Deadline;
import io.lynse.model.ElementType;

/**
 * An empty collection that exists while a restore or an import is incomplete. It is stored and
 * replicated like the restored data, so a crash cannot leave a partial collection unmarked.
 */
final class RestoreMarker {
    private static final String NAME = "restore-incomplete";
    private static final String DESCRIPTION = "A restore or import is running or was interrupted";
    private static final int PREFIX_LENGTH_MAX = 96;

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

    void create(Deadline deadline) {
        var spec = new CollectionSpec(0, ElementType.FLOAT32, DESCRIPTION);
        if (catalog.collectionExists(name) && !isMarker(catalog.describeCollection(name))) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "a restore needs the collection name "
                                    + name
                                    + " for its marker."
                                    + " Restore under another name, or drop that collection."));
        }
        CollectionInfo _ = catalog.openCollection(name, spec, false, deadline);
    }

    void remove(Deadline deadline) {
        catalog.dropCollection(name, deadline);
    }

    /** Refuses to copy data that is marked as incomplete. */
    void requireAbsent() {
        if (catalog.collectionExists(name)) requireComplete(catalog.describeCollection(name));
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
