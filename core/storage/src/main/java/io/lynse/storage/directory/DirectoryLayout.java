package io.lynse.storage.directory;

/** Names of the main parts of a data directory. */
public final class DirectoryLayout {

    /** The directory of the write-ahead log. */
    public static final String LOG = "log";

    /** The catalog file of the last checkpoint. */
    public static final String CATALOG = "catalog";

    /** The directory that contains one directory per collection, named by its id. */
    public static final String COLLECTIONS = "collections";

    private DirectoryLayout() {}
}
