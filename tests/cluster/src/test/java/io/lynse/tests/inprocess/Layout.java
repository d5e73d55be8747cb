package io.lynse.tests.inprocess;

/** The deployments that serve the public API. */
public enum Layout {
    STANDALONE,
    /** A coordinator with the shard groups of a {@code cluster.json}. */
    COORDINATOR,
    EQUAL_NODE
}
