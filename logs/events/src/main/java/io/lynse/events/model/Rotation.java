package io.lynse.events.model;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * Spreads the requests of a busy host over the shard groups. The rotation of a request is the
 * number of groups by which all its parts move. The events of one host therefore stay together and
 * in order, and the request needs no additional log entry.
 *
 * <p>The rotation depends only on the request's key and parts, which a retry repeats. The rule must
 * not change, because coordinators of different versions must agree on it.
 */
public final class Rotation {
    /**
     * A request below both limits stays in the groups of its hosts. A quiet host thus keeps its
     * order across requests, and does not create small segments in every group.
     */
    public static final int EVENTS_MIN = 50;

    static final int BYTES_MIN = 64 << 10;

    /**
     * Events stay in the groups of their hosts while any group has this many streams. A spread
     * stream costs a memtable and segments in every group, and counts toward each group's {@link
     * StreamLimit}. The value must not change, because it decides which group recognizes a repeated
     * Loki entry.
     */
    public static final int CROWDED_STREAMS = 500;

    /** A request is skewed if one group has more than this multiple of the others' average. */
    private static final int SKEW_FACTOR = 2;

    private Rotation() {}

    /** Returns the rotation of a request, from 0 to below the number of groups. */
    public static int of(Ingest ingest, IngestRouting routing) {
        // Only the group that has stored an id recognizes it, and it can return in any request.
        if (!ingest.rotatable()
                || ingest.parts().stream().anyMatch(IngestPart::hasIds)
                || !spreads(ingest.parts(), routing)) return 0;
        long hash = ByteBuffer.wrap(ingest.key().streamWriteId("rotation")).getLong();
        return Math.floorMod(hash, routing.groups());
    }

    /**
     * Returns whether a request should leave its home groups. A group that was added later is no
     * host's home group, so in a cluster that has grown, every large request is skewed.
     */
    public static boolean spreads(List<IngestPart> parts, IngestRouting routing) {
        boolean hasGrown = routing.groups() > routing.counts().initial();
        return isSkewed(parts, routing.groups(), hasGrown ? 0 : SKEW_FACTOR);
    }

    /** Returns whether the parts are large, and load one group much more than the others. */
    private static boolean isSkewed(List<IngestPart> parts, int groupCount, int factor) {
        long[] events = new long[groupCount];
        long[] bytes = new long[groupCount];
        for (IngestPart part : parts) {
            for (IngestPart.StreamEvents stream : part.streams()) {
                events[part.shard() % groupCount] += stream.count();
                bytes[part.shard() % groupCount] += stream.expandedBytes();
            }
        }
        return isSkewed(events, EVENTS_MIN, factor) || isSkewed(bytes, BYTES_MIN, factor);
    }

    private static boolean isSkewed(long[] loads, long loadMin, int factor) {
        long largest = 0;
        long total = 0;
        for (long load : loads) {
            largest = Math.max(largest, load);
            total += load;
        }
        return largest >= loadMin && largest * (loads.length - 1) > factor * (total - largest);
    }
}
