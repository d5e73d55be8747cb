package io.lynse.coordinator.collection;

import io.lynse.metadata.CollectionImage;
import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.reshard.CollectionAccess;

/**
 * One change that makes a primary's catalog match the cluster metadata. Every repair is idempotent.
 */
public sealed interface CatalogRepair {

    record CreateDatabase(String database) implements CatalogRepair {}

    /**
     * Drops a database.
     *
     * @param idLimit the next collection id when the drop was decided; collections with this id or
     *     a higher one are kept
     */
    record DropDatabase(String database, long idLimit) implements CatalogRepair {}

    record Create(CollectionImage collection) implements CatalogRepair {}

    record Drop(CollectionId collection) implements CatalogRepair {}

    record SetAccess(CollectionId collection, CollectionAccess access) implements CatalogRepair {}

    record SetIndex(CollectionImage collection) implements CatalogRepair {}

    /** Creates a named vector field, or sets its index. */
    record DefineVectorField(CollectionId collection, VectorField field) implements CatalogRepair {}

    record SetDescription(CollectionImage collection, String description)
            implements CatalogRepair {}

    record RemoveVectors(CollectionId collection, RemovedVectors removed)
            implements CatalogRepair {}
}
