package io.lynse.net;

/** The HTTP/2 flow control between nodes. */
public final class FlowControl {

    /**
     * Enough for 1 GB/s at a round trip of 2 ms. Without a fixed window, gRPC measures the
     * connection with pings, which every heartbeat can trigger.
     */
    public static final int WINDOW_BYTES = 2 << 20;

    private FlowControl() {}
}
