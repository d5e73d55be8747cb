package io.lynse.config.definition;

/** A kind of server process. */
public enum Service {
    /** {@code lynse serve}. */
    SHARD,
    /** {@code lynse serve --role coordinator}. */
    COORDINATOR,
    /** {@code lynse server}, which reads the YAML file. */
    NODE
}
