package io.lynse.metadata;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.collection.CollectionDefinition;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.PropertyChange;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.version.FormatLevel;

import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;

/** Decides the commands that define a whole collection or change its properties. */
public final class DefinitionRules {

    /**
     * The maximum size of the properties of all collections. Every coordinator receives the image
     * in one message.
     */
    static final int CLUSTER_BYTES_MAX = 8 << 20;

    private DefinitionRules() {}

    /** Returns why the collection cannot be created, apart from the format level. */
    public static Optional<LynseError> validationError(
            ClusterImage image, CollectionName name, CollectionDefinition definition) {
        if (!image.databases().contains(name.database()))
            return Optional.of(new LynseError.NotFound("database", name.database()));
        if (image.collection(name) != null)
            return Optional.of(new LynseError.AlreadyExists("collection", name.collection()));
        if (image.collectionByAlias(name).isPresent())
            return Optional.of(new LynseError.AlreadyExists("alias", name.collection()));
        return definition
                .spec()
                .shardsError(image.shardsMax())
                .or(() ->
                        growthError(
                                image, CollectionProperties.of(definition.properties()).bytes()));
    }

    static Decision define(
            ClusterImage image, CollectionName name, CollectionDefinition definition) {
        Optional<LynseError> error =
                levelError(image)
                        .or(() -> fieldLevelError(image, definition))
                        .or(() -> validationError(image, name, definition));
        if (error.isPresent()) return Decision.rejected(error.get());
        CollectionSpec spec = definition.spec();
        return Decision.accepted(
                new MetadataRecord.CollectionDeclared(
                        new CollectionImage(
                                new CollectionId(image.nextCollectionId()),
                                name,
                                spec.dimension(),
                                spec.elementType(),
                                spec.description(),
                                definition.indexMode(),
                                json(definition.parameters()),
                                BucketTable.striped(
                                        GroupLayout.groupsForNewCollection(image, spec.shards()),
                                        image.bucketCount()),
                                0,
                                definition.vectorFields(),
                                List.of(),
                                CollectionProperties.of(definition.properties()),
                                new CollectionId(image.nextCollectionId()),
                                null)));
    }

    static Decision changeProperties(
            ClusterImage image, CollectionImage collection, PropertyChange change) {
        CollectionProperties before = collection.properties();
        CollectionProperties after;
        try {
            after = change.applyTo(before);
        } catch (LynseException tooLarge) {
            return Decision.rejected(tooLarge.error());
        }
        if (after.equals(before)) return Decision.noChange();
        return levelError(image)
                .or(() -> growthError(image, after.bytes() - before.bytes()))
                .map(Decision::rejected)
                .orElseGet(() ->
                        Decision.accepted(
                                new MetadataRecord.PropertiesChanged(collection.id(), change)));
    }

    /** The level makes an older version refuse the image instead of dropping the properties. */
    private static Optional<LynseError> levelError(ClusterImage image) {
        if (image.formatLevel() >= FormatLevel.ROW_CHANGES.number()) return Optional.empty();
        return Optional.of(
                new LynseError.Conflict(
                        "collection properties require that every node is confirmed to support"
                                + " them"));
    }

    private static Optional<LynseError> fieldLevelError(
            ClusterImage image, CollectionDefinition definition) {
        if (image.formatLevel() >= VectorField.formatLevel(definition.vectorFields()).number())
            return Optional.empty();
        return Optional.of(
                new LynseError.Conflict(
                        "multivectors require that every node is confirmed to support them"));
    }

    private static Optional<LynseError> growthError(ClusterImage image, long addedBytes) {
        if (addedBytes <= 0) return Optional.empty();
        long total = addedBytes + image.catalog().propertyBytes();
        if (total <= CLUSTER_BYTES_MAX) return Optional.empty();
        return Optional.of(
                LynseError.invalid(
                        "properties",
                        "the properties of all collections of a cluster can have at most "
                                + CLUSTER_BYTES_MAX
                                + " bytes, but this change would leave "
                                + total));
    }

    /** The names are identifiers and the values are finite numbers, so nothing needs escaping. */
    private static String json(IndexParameters parameters) {
        return parameters.byName().entrySet().stream()
                .map(each -> "\"" + each.getKey() + "\":" + each.getValue())
                .collect(Collectors.joining(",", "{", "}"));
    }
}
