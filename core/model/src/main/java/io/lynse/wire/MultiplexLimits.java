package io.lynse.wire;

/** The limits of a {@code MultiplexSearch} call. They bound the data that either side buffers. */
public final class MultiplexLimits {
    /** The maximum number of searches in one call. */
    public static final int SEARCHES_MAX = 256;

    /** The maximum size of one reply. A larger reply would delay the other results of the call. */
    public static final int REPLY_BYTES_MAX = 256 << 10;

    private MultiplexLimits() {}
}
