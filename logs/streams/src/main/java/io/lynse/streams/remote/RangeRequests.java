package io.lynse.streams.remote;

import io.lynse.streams.segment.ByteRange;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Combines ranges into requests. */
final class RangeRequests {
    /** Longer requests would leave fewer in flight within the same budget of bytes. */
    static final int COALESCED_BYTES_MAX = 1 << 20;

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
}
