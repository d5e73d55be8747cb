package io.lynse.coordinator.failover;

import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.data.GroupFence;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.request.Deadline;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;

/**
 * Moves the primary role from a working primary to another in-sync member.
 *
 * <p>The primary stops accepting writes and waits until its whole log is committed. The change is
 * then committed to the metadata, and both members receive the new assignment. Requests that arrive
 * meanwhile are rejected and retried by the coordinator, so clients see only a delay.
 */
public final class Switchover {

    private static final Logger log = LoggerFactory.getLogger(Switchover.class);

    /**
     * Limits how long writes are blocked. A primary that needs longer is waiting for a stalled
     * replica.
     */
    private static final Duration HANDOVER_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final MetadataAuthority authority;
    private final ShardClients shards;
    private final PromotionStats promotions;
    private final String coordinatorUri;

    /**
     * Creates the service.
     *
     * @param coordinatorUri the address at which nodes reach this coordinator
     */
    public Switchover(
            MetadataAuthority authority,
            ShardClients shards,
            PromotionStats promotions,
            String coordinatorUri) {
        this.authority = authority;
        this.shards = shards;
        this.promotions = promotions;
        this.coordinatorUri = coordinatorUri;
    }

    /**
     * Performs the switchover.
     *
     * @param group the state of the group on which the decision was based
     * @param lease the lease epoch of the decision
     * @return the group with its new primary
     * @throws LynseException if the old primary remains; OutcomeUnknown if it is unknown whether
     *     the metadata changed
     */
    public ShardGroupImage run(
            ShardGroupImage group, Promote next, LeaseEpoch lease, Deadline deadline) {
        var fence = new GroupFence(group.id(), group.epoch());
        ShardClient primary = shards.at(group.primary().uri());
        ClusterImage after;
        try {
            if (!prepareHandover(primary, fence, deadline.atMost(HANDOVER_TIMEOUT))) {
                throw new LynseException(
                        new LynseError.Unavailable(
                                group.primary()
                                        + " did not commit its pending writes in time for the"
                                        + " switchover; it remains the primary",
                                RETRY_AFTER));
            }
            var command =
                    new Command.SwitchOver(
                            next.group(), next.candidate(), next.expected(), next.seen());
            after = authority.propose(new Command.UnderLease(lease, command), deadline).image();
        } catch (LynseException failed) {
            cancelHandover(primary, fence);
            throw failed;
        }
        ShardGroupImage updated = after.group(group.id());
        promotions.recordPromotion(updated, next.cause());
        sendAssignment(after, updated, next.candidate());
        sendAssignment(after, updated, group.primary());
        return updated;
    }

    private static boolean prepareHandover(
            ShardClient primary, GroupFence fence, Deadline deadline) {
        try {
            return primary.handOver(fence, true, deadline);
        } catch (LynseException failed) {
            // No successor has been promoted, so the primary resumes.
            if (failed.error() instanceof LynseError.DeadlineExceeded) return false;
            throw failed;
        }
    }

    /**
     * Makes the primary resume writes now, instead of after its own timeout. Has no effect on a
     * node that is no longer the primary.
     */
    private static void cancelHandover(ShardClient primary, GroupFence fence) {
        try {
            boolean _ = primary.handOver(fence, false, Deadline.after(NOTIFY_TIMEOUT));
        } catch (LynseException failure) {
            log.atDebug()
                    .addKeyValue("node", primary.address())
                    .addKeyValue("reason", failure.error().message())
                    .log("failed to cancel the handover on the primary");
        }
    }

    /**
     * Sends the new assignment immediately, because requests are waiting for it. If this fails, the
     * next probe delivers it.
     */
    private void sendAssignment(ClusterImage image, ShardGroupImage group, MemberImage member) {
        shards.at(member.uri())
                .probe(
                        new GroupAssignment(image, group, coordinatorUri, authority.owners()),
                        Deadline.after(NOTIFY_TIMEOUT));
    }
}
