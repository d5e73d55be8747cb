package io.lynse.coordinator.shardclient.transport;

import io.grpc.ManagedChannelBuilder;
import io.lynse.coordinator.shardclient.NodeAddress;

import java.util.function.Supplier;

/**
 * Connects a coordinator to the replica host in its own process.
 *
 * @param host the address by which the cluster knows that host
 * @param builder returns a builder of an in-process channel
 */
public record LocalChannels(NodeAddress host, Supplier<ManagedChannelBuilder<?>> builder) {}
