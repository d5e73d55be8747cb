package io.lynse.coordinator.shardclient;

import java.util.Locale;

/** The transport for a node's data calls. Both transports carry the same messages. */
public enum Transport {
    GRPC,
    /** Fallback while the node's gRPC port is unreachable. Replication and metadata calls have no fallback. */
    HTTP;

    /**
     * Returns the transport to use after a probe. HTTP is used only if the gRPC port is unreachable: a slow node would be no faster over HTTP, and a node that rejects calls would reject them there too.
     *
     * @param grpc the result of the gRPC probe
     * @param http whether an HTTP probe got a response
     */
    Transport after(ProbeOutcome grpc, boolean http) {
        return switch (grpc) {
            case ProbeOutcome.Answered _, ProbeOutcome.Refused _ -> GRPC;
            case ProbeOutcome.NoAnswer(_, var contact) when contact != ProbeOutcome.Contact.MADE && http -> HTTP;
            case ProbeOutcome.NoAnswer _ -> this;
        };
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
