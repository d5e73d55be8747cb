package io.lynse.engine.catalog;

import io.lynse.model.attachment.RemovedVectors;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.row.ElementType;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Consumer;

/**
 * The catalog record of one generation of a collection.
 *
 * @param indexParameters the parameters that were supplied with the index mode
 * @param created the entry that created the collection
 * @param dimensionFixed the entry whose insert set the dimension, or {@link Lsn#NONE} if the
 *     dimension was declared or is still unknown
 * @param vectorFields the named vector fields, which are kept sorted by name
 * @param blobsAfter the entry before the first blob write, or {@link Lsn#NONE} if there was no such
 *     write
 * @param aliases the other names of the collection in its database, which are kept sorted
 */
public record CollectionRecord(
        CollectionInfo info,
        IndexParameters indexParameters,
        Lsn created,
        Lsn dimensionFixed,
        List<VectorField> vectorFields,
        Lsn blobsAfter,
        List<String> aliases,
        CollectionProperties properties,
        CollectionAccess access) {

    public CollectionRecord {
        aliases = aliases.stream().sorted().toList();
        vectorFields =
                vectorFields.stream().sorted(Comparator.comparing(VectorField::name)).toList();
    }

    /** Creates a record without vector fields, blobs, aliases and properties. */
    public CollectionRecord(
            CollectionInfo info, IndexParameters indexParameters, Lsn created, Lsn dimensionFixed) {
        this(
                info,
                indexParameters,
                created,
                dimensionFixed,
                List.of(),
                Lsn.NONE,
                List.of(),
                CollectionProperties.NONE,
                CollectionAccess.INITIAL);
    }

    /**
     * Returns the record of the hidden collection that stores the blobs, or null if there is none.
     */
    public @Nullable CollectionRecord blobCompanion() {
        if (blobsAfter.equals(Lsn.NONE)) return null;
        var companion =
                new CollectionInfo(
                        BlobCompanion.idFor(info.id()),
                        info.name(),
                        1,
                        ElementType.FLOAT32,
                        null,
                        null);
        return new CollectionRecord(companion, IndexParameters.NONE, blobsAfter, Lsn.NONE);
    }

    public CollectionRecord withBlobsAfter(Lsn lsn) {
        return edit(copy -> copy.blobsAfter = lsn);
    }

    public @Nullable VectorField vectorField(String name) {
        return vectorFields.stream()
                .filter(field -> field.name().equals(name))
                .findFirst()
                .orElse(null);
    }

    /** Adds a field, or replaces the field with the same name. */
    public CollectionRecord withVectorField(VectorField field) {
        var fields = new ArrayList<>(vectorFields);
        fields.removeIf(other -> other.name().equals(field.name()));
        fields.add(field);
        return edit(copy -> copy.vectorFields = fields);
    }

    /**
     * Returns the dimension against which an entry is validated, so that a replayed entry is
     * validated exactly as it was the first time.
     */
    public int dimensionAt(Lsn lsn) {
        return lsn.compareTo(dimensionFixed) <= 0 ? 0 : info.dimension();
    }

    public CollectionRecord withDimension(int dimension, Lsn lsn) {
        return edit(copy -> {
            copy.info =
                    new CollectionInfo(
                            info.id(),
                            info.name(),
                            dimension,
                            info.elementType(),
                            info.description(),
                            info.indexMode());
            copy.dimensionFixed = lsn;
        });
    }

    public CollectionRecord withDescription(String description) {
        return edit(copy ->
                copy.info =
                        new CollectionInfo(
                                info.id(),
                                info.name(),
                                info.dimension(),
                                info.elementType(),
                                description,
                                info.indexMode()));
    }

    public CollectionRecord withIndex(@Nullable IndexMode mode, IndexParameters parameters) {
        return edit(copy -> {
            copy.info =
                    new CollectionInfo(
                            info.id(),
                            info.name(),
                            info.dimension(),
                            info.elementType(),
                            info.description(),
                            mode);
            copy.indexParameters = parameters;
        });
    }

    CollectionRecord withAliases(List<String> names) {
        return edit(copy -> copy.aliases = names);
    }

    public CollectionRecord withProperties(CollectionProperties changed) {
        return edit(copy -> copy.properties = changed);
    }

    public RemovedVectors removedVectors() {
        return RemovedVectors.of(properties);
    }

    /** Drops the definitions and indexes of the {@link #removedVectors}. */
    public CollectionRecord withoutRemovedVectors() {
        RemovedVectors removed = removedVectors();
        var rest = edit(copy -> copy.vectorFields = removed.remaining(vectorFields));
        return removed.hasMain() ? rest.withIndex(IndexMode.DEFAULT, IndexParameters.NONE) : rest;
    }

    public CollectionRecord withAccess(CollectionAccess changed) {
        return edit(copy -> copy.access = changed);
    }

    CollectionRecord visible() {
        return edit(copy ->
                copy.info =
                        new CollectionInfo(
                                info.id(),
                                info.name().visible(),
                                info.dimension(),
                                info.elementType(),
                                info.description(),
                                info.indexMode()));
    }

    private CollectionRecord edit(Consumer<Builder> change) {
        var copy = new Builder();
        change.accept(copy);
        return copy.build();
    }

    /** A mutable copy of the components that can change. */
    private final class Builder {
        CollectionInfo info = info();
        IndexParameters indexParameters = indexParameters();
        Lsn dimensionFixed = dimensionFixed();
        List<VectorField> vectorFields = vectorFields();
        Lsn blobsAfter = blobsAfter();
        List<String> aliases = aliases();
        CollectionProperties properties = properties();
        CollectionAccess access = access();

        CollectionRecord build() {
            return new CollectionRecord(
                    info,
                    indexParameters,
                    created,
                    dimensionFixed,
                    vectorFields,
                    blobsAfter,
                    aliases,
                    properties,
                    access);
        }
    }
}
