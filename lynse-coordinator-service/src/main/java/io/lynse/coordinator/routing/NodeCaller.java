package io.lynse.coordinator.routing;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.InFlightCalls;
import io.lynse.coordinator.shardclient.InFlightCalls.Call;
import io.lynse.coordinator.shardclient.InFlightCalls.Needs;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.coordinator.shardclient.transport.Transport;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;

import java.time.Duration;
import java.util.Optional;
import java.util.function.Function;

/**
 * Makes single calls to nodes for both reads and writes, and cancels in-flight calls that can no
 * longer succeed.
 */
final class NodeCaller implements AutoCloseable {

    /** The interval between checks of the in-flight calls. */
    private static final Duration CHECK_INTERVAL = Duration.ofMillis(100);

    /**
     * A call that takes longer may have reached a hung node. The node is then reported for an early
     * probe, unless it completes other calls.
     */
    private static final Duration SLOW_CALL_THRESHOLD = Duration.ofMillis(300);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final ShardClients shards;
    private final FailureReports failureReports;
    private final InFlightCalls inFlight = new InFlightCalls();
    private final SlowRequestLog slowRequestLog = new SlowRequestLog(System::nanoTime);
    private final Thread watchCalls;

    NodeCaller(MetadataAuthority authority, ShardClients shards, FailureReports failureReports) {
        this.authority = authority;
        this.shards = shards;
        this.failureReports = failureReports;
        this.watchCalls = Thread.ofVirtual().name("open-calls").start(this::watchCalls);
    }

    ClusterImage image() {
        return authority.image();
    }

    /** Waits for a newer image, for at most {@code pause}. */
    ClusterImage awaitNewer(ClusterImage image, Duration pause, Deadline deadline) {
        return authority.awaitNewer(image, deadline.atMost(pause));
    }

    SlowRequestLog slowRequestLog() {
        return slowRequestLog;
    }

    FailureReports failureReports() {
        return failureReports;
    }

    /**
     * Makes one call to one node.
     *
     * @param needs determines which unresponsive members cause the call to be cancelled
     */
    <T> T call(GroupFence fence, String uri, Needs needs, Function<ShardClient, T> call) {
        return call(fence, uri, needs, false, QueryControl.NONE, call);
    }

    /**
     * Makes one call that ends if its query is cancelled. If it is {@code longRunning}, its
     * duration never triggers an early probe.
     */
    <T> T call(
            GroupFence fence,
            String uri,
            Needs needs,
            boolean longRunning,
            QueryControl query,
            Function<ShardClient, T> call) {
        ShardClient node = shards.at(uri);
        return inFlight.run(
                new Call(fence, uri, node.transport(), needs, longRunning),
                this::shouldCancel,
                query,
                () -> call.apply(node));
    }

    /** Returns why the group cannot commit a write now; see {@link WriteAdmission}. */
    Optional<LynseError> writeRejection(ClusterImage image, ShardGroupId group) {
        return WriteAdmission.rejection(image, group, this::isUnreachable)
                .or(() ->
                        WriteAdmission.blockedPromotion(
                                image,
                                group,
                                failureReports::isUnresponsive,
                                authority::quorumHealth));
    }

    /** Returns whether the probes or the connections show that the group may not accept a write. */
    boolean mayBeDown(ShardGroupId group) {
        ClusterImage image = image();
        String primary = image.group(group).primary().uri();
        return !failureReports.unavailableReason(group).isEmpty()
                || isUnreachable(primary)
                || writeRejection(image, group).isPresent();
    }

    /** A killed process closes its connections before the next probe detects the failure. */
    private boolean isUnreachable(String uri) {
        return failureReports.isUnresponsive(uri) || !shards.at(uri).isConnected();
    }

    /** Reports a failed attempt to the health monitor. */
    void reportFailure(ShardGroupId group, String uri, LynseError failure) {
        switch (failure) {
            case LynseError.NotFound _ -> failureReports.reportCatalog(group);
            // The node is healthy: it is busy, the request is invalid, or a resharding switches.
            case LynseError.Overloaded _, LynseError.InvalidArgument _, LynseError.Sealed _ -> {}
            default -> failureReports.reportNode(uri);
        }
    }

    /**
     * Returns an Unavailable error. Prefers the monitor's reason, which can be more specific than
     * the attempt's, for example a wrong API key.
     */
    LynseError unavailable(ShardGroupId group, LynseError failure) {
        return new LynseError.Unavailable(
                "shard group " + group + ": " + reason(group, failure),
                RETRY_AFTER,
                failure.code());
    }

    String reason(ShardGroupId group, LynseError failure) {
        String monitorReason = failureReports.unavailableReason(group);
        return monitorReason.isEmpty() ? failure.message() : monitorReason;
    }

    /**
     * Adds the group's name to timeouts and unknown outcomes. The group's own rejections stay
     * unchanged, because clients match their text.
     */
    static LynseException withGroupName(ShardGroupId group, LynseException failed) {
        return switch (failed.error()) {
            case LynseError.OutcomeUnknown(String reason, _) ->
                    new LynseException(
                            new LynseError.OutcomeUnknown(
                                    "shard group " + group + ": " + reason, failed.error().code()),
                            failed);
            case LynseError.DeadlineExceeded(String reason) ->
                    new LynseException(
                            new LynseError.DeadlineExceeded("shard group " + group + ": " + reason),
                            failed);
            default -> failed;
        };
    }

    private void watchCalls() {
        Deadline nextSlowCheck = Deadline.after(SLOW_CALL_THRESHOLD);
        while (!Thread.currentThread().isInterrupted()) {
            inFlight.awaitAny();
            ClusterImage image = authority.image();
            inFlight.cancelIf(this::shouldCancel);
            if (nextSlowCheck.passed()) {
                inFlight.takeStalledNodes(SLOW_CALL_THRESHOLD).forEach(failureReports::reportNode);
                nextSlowCheck = Deadline.after(SLOW_CALL_THRESHOLD);
            }
            authority.awaitNewer(image, Deadline.after(CHECK_INTERVAL));
        }
    }

    /**
     * Returns whether to cancel a call, which is the case if any of these holds:
     *
     * <ul>
     *   <li>The group has a new epoch, so the node will reject the call or is hung.
     *   <li>The node's gRPC port has become unreachable, so the next attempt must use HTTP.
     *   <li>The node is unresponsive, and another member can serve the call.
     *   <li>The call is a write, and too few members or metadata owners respond to commit it.
     * </ul>
     */
    private boolean shouldCancel(Call call) {
        ClusterImage image = authority.image();
        ShardGroupImage group = image.groups().get(call.fence().group());
        boolean superseded = group != null && group.epoch().compareTo(call.fence().epoch()) > 0;
        boolean transportChanged =
                call.transport() == Transport.GRPC
                        && shards.at(call.uri()).transport() == Transport.HTTP;
        return superseded
                || transportChanged
                || switch (call.needs()) {
                    case ANY_MEMBER -> failureReports.isUnresponsive(call.uri());
                    case THIS_MEMBER -> false;
                    case ACTIVE_MEMBERS -> writeRejection(image, call.fence().group()).isPresent();
                };
    }

    @Override
    public void close() {
        watchCalls.interrupt();
    }
}
