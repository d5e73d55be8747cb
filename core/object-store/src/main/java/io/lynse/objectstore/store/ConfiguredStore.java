package io.lynse.objectstore.store;

import java.time.Duration;
import java.util.Optional;

/**
 * The object store of a process, and the settings for its use. Every service has this bean.
 *
 * @param store empty if neither a bucket nor a directory is configured
 * @param uploadInterval the longest time between a write and the start of its upload
 * @param gracePeriod how long garbage collection keeps an object that is no longer needed
 * @param cacheBytes the maximum size of the disk cache for log segments
 */
public record ConfiguredStore(
        Optional<ObjectStore> store, Duration uploadInterval, Duration gracePeriod, long cacheBytes)
        implements AutoCloseable {

    /** No store, with the default settings. */
    public static final ConfiguredStore NONE =
            new ConfiguredStore(
                    Optional.empty(), Duration.ofSeconds(60), Duration.ofHours(24), 10L << 30);

    public ConfiguredStore {
        if (!uploadInterval.isPositive()) {
            throw new IllegalArgumentException(
                    "the upload interval must be above 0: " + uploadInterval);
        }
        if (gracePeriod.isNegative()) {
            throw new IllegalArgumentException(
                    "the grace period must not be negative: " + gracePeriod);
        }
        if (cacheBytes < 0) {
            throw new IllegalArgumentException(
                    "the segment cache size must not be negative: " + cacheBytes);
        }
    }

    /** Returns a store with the default settings. */
    public static ConfiguredStore of(ObjectStore store) {
        return new ConfiguredStore(
                Optional.of(store), NONE.uploadInterval, NONE.gracePeriod, NONE.cacheBytes);
    }

    @Override
    public void close() {
        store.ifPresent(ObjectStore::close);
    }
}
