package io.lynse.objectstore.store;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Immutable objects under string keys. Keys are relative to the configured prefix, and use {@code
 * /} as their separator. Thread-safe. All methods block, retry transient failures a few times, and
 * then throw {@link ObjectStoreException}. A failed write or deletion may still take effect.
 */
public interface ObjectStore extends AutoCloseable {
    /** The number of keys that S3 deletes in one request. */
    int DELETE_BATCH_MAX = 1_000;

    /** One element of a listing. */
    record ObjectInfo(String key, long bytes, Instant modified) {}

    /** The bytes of an upload. They are opened again for each part and each retry. */
    interface ObjectContent {
        /** Returns a stream that starts at the offset. */
        InputStream open(long offset) throws IOException;
    }

    /** Stores an object. Readers see all of it or nothing. */
    void put(String key, long bytes, ObjectContent content);

    default void put(String key, byte[] content) {
        put(
                key,
                content.length,
                offset -> new ByteArrayInputStream(content, (int) offset, content.length));
    }

    /**
     * Returns the bytes of an object from the offset to its end. The caller must close the stream.
     */
    InputStream get(String key, long offset);

    /** Like {@link #get(String, long)}, for a caller that reads at most {@code bytes} bytes. */
    default InputStream get(String key, long offset, long bytes) {
        return get(key, offset);
    }

    /** Returns the objects whose keys start with the prefix, sorted by key. */
    List<ObjectInfo> list(String prefix);

    /**
     * Like {@link #list}, in any order and without retaining the listing. The visitor may delete
     * the objects that it has received.
     */
    default void scan(String prefix, Consumer<ObjectInfo> visitor) {
        list(prefix).forEach(visitor);
    }

    /**
     * Returns the distinct names of the next level below a prefix that contain further levels,
     * sorted.
     *
     * @param prefix empty, or ending with {@code /}
     */
    List<String> listDirectories(String prefix);

    /** Deletes an object if it exists. */
    void delete(String key);

    /**
     * Deletes the objects that exist, in any order and with as few requests as the store allows. If
     * the call fails, any subset of the objects may have been deleted.
     */
    default void deleteAll(List<String> keys) {
        keys.forEach(this::delete);
    }

    /**
     * Returns whether the last deletion left the content behind as a noncurrent version, as a
     * versioned bucket does. That content uses space until a lifecycle rule expires it.
     */
    default boolean keepsDeletedVersions() {
        return false;
    }

    /**
     * Returns the full location of a key for messages, such as {@code s3://bucket/prefix/key}. It
     * contains no secret.
     */
    String locate(String key);

    /** Returns why this process must not change the store, as last observed. Never blocks. */
    default Optional<String> readOnlyReason() {
        return Optional.empty();
    }

    /**
     * Checks that this process may delete objects that only its local state shows to be unused. A
     * copy of the data directory has another state.
     *
     * @throws ObjectStoreException if the data directory may be a copy
     */
    default void requireOriginalDirectory(String cluster) {}

    @Override
    void close();
}
