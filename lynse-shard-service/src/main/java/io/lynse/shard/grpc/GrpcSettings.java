package io.lynse.shard.grpc;

import io.lynse.memory.RequestMemory;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

/**
 * The settings of the gRPC listener. Defaults are defined only here.
 *
 * @param enabled if false, there is no listener ({@code LYNSE_DISABLE_INTERNAL_RPC}); coordinators
 *     then call over HTTP, and other nodes cannot call at all
 * @param port the port; 0 for any free port, or -1 to derive it from the HTTP port
 * @param entryBytesMax the size limit of a log entry or query batch in one call; null for the size
 *     of one buffer, 2 GB. The total memory of all calls shares a budget with HTTP requests ({@code
 *     lynse.http.request-memory}, {@code -heap}).
 */
@ConfigurationProperties("lynse.grpc")
public record GrpcSettings(
        @DefaultValue("true") boolean enabled,
        @DefaultValue("-1") int port,
        @Nullable DataSize entryBytesMax) {

    public GrpcSettings {
        if (port < -1 || port > 65_535) {
            throw new IllegalArgumentException("lynse.grpc.port must be -1 to 65535: " + port);
        }
        if (entryBytesMax != null && entryBytesMax.toBytes() < 1) {
            throw new IllegalArgumentException(
                    "lynse.grpc.entry-bytes-max must be above 0: " + entryBytesMax);
        }
    }

    /** Returns the effective size limit of one entry or query batch. */
    public long entryBytes() {
        return entryBytesMax == null
                ? RequestMemory.BLOCK_BYTES_MAX
                : Math.min(entryBytesMax.toBytes(), RequestMemory.BLOCK_BYTES_MAX);
    }
}
