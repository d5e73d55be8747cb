package io.lynse.coordinator.routing;

import io.lynse.coordinator.metadata.QuorumHealth;
import io.lynse.error.LynseError;
import io.lynse.error.ReasonCode;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * Holds back writes that a group cannot commit.
 *
 * <p>In a cluster with a topology, a group's replicas and the metadata quorum fail together. The
 * primary then cannot shrink its in-sync set, so it would append a write and never commit it. The
 * client would wait until its deadline and receive an unknown outcome. A write that is never sent
 * fails definitely.
 */
final class WriteAdmission {

    /**
     * How long a write waits for enough members. With failure detection, the client receives the
     * error within ten seconds.
     */
    static final Duration WAIT_MAX = Duration.ofSeconds(6);

    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private WriteAdmission() {}

    /**
     * Returns an Unavailable error if fewer than {@code min_active_members} in-sync members
     * respond.
     *
     * @param isUnresponsive tests a member's URI
     */
    static Optional<LynseError> rejection(
            ClusterImage image, ShardGroupId id, Predicate<String> isUnresponsive) {
        int minimum = image.durability().minActiveMembers();
        ShardGroupImage group = image.groups().get(id);
        if (image.topology() == null || minimum == 1 || group == null) return Optional.empty();
        List<String> unresponsive =
                group.activeMembers().stream()
                        .map(MemberImage::uri)
                        .filter(isUnresponsive)
                        .toList();
        int responsive = group.activeMembers().size() - unresponsive.size();
        if (responsive >= minimum) return Optional.empty();
        String advice =
                unresponsive.isEmpty()
                        ? "retry when a replica has caught up"
                        : "start the nodes of "
                                + String.join(", ", unresponsive)
                                + ", or restore the network connection to them";
        return Optional.of(
                new LynseError.Unavailable(
                        "shard group "
                                + id
                                + " cannot accept writes: min_active_members is "
                                + minimum
                                + ", but the number of responsive in-sync members is "
                                + responsive
                                + "; "
                                + advice,
                        RETRY_AFTER,
                        ReasonCode.TOO_FEW_IN_SYNC_MEMBERS));
    }

    /**
     * Returns an Unavailable error if the group needs a promotion that the metadata owners cannot
     * commit. A group without an in-sync replica waits for a restart instead.
     *
     * @param isUnresponsive tests a member's URI
     */
    static Optional<LynseError> blockedPromotion(
            ClusterImage image,
            ShardGroupId id,
            Predicate<String> isUnresponsive,
            Supplier<QuorumHealth> quorum) {
        ShardGroupImage group = image.groups().get(id);
        if (group == null
                || !isUnresponsive.test(group.primary().uri())
                || group.activeMembers().size() == 1) return Optional.empty();
        String effect =
                ", so shard group "
                        + id
                        + " cannot replace its unavailable primary; start "
                        + group.primary().uri()
                        + ", or restore the network connection to it";
        return quorum.get()
                .missingMajorityReason()
                .map(cause -> new LynseError.Unavailable(cause + effect, RETRY_AFTER));
    }
}
