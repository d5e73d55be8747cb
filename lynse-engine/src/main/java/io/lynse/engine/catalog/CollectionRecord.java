package io.lynse.engine.catalog;

import io.lynse.model.CollectionInfo;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.index.IndexMode;
import io.lynse.model.index.IndexParameters;

import org.jspecify.annotations.Nullable;

/**
 * The catalog record of a collection.
 *
 * @param indexParameters the parameters that were supplied with the index mode
 * @param created the entry that created the collection
 * @param dimensionFixed the entry whose insert set the dimension, or {@link Lsn#NONE} if the
 *     dimension was declared or is still unknown
 */
public record CollectionRecord(
        CollectionInfo info, IndexParameters indexParameters, Lsn created, Lsn dimensionFixed) {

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
                lsn);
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
                dimensionFixed);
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
                dimensionFixed);
    }
}
