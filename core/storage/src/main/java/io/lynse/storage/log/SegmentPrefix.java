package io.lynse.storage.log;

/**
 * A prefix of a segment file. It contains only committed entries and is immutable while they are
 * retained.
 *
 * @param name the file name in the log directory
 * @param bytes the length up to the end of the last included frame
 */
public record SegmentPrefix(String name, int bytes) {}
