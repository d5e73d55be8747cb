package io.lynse.model.reshard;

import io.lynse.model.row.RowId;

import java.util.List;

/**
 * One page of the keys that a shard group stores for a collection.
 *
 * @param entries in {@link RowId#ORDER}; not empty if there are more
 * @param more whether further keys may follow the last entry
 */
public record KeyHashes(List<Entry> entries, boolean more) {
    /**
     * A key and the hash of its complete state. The hash does not depend on the group that stores
     * the key.
     */
    public record Entry(RowId key, long hash) {}

    public KeyHashes {
        entries = List.copyOf(entries);
        if (more && entries.isEmpty()) {
            throw new IllegalArgumentException("a page that is not the last must have a key");
        }
    }
}
