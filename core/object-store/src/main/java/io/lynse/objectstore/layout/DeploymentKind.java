package io.lynse.objectstore.layout;

/** The kind of deployment that wrote a cluster's objects. */
public enum DeploymentKind {
    /** One node without a coordinator. It stores no image. */
    STANDALONE,
    /** Shard nodes and coordinators that {@code cluster.json} lists. */
    CLUSTER_JSON,
    /** Nodes that run {@code lynse server}. */
    EQUAL_NODES
}
