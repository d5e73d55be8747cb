package io.lynse.shippers.loki;

import io.lynse.ingest.TextSlice;

import java.util.Collections;
import java.util.SortedMap;

/**
 * One entry of a push request. All text is valid UTF-8.
 *
 * @param timeNanos the pushed time, or 0 if the entry has none
 */
record PushEntry(long timeNanos, TextSlice line, SortedMap<String, TextSlice> metadata) {
    PushEntry(long timeNanos, TextSlice line) {
        this(timeNanos, line, Collections.emptySortedMap());
    }
}
