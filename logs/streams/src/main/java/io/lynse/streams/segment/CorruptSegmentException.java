package io.lynse.streams.segment;

/** A segment file is missing, is truncated, or does not match its checksums. */
public final class CorruptSegmentException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public CorruptSegmentException(String file, String reason) {
        super("segment file " + file + " is corrupt: " + reason);
    }
}
