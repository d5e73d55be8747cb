package io.lynse.streams.segment;

import io.lynse.query.source.ChunkReader;
import io.lynse.query.source.EventChunk;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Records, in the key of a segment's object, long periods in which the segment has no event. A few
 * wrong timestamps stretch the segment's time range over years, but a query within a gap skips it.
 *
 * <p>A gap is {@code -gFIRST_LAST}, in inclusive Unix seconds, before the first hyphen of the
 * object's name. Every release stores and replicates a key unchanged, and parses only the two ends
 * of the name. The manifest is no alternative: release 0.4.0 encodes it again to compute its
 * checksum.
 */
public final class TimeGaps {
    /** Keeps the name far below the 255 bytes that a file system allows. */
    private static final int GAPS_MAX = 4;

    private static final long GAP_SECONDS_MIN = 600;
    private static final Pattern GAP = Pattern.compile("-g(-?\\d{1,10})_(-?\\d{1,10})");

    private record Gap(long first, long last) {
        /** Returns the length in relation to the distance from the typical time. */
        double weight(long typical) {
            long distance = Math.min(Math.abs(first - typical), Math.abs(last - typical));
            return (double) (last - first) / Math.max(distance, GAP_SECONDS_MIN);
        }
    }

    private TimeGaps() {}

    /**
     * Returns the key with the gaps of a segment that is not empty. Reads the times of its chunks.
     */
    public static String addTo(String key, List<? extends EventChunk> chunks) {
        int hyphen = key.indexOf('-', key.lastIndexOf('/') + 1);
        var gaps = new StringBuilder();
        for (Gap gap : find(chunks))
            gaps.append("-g").append(gap.first).append('_').append(gap.last);
        return new StringBuilder(key).insert(hyphen < 0 ? key.length() : hyphen, gaps).toString();
    }

    /** Returns whether a gap in the key contains the whole inclusive range. */
    static boolean cover(String key, long minTimeNanos, long maxTimeNanos) {
        Matcher gap = GAP.matcher(key).region(key.lastIndexOf('/') + 1, key.length());
        while (gap.find()) {
            if (Long.parseLong(gap.group(1)) <= second(minTimeNanos)
                    && second(maxTimeNanos) <= Long.parseLong(gap.group(2))) return true;
        }
        return false;
    }

    private static List<Gap> find(List<? extends EventChunk> chunks) {
        long[] sample = seconds(chunks.get(chunks.size() / 2));
        Arrays.sort(sample);
        long typical = sample[sample.length / 2];
        List<LongSummaryStatistics> buckets = histogram(chunks, typical);
        var gaps = new ArrayList<Gap>();
        for (int i = 1; i < buckets.size(); i++)
            gaps.add(new Gap(buckets.get(i - 1).getMax() + 1, buckets.get(i).getMin() - 1));
        return gaps.stream()
                .filter(gap -> gap.weight(typical) >= 1)
                .sorted(Comparator.comparingDouble(gap -> -gap.weight(typical)))
                .limit(GAPS_MAX)
                .toList();
    }

    /**
     * Returns the occupied buckets in ascending order. Their width doubles with the distance from
     * the typical time, so the memory is constant.
     */
    private static List<LongSummaryStatistics> histogram(
            List<? extends EventChunk> chunks, long typical) {
        var buckets = new LongSummaryStatistics[2 * Long.SIZE];
        Arrays.setAll(buckets, _ -> new LongSummaryStatistics());
        for (EventChunk chunk : chunks) {
            for (long second : seconds(chunk)) {
                int bits = Long.SIZE - Long.numberOfLeadingZeros(Math.abs(second - typical));
                buckets[Long.SIZE + (second < typical ? -bits : bits)].accept(second);
            }
        }
        return Arrays.stream(buckets).filter(bucket -> bucket.getCount() > 0).toList();
    }

    private static long[] seconds(EventChunk chunk) {
        try (ChunkReader reader = chunk.open()) {
            return Arrays.stream(reader.timesNanos(), 0, chunk.size())
                    .map(TimeGaps::second)
                    .toArray();
        }
    }

    private static long second(long nanos) {
        return Math.floorDiv(nanos, 1_000_000_000L);
    }
}
