package io.lynse.streams;

import io.lynse.error.IoErrors;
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

    /** Returns false if a segment is corrupt or could not be read. */
    static boolean verify(List<EventBlock> blocks, ScrubRateLimiter rateLimiter) {
        boolean intact = true;
        for (EventBlock block : blocks) {
            for (StoredSegment segment : block.segments()) {
                // A pass can take hours, so it retains only the segment that it is reading.
                if (!segment.retain()) continue;
                try {
                    intact &= segment.corruption() == null && verify(segment, rateLimiter);
                } catch (CancellationException stopped) {
                    return intact;
                } finally {
                    segment.release();
                }
            }
        }
        return intact;
    }

    private static boolean verify(StoredSegment segment, ScrubRateLimiter rateLimiter) {
        segment.checkLength(); // an open channel can still read a deleted file
        String corruption = segment.corruption();
        if (corruption != null) {
            log.atError().log("stream segment is corrupt: {}", corruption);
            return false;
        }
        try {
            segment.file()
                    .verify(bytes -> {
                        if (!rateLimiter.acquire(bytes)) throw new CancellationException();
                    });
            return true;
        } catch (CorruptSegmentException corrupt) {
            return false; // the file has reported it to the segment
        } catch (IOException failure) {
            String name = segment.listed().fileName();
            // Only EIO indicates lost data. Other failures, such as EMFILE, can be temporary.
            if (IoErrors.describe(failure).contains("Input/output error")) {
                segment.markCorrupt(
                        "segment file " + name + " is unreadable: " + IoErrors.describe(failure));
            } else {
                log.atWarn()
                        .addKeyValue("file", name)
                        .setCause(failure)
                        .log("failed to read a stream segment; the next scrub will retry");
            }
            return false;
        }
    }
}
