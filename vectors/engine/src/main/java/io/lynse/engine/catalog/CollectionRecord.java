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
        return new CollectionRecord(
                info,
                indexParameters,
                created,
                dimensionFixed,
                vectorFields,
                lsn,
                aliases,
                properties,
                access);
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
        return new CollectionRecord(
                info,
                indexParameters,
                created,
                dimensionFixed,
                fields,
                blobsAfter,
                aliases,
                properties,
                access);
    }

    /**
     * Returns the dimension against which an entry is validated, so that a replayed entry is
     * validated exactly as it was the first time.
     */
    public int dimensionAt(Lsn lsn) {
        return lsn.compareTo(dimensionFixed) <= 0 ? 0 : info.dimension();
    }

    public CollectionRecord withDimension(int dimension, Lsn lsn) {
        return new CollectionRecord(
                new CollectionInfo(
                        info.id(),
                        info.name(),
                        dimension,
                        info.elementType(),
                        info.description(),
                        info.indexMode()),
                indexParameters,
                created,
                lsn,
                vectorFields,
                blobsAfter,
                aliases,
                properties,
                access);
    }

    public CollectionRecord withDescription(String description) {
        return new CollectionRecord(
                new CollectionInfo(
                        info.id(),
                        info.name(),
                        info.dimension(),
                        info.elementType(),
                        description,
                        info.indexMode()),
                indexParameters,
                created,
                dimensionFixed,
                vectorFields,
                blobsAfter,
                aliases,
                properties,
                access);
    }

    public CollectionRecord withIndex(@Nullable IndexMode mode, IndexParameters parameters) {
        return new CollectionRecord(
                new CollectionInfo(
                        info.id(),
                        info.name(),
                        info.dimension(),
                        info.elementType(),
                        info.description(),
                        mode),
                parameters,
                created,
                dimensionFixed,
                vectorFields,
                blobsAfter,
                aliases,
                properties,
                access);
    }

    CollectionRecord withAliases(List<String> names) {
        return new CollectionRecord(
                info,
                indexParameters,
                created,
                dimensionFixed,
                vectorFields,
                blobsAfter,
                names,
                properties,
                access);
    }

    public CollectionRecord withProperties(CollectionProperties changed) {
        return new CollectionRecord(
                info,
                indexParameters,
                created,
                dimensionFixed,
                vectorFields,
                blobsAfter,
                aliases,
                changed,
                access);
    }

    public RemovedVectors removedVectors() {
        return RemovedVectors.of(properties);
    }

    /** Drops the definitions and indexes of the {@link #removedVectors}. */
    public CollectionRecord withoutRemovedVectors() {
        RemovedVectors removed = removedVectors();
        var rest =
                new CollectionRecord(
                        info,
                        indexParameters,
                        created,
                        dimensionFixed,
                        removed.remaining(vectorFields),
                        blobsAfter,
                        aliases,
                        properties,
                        access);
        return removed.hasMain() ? rest.withIndex(IndexMode.DEFAULT, IndexParameters.NONE) : rest;
    }

    public CollectionRecord withAccess(CollectionAccess changed) {
        return new CollectionRecord(
                info,
                indexParameters,
                created,
                dimensionFixed,
                vectorFields,
                blobsAfter,
                aliases,
                properties,
                changed);
    }

    CollectionRecord visible() {
        return new CollectionRecord(
                new CollectionInfo(
                        info.id(),
                        info.name().visible(),
                        info.dimension(),
                        info.elementType(),
                        info.description(),
                        info.indexMode()),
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
