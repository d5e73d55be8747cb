package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.reshard.CollectionAccess;

import java.util.List;
import java.util.Optional;

/**
 * Decides the switch from a collection to the hidden collection that a snapshot has filled.
 *
 * <p>The result has a new origin, because it shares no rows, id blocks or cached write results with
 * the replaced collection. The replaced generation becomes the source of a finished {@link
 * Resharding}, so it is retired at once, and dropped only after an image with the switch is stored.
 */
public final class LoadRules {
    private LoadRules() {}

    static Decision decideSwitch(
            ClusterImage image, CollectionImage loaded, CollectionSwitch change) {
        if (!loaded.name().isHidden()) return Decision.noChange();
        CollectionName name = loaded.name().visible();
        CollectionImage old = image.collection(name);
        Optional<LynseError> error =
                change.validationError(
                        name,
                        old == null ? null : old.origin(),
                        image.collectionByAlias(name).isPresent());
        if (error.isPresent()) return Decision.rejected(error.get());
        Resharding replacement =
                old == null
                        ? null
                        : new Resharding(
                                Resharding.Phase.UPLOADED,
                                image.metaEpoch() + 1,
                                old.generation(),
                                loaded.generation());
        return Decision.accepted(
                new MetadataRecord.CollectionDeclared(
                        new CollectionImage(
                                loaded.id(),
                                name,
                                loaded.dimension(),
                                loaded.elementType(),
                                loaded.description(),
                                loaded.indexMode(),
                                loaded.indexParameters(),
                                loaded.table(),
                                loaded.nextId(),
                                loaded.vectorFields(),
                                old == null ? List.of() : old.aliases(),
                                loaded.properties(),
                                new CollectionId(image.nextCollectionId()),
                                replacement)));
    }

    /**
     * Returns the switch that restored or recovered metadata lacks, if a group proves that it has
     * happened. The hidden collection may then have acknowledged writes.
     *
     * @param access the access of the collection in any of its groups
     */
    public static Optional<CollectionSwitch> lostSwitch(
            ClusterImage image, CollectionImage collection, CollectionAccess access) {
        if (!collection.name().isHidden() || access.version() <= CollectionAccess.LOADED.version())
            return Optional.empty();
        CollectionName name = collection.name().visible();
        if (image.collectionByAlias(name).isPresent()) return Optional.empty();
        CollectionImage old = image.collection(name);
        // A collection that was created after the load began is not the one that it replaced.
        if (old != null && old.origin().value() > collection.id().value()) return Optional.empty();
        return Optional.of(
                new CollectionSwitch(collection.id(), old == null ? null : old.origin()));
    }

    /** Returns the image after the {@link #lostSwitch}, if there is one. */
    public static ClusterImage withLostSwitch(
            ClusterImage image, CollectionImage collection, CollectionAccess access) {
        Decision decision =
                lostSwitch(image, collection, access)
                        .map(change -> decideSwitch(image, collection, change))
                        .orElse(null);
        return decision instanceof Decision.Accepted(var records)
                ? image.apply(records.getFirst())
                : image;
    }
}
