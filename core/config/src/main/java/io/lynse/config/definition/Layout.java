package io.lynse.config.definition;

/** The part that a process has in a deployment. It determines which settings have an effect. */
public enum Layout {
    /** {@code lynse serve}. At startup, the node cannot know whether it will join a cluster. */
    SHARD_NODE(Service.SHARD, "a shard node"),
    COORDINATOR(Service.COORDINATOR, "a coordinator"),
    /** {@code lynse server} with a {@code cluster} block. */
    EQUAL_NODE(Service.NODE, "an equal node"),
    /** {@code lynse server} without a {@code cluster} block. */
    STANDALONE(Service.NODE, "a standalone node");

    public final Service service;
    public final String description;

    Layout(Service service, String description) {
        this.service = service;
        this.description = description;
    }
}
