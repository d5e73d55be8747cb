package io.lynse.shippers.loki;

import io.lynse.ingest.TextSlice;

/**
 * One entry of a push request. All text is valid UTF-8.
 *
 * @param timeNanos the pushed time, or 0 if the entry has none
 */
record PushEntry(long timeNanos, TextSlice line, LabelSet metadata) {}
