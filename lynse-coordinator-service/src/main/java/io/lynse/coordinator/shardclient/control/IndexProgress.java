package io.lynse.coordinator.shardclient.control;

/**
 * The progress of a collection's index build on one node.
 *
 * @param building whether the first graph is still being built
 * @param failed whether the build has failed permanently
 * @param state a description for operators
 */
public record IndexProgress(boolean building, boolean failed, String state) {}
