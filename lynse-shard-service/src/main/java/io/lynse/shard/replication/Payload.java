package io.lynse.shard.replication;

/** The content of an entry, or of one of its frames. The protocol treats it as opaque. */
public interface Payload {}
