package io.lynse.coordinator.shardclient.transport;

import io.lynse.coordinator.shardclient.control.ProbeOutcome;

import java.util.Locale;

/** The transport for a node's data calls. Both transports carry the same messages. */
public enum Transport {
    GRPC,
    /**
     * Fallback while the node's gRPC port is unreachable. Replication and metadata calls have no
     * fallback.
     */
    HTTP;

    /**
     * Returns the transport to use after a probe. HTTP is used only if the gRPC port is
     * unreachable: a slow node would be no faster over HTTP, and a node that rejects calls would
     * reject them there too.
     *
     * @param grpcOutcome the result of the gRPC probe
     * @param httpResponded whether an HTTP probe got a response
     */
    Transport afterProbe(ProbeOutcome grpcOutcome, boolean httpResponded) {
        return switch (grpcOutcome) {
            case ProbeOutcome.Responded _, ProbeOutcome.Rejected _ -> GRPC;
            case ProbeOutcome.NoResponse(_, var contact)
                    when contact != ProbeOutcome.Contact.ESTABLISHED && httpResponded ->
                    HTTP;
            case ProbeOutcome.NoResponse _ -> this;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
