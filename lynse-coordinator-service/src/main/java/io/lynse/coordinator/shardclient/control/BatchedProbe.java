package io.lynse.coordinator.shardclient.control;

import io.lynse.coordinator.shardclient.NodeAddress;

import java.util.function.Consumer;

/**
 * One member's part of {@link HostClient#probeMembers}. Exactly one callback runs. The callbacks
 * must not block.
 *
 * @param onNoResponse receives the reason if the member is not running or has timed out
 * @param onCallFailed runs if the host does not support the call, or the call has failed as a whole
 */
public record BatchedProbe(
        NodeAddress member,
        GroupAssignment assignment,
        Consumer<NodeReport> onReport,
        Consumer<String> onNoResponse,
        Runnable onCallFailed) {}
