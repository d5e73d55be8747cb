package io.lynse.streams.remote;

import io.lynse.streams.segment.SegmentObject;

/** The cause of a failed read if the store works, but the segment is missing or corrupt. */
final class LostSegmentException extends Exception {
    private final String key;

    LostSegmentException(SegmentObject object, Exception cause) {
        super(cause);
        key = object.key();
    }

    boolean concerns(SegmentObject object) {
        return key.equals(object.key());
    }
}
