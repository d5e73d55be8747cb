package io.lynse.streams.block;

import com.dynatrace.hash4j.hashing.Hashing;

import io.lynse.events.model.EventId;
import io.lynse.events.model.IdWindowSize;

import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongPredicate;

/**
 * Finds the newest position of an id among consecutive positions, with 6 bytes for each. Not
 * thread-safe.
 *
 * <p>As in the match finder of zlib, each bucket is a chain from its newest position to its oldest.
 * A search stops at the start of the window, so nothing is ever deleted. A link also has 10 bits of
 * its id's hash, so the search for a new id rarely reads a record.
 */
final class IdHashIndex {
    /** The remaining bits of a link hold a distance of up to {@link IdWindowSize#IDS_MAX}. */
    private static final int TAG_BITS = 10;

    private static final int TAG_MASK = (1 << TAG_BITS) - 1;

    /** A sender that chooses its ids must not be able to choose their buckets. */
    private final long seed = ThreadLocalRandom.current().nextLong();

    /**
     * The low 32 bits of each bucket's newest position. After an overflow, an outdated value can
     * join two chains, which only lengthens a search.
     */
    private final int[] heads;

    /** A ring with the tag of each position, and the distance to the next one in its chain or 0. */
    private final int[] links;

    private final long base;
    private long end;

    /**
     * @param capacity the number of newest positions that a search can cover
     * @param start the position of the first id that will be added
     */
    IdHashIndex(int capacity, long start) {
        assert capacity < 1 << (Integer.SIZE - TAG_BITS) : "a distance would not fit in a link";
        heads = new int[Math.ceilDiv(capacity, 2)];
        links = new int[capacity];
        base = start - 1; // An unused head then refers to a position before the first.
        end = start;
    }

    int capacity() {
        return links.length;
    }

    long heapBytes() {
        return (long) Integer.BYTES * (heads.length + links.length);
    }

    /** Adds the id of the next position. */
    void add(EventId id) {
        long hash = hash(id);
        long distance = end - newestIn(bucket(hash));
        links[slot(end)] =
                (distance < links.length ? (int) distance << TAG_BITS : 0)
                        | ((int) hash & TAG_MASK);
        heads[bucket(hash)] = (int) (end++ - base);
    }

    /**
     * Returns the newest position from {@code first} on that has the id, or -1.
     *
     * @param hasId compares the record at a position with the id
     */
    long find(EventId id, long first, LongPredicate hasId) {
        assert end - first <= links.length : "the window is larger than its index";
        long hash = hash(id);
        for (long position = newestIn(bucket(hash)); position >= first; ) {
            int link = links[slot(position)];
            if (((link ^ (int) hash) & TAG_MASK) == 0 && hasId.test(position)) return position;
            if (link >>> TAG_BITS == 0) break;
            position -= link >>> TAG_BITS;
        }
        return -1;
    }

    private long newestIn(int bucket) {
        long last = end - 1;
        return last - Integer.toUnsignedLong((int) (last - base) - heads[bucket]);
    }

    private long hash(EventId id) {
        return Hashing.komihash5_0().hashLongLongToLong(id.high() ^ seed, id.low());
    }

    private int bucket(long hash) {
        return (int) ((hash >>> Integer.SIZE) * heads.length >>> Integer.SIZE);
    }

    private int slot(long position) {
        return (int) (position % links.length);
    }
}
