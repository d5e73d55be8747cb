package io.lynse.streams.remote;

/** The cause of a failed read whose object is missing or corrupt in the store. */
final class LostSegmentException extends Exception {
    private static final long serialVersionUID = 1;

    private final String key;

    LostSegmentException(String key, Exception cause) {
        super(cause);
        this.key = key;
    }

    boolean concerns(String objectKey) {
        return key.equals(objectKey);
    }
}
