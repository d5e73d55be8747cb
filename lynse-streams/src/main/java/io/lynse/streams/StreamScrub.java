package io.lynse.streams;

import io.lynse.storage.dataset.ScrubRateLimiter;
import io.lynse.streams.block.EventBlock;
import io.lynse.streams.block.StoredSegment;
import io.lynse.streams.segment.CorruptSegmentException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CancellationException;

/** Reads segments at a limited rate, and marks those that are corrupt. */
final class StreamScrub {
    private static final Logger log = LoggerFactory.getLogger(StreamScrub.class);

    private StreamScrub() {}

    /** Returns whether all segments that were read are intact. */
    static boolean verify(List<EventBlock> blocks, ScrubRateLimiter rateLimiter) {
        boolean intact = true;
        for (EventBlock block : blocks) {
            for (StoredSegment segment : block.segments()) {
                // A pass can take hours, so it retains only the segment that it is reading.
                if (!segment.retain()) continue;
                try {
                    if (segment.corruption() == null) verify(segment, rateLimiter);
                    intact &= segment.corruption() == null;
                } catch (CancellationException stopped) {
                    return intact;
                } finally {
                    segment.release();
                }
            }
        }
        return intact;
    }

    private static void verify(StoredSegment segment, ScrubRateLimiter rateLimiter) {
        segment.checkLength(); // an open channel can still read a deleted file
        String corruption = segment.corruption();
        if (corruption != null) {
            log.atError().log("stream segment is corrupt: {}", corruption);
            return;
        }
        try {
            segment.file()
                    .verify(
                            bytes -> {
                                if (!rateLimiter.acquire(bytes)) throw new CancellationException();
                            });
        } catch (IOException | CorruptSegmentException failure) {
            segment.markCorrupt(
                    "segment file "
                            + segment.listed().fileName()
                            + " is unreadable: "
                            + failure.getMessage());
        }
    }
}
