package io.lynse.storage.dataset;

/** Limits the read rate of a background scrub. */
public interface ScrubRateLimiter {

    /**
     * Blocks until the scrub may read the given number of bytes.
     *
     * @return false if the scrub should stop
     */
    boolean acquire(long bytes);
}
