package io.lynse.streams.remote;

import io.lynse.streams.segment.ByteRange;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Combines ranges into requests, and compares their cost with that of a download. */
final class RangeRequests {
    /** The cost of one of several parallel requests, as bytes of a download. */
    static final int REQUEST_BYTES = 64 << 10;

    private static final int COALESCED_BYTES_MAX = 8 << 20;

    private RangeRequests() {}

    /** Returns ascending ranges that contain the given ones, and the gaps up to a length. */
    static List<ByteRange> coalesce(List<ByteRange> ranges, int gapBytesMax) {
        var sorted = new ArrayList<>(ranges);
        sorted.sort(Comparator.comparingLong(ByteRange::offset));
        var requests = new ArrayList<ByteRange>();
        for (ByteRange next : sorted) {
            ByteRange last = requests.isEmpty() ? null : requests.getLast();
            if (last == null
                    || next.offset() - last.end() > gapBytesMax
                    || next.end() - last.offset() > COALESCED_BYTES_MAX) {
                requests.add(next);
            } else if (next.end() > last.end()) {
                requests.removeLast();
                requests.add(new ByteRange(last.offset(), (int) (next.end() - last.offset())));
            }
        }
        return requests;
    }

    static long cost(List<ByteRange> requests) {
        return requests.stream().mapToLong(each -> (long) REQUEST_BYTES + each.bytes()).sum();
    }

    /**
     * Returns whether requests of this cost are better than a download of the segment. They must
     * cost less than half as much, because a download also serves every later query.
     */
    static boolean beatDownload(long cost, long segmentBytes) {
        return cost < segmentBytes / 2;
    }
}
