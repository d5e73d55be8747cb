package io.lynse.wire;

import java.io.IOException;

/** A gRPC-Web frame announces more bytes than the receiver accepts. */
public final class FrameTooLargeException extends IOException {

    private static final long serialVersionUID = 1;

    private final long bytes;

    public FrameTooLargeException(long bytes, int bytesMax) {
        super("a frame of " + bytes + " bytes exceeds the limit of " + bytesMax + " bytes");
        this.bytes = bytes;
    }

    public long bytes() {
        return bytes;
    }
}
