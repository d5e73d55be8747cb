package io.lynse.wire;

import io.grpc.Metadata;

/** Names the API key of a query in a call to a shard, so that keys share its memory fairly. */
public final class QueryOwner {

    /** The header with the key's name. An older node ignores it. */
    public static final Metadata.Key<String> HEADER =
            Metadata.Key.of("lynse-query-owner", Metadata.ASCII_STRING_MARSHALLER);

    private QueryOwner() {}
}
