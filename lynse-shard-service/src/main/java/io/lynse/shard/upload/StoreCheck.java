package io.lynse.shard.upload;

import java.util.Optional;

/** Asks another member whether it can read remote blocks. */
public interface StoreCheck {
    /**
     * Blocks for at most a few seconds.
     *
     * @param key an object that the member must read, or empty to check only that it has a store
     * @return the member's problem, which is the empty string if it has none; no value if the
     *     member did not answer
     */
    Optional<String> check(String memberUri, String key);
}
