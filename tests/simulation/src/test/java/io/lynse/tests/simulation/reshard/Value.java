package io.lynse.tests.simulation.reshard;

import java.util.SplittableRandom;

/**
 * The state of a row or a blob.
 *
 * @param writer the number of the write that stored the value
 * @param updates how often the value was updated since then
 * @param deleted whether the row has a tombstone
 */
public record Value(long writer, int updates, boolean deleted) {

    long hash(Key key) {
        long state = (writer << 16 | (long) updates << 1 | (deleted ? 1 : 0)) << 32;
        return new SplittableRandom(state + key.id().hashCode() * 2L + key.kind().ordinal())
                .nextLong();
    }
}
