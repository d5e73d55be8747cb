package io.lynse.storage.dataset;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.wire.v1.CatalogState;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.BooleanSupplier;

/**
 * Decodes the entries and the catalog of a {@link Dataset}, works on its files while they are
 * closed, and opens it. A store opens the dataset again after it installs a checkpoint.
 */
public interface DatasetFormat {

    /**
     * Returns whether this version can decode the entry type. If the log contains another type, the
     * store fails.
     */
    boolean supports(int type, int version);

    /**
     * Decodes a payload without reading any state. A malformed payload gives an invalid operation,
     * not an exception.
     */
    DecodedEntry decodeEntry(int type, int version, ByteBuffer payload);

    /**
     * Returns whether this format stores the collection {@link StoredCollection#RESERVED_ID}. If it
     * does not, a directory that has this collection is refused.
     */
    default boolean storesReservedCollection() {
        return false;
    }

    /** Throws if a newer version of Lynse wrote the dataset's files. Changes no file. */
    default void requireSupported(DataDirectory directory) throws IOException {}

    /** Returns the catalog of a new data directory. */
    DatasetCatalog emptyCatalog();

    /**
     * Reads what {@link DatasetCatalog#writeTo} wrote. Storage reports any exception as corruption.
     */
    DatasetCatalog decodeCatalog(CatalogState state);

    /**
     * Opens the collections of the catalog, and deletes directories that the catalog does not list.
     * A collection that cannot be opened becomes unavailable and does not affect the others.
     *
     * @param flushed the {@link DatasetFiles#flushedLsn} of each collection, from the catalog file
     */
    Dataset open(DataDirectory directory, DatasetCatalog catalog, Map<CollectionId, Lsn> flushed);

    /**
     * Restores a pinned commit in the directory of a collection that was copied from a running
     * node.
     *
     * @param committed the last committed entry of the copied log
     */
    void restoreCommit(Path directory, long generation, Lsn committed);

    /** Deletes the directory of a collection, if it exists. */
    void deleteDirectory(Path directory);

    /**
     * Reads all files of a collection in a received checkpoint, and throws if any is corrupt.
     *
     * @param cancelled ends the verification early
     */
    void verifyDirectory(
            Path directory,
            DatasetCatalog catalog,
            CollectionId id,
            Lsn flushed,
            BooleanSupplier cancelled)
            throws IOException;
}
