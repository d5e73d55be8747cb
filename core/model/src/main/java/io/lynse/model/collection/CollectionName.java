package io.lynse.model.collection;

import io.lynse.model.version.FormatLevel;

/**
 * A collection's full name. Both parts are checked by {@link Names}.
 *
 * @param load 0, or the number of the load that fills a hidden collection for this name. No request
 *     can address a hidden collection.
 */
public record CollectionName(String database, String collection, long load) {
    /** No collection name contains this character. */
    private static final char LOAD_SEPARATOR = ':';

    public CollectionName {
        database = Names.database(database);
        collection = Names.collection(collection);
    }

    public CollectionName(String database, String collection) {
        this(database, collection, 0);
    }

    /** Parses the result of {@link #storedCollection}. Never pass a client's text. */
    public static CollectionName ofStored(String database, String stored) {
        int separator = stored.indexOf(LOAD_SEPARATOR);
        if (separator < 0) return new CollectionName(database, stored);
        return new CollectionName(
                database,
                stored.substring(0, separator),
                Long.parseLong(stored.substring(separator + 1)));
    }

    /** Returns the collection's name as a catalog stores it. */
    public String storedCollection() {
        return isHidden() ? collection + LOAD_SEPARATOR + load : collection;
    }

    public boolean isHidden() {
        return load != 0;
    }

    /** Returns the name that a hidden collection gets when its load is complete. */
    public CollectionName visible() {
        return new CollectionName(database, collection);
    }

    /** Returns the {@link FormatLevel} that is needed to store this name. */
    public FormatLevel formatLevel() {
        return isHidden() ? FormatLevel.ATOMIC_LOADS : Names.formatLevel(collection);
    }

    @Override
    public String toString() {
        return database + "/" + storedCollection();
    }
}
