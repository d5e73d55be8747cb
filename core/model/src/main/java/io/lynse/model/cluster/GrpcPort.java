package io.lynse.model.cluster;

/**
 * Maps between HTTP and gRPC ports. The gRPC port is the HTTP port plus 10000, or minus 10000 if
 * the sum would exceed 65535.
 */
public final class GrpcPort {

    private static final int OFFSET = 10_000;
    private static final int PORT_MAX = 65_535;

    private GrpcPort() {}

    /**
     * Returns the gRPC port for an HTTP port.
     *
     * @throws IllegalArgumentException if {@code httpPort} is not a valid port
     */
    public static int of(int httpPort) {
        if (httpPort < 1 || httpPort > PORT_MAX) {
            throw new IllegalArgumentException("not a port: " + httpPort);
        }
        return httpPort + OFFSET <= PORT_MAX ? httpPort + OFFSET : httpPort - OFFSET;
    }

    /**
     * Returns the lowest HTTP port that maps to a gRPC port.
     *
     * @throws IllegalArgumentException if there is none
     */
    public static int httpPort(int grpcPort) {
        for (int httpPort : new int[] {grpcPort - OFFSET, grpcPort + OFFSET}) {
            if (httpPort >= 1 && httpPort <= PORT_MAX && of(httpPort) == grpcPort) return httpPort;
        }
        throw new IllegalArgumentException("no HTTP port maps to gRPC port " + grpcPort);
    }
}
