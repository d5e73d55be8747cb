package io.lynse.coordinator.restore;

import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.failover.PromotionStats;
import io.lynse.coordinator.failover.ReshardingLoss;
import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.health.ClusterHealth;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.restore.GroupRestorePolicy.MemberData;
import io.lynse.coordinator.restore.GroupRestorePolicy.RestoreStep;
import io.lynse.coordinator.restore.GroupRestoreStatus.RestorePhase;
import io.lynse.coordinator.shardclient.FanOut;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.shardclient.control.ProbeOutcome;
import io.lynse.coordinator.shardclient.control.RebuildProgress;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.HostRole;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Optional;

/**
 * One attempt to restore a shard group: an empty member installs a checkpoint, and is then promoted
 * by force. Each step probes all members again, so a member that returns with data ends the
 * attempt. Steps must not overlap.
 */
final class GroupRestore {
    private static final Logger log = LoggerFactory.getLogger(GroupRestore.class);
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(5);

    /** How long the attempt continues while no member works on it. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    /** The services that a restore uses. */
    record RestoreContext(
            MetadataAuthority authority,
            LeaderCommands commands,
            ShardClients shards,
            ClusterHealth health,
            FormatGate gate,
            PromotionStats promotions) {}

    private final RestoreContext context;
    private final ShardGroupId id;
    private final Epoch epoch;
    private final ManifestSummary manifest;
    private final boolean lossAccepted;
    private volatile GroupRestoreStatus status;
    private @Nullable MemberImage chosen;
    private boolean placed;
    private boolean promoted;
    private Deadline stall = Deadline.after(STALL_TIMEOUT);

    GroupRestore(
            RestoreContext context,
            ShardGroupImage group,
            ManifestSummary manifest,
            boolean lossAccepted) {
        this.context = context;
        this.id = group.id();
        this.epoch = group.epoch();
        this.manifest = manifest;
        this.lossAccepted = lossAccepted;
        status =
                new GroupRestoreStatus(
                        id,
                        RestorePhase.WAITING,
                        "",
                        0,
                        0,
                        manifest.lsn(),
                        manifest.completeUntil(),
                        "");
    }

    GroupRestoreStatus status() {
        return status;
    }

    /** Performs the next step. A failure ends the attempt, unless it is transient. */
    void step() {
        try {
            ClusterImage image = context.authority().image();
            ShardGroupImage group = image.group(id);
            if (group.epoch().equals(epoch)) {
                fill(image, group);
            } else if (promoted
                    || (status.phase() == RestorePhase.PROMOTING
                            && group.primary().equals(chosen))) {
                // A switchover may follow the promotion, and does not undo the restore.
                promoted = true;
                finish(group);
            } else {
                fail(group.primary().uri() + " was promoted during the restore");
            }
            if (!status.phase().hasEnded() && stall.passed())
                fail("no member has made progress for a minute; check lynse status");
        } catch (LynseException failed) {
            if (failed.error() instanceof LynseError.Conflict || stall.passed())
                fail(failed.error().message());
        }
    }

    void fail(String reason) {
        update(RestorePhase.FAILED, status.bytesDone(), status.bytesTotal(), reason);
        log.atWarn()
                .addKeyValue("action", "restore_group")
                .addKeyValue("group", id)
                .addKeyValue("reason", reason)
                .log("restore of a shard group failed");
    }

    private void fill(ClusterImage image, ShardGroupImage group) {
        var members = new HashMap<String, MemberData>();
        FanOut.callAll(group.members(), member -> probe(image, member.uri()))
                .forEach((member, response) ->
                        response.ifPresent(report ->
                                members.put(
                                        member.uri(),
                                        new MemberData(
                                                report.nodeId(),
                                                report.lastLsn(),
                                                report.integrity(),
                                                !report.ledEpoch().equals(Epoch.NONE),
                                                report.canServeAsPrimary()))));
        switch (GroupRestorePolicy.decide(
                group,
                members,
                manifest.lsn(),
                ReshardingLoss.ofRestore(image, id).orElse(null),
                lossAccepted,
                chosen == null ? null : chosen.uri())) {
            case RestoreStep.Forbidden(String reason) ->
                    fail(
                            reason
                                    + ReshardingLoss.affectedCollections(image, id)
                                            .map(names -> ". " + names)
                                            .orElse(""));
            case RestoreStep.AwaitBinding() -> {}
            case RestoreStep.NoEmptyMember() -> {
                if (!placed && chosen == null && !group.awaitsRestore()) place(image, group);
            }
            case RestoreStep.Fill(MemberImage member) -> install(image, group, member);
        }
    }

    /** Returns the report of a node that belongs to the group or is empty. */
    private Optional<NodeReport> probe(ClusterImage image, String uri) {
        if (!(context.shards().at(uri).probe(callDeadline())
                instanceof ProbeOutcome.Responded(NodeReport report))) return Optional.empty();
        boolean usable =
                report.clusterId().isEmpty()
                        ? report.lastLsn().equals(Lsn.NONE)
                        : report.clusterId().equals(image.clusterId())
                                && report.group().equals(id.value());
        return usable ? Optional.of(report) : Optional.empty();
    }

    /** Adds an empty member. The placement loop leaves a group without a primary alone. */
    private void place(ClusterImage image, ShardGroupImage group) {
        Topology topology = image.topology();
        List<HostImage> hosts = topology == null ? List.of() : topology.hostsWith(HostRole.INGEST);
        for (HostImage host : hosts) {
            if (host.draining()
                    || group.members().stream().anyMatch(member -> host.hosts(member.uri()))
                    || !responds(host)) continue;
            context.commands()
                    .propose(
                            new Command.PlaceReplica(id, host.name(), group.version()),
                            callDeadline());
            placed = true;
            return;
        }
        fail(
                "no empty member of shard group "
                        + id
                        + " responds; move a member's data directory away and start it with an"
                        + " empty data directory, or "
                        + (topology == null ? "add one with add-replica" : "start another node"));
    }

    private boolean responds(HostImage host) {
        try {
            return context.shards()
                    .host(host.uri())
                    .describe(null, null, callDeadline())
                    .nodeId()
                    .equals(host.nodeId());
        } catch (LynseException unreachable) {
            return false;
        }
    }

    private void install(ClusterImage image, ShardGroupImage group, MemberImage member) {
        chosen = member;
        if (!group.members().contains(member) && !group.awaitsRestore()) requireUpgraded(image);
        Optional<RebuildProgress> progress =
                context.shards()
                        .at(member.uri())
                        .restore(
                                image.clusterId(),
                                id,
                                manifest.key(),
                                lossAccepted,
                                callDeadline());
        stall = Deadline.after(STALL_TIMEOUT);
        if (progress.isPresent()) {
            update(
                    RestorePhase.FETCHING,
                    progress.get().bytesDone(),
                    progress.get().bytesTotal(),
                    "");
            return;
        }
        NodeReport report = probe(image, member.uri()).orElse(null);
        if (report == null
                || !member.is(report.nodeId())
                || !report.lastLsn().equals(manifest.lsn())) return;
        update(RestorePhase.PROMOTING, manifest.fileBytes(), manifest.fileBytes(), "");

        // The new epoch must exceed that of every restored entry, and that of the manifest, so that
        // the next upload becomes the restore point.
        Epoch seen =
                Collections.max(List.of(report.seenEpoch(), report.lastEpoch(), manifest.epoch()));
        ClusterImage after =
                context.commands()
                        .propose(new Command.ForcePromote(id, member, epoch, seen), callDeadline())
                        .image();
        promoted = true;
        context.promotions().recordPromotion(after.group(id), PromotionCause.FORCED);
    }

    /**
     * A metadata owner of an older version would reject a new node at the primary's address. Only
     * versions with restores report an object store.
     */
    private void requireUpgraded(ClusterImage image) {
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                NodeReport report =
                        context.health().node(member.uri()).map(NodeStatus::report).orElse(null);
                if (report != null && report.uploads() == null) {
                    throw new LynseException(
                            new LynseError.Conflict(
                                    member.uri()
                                            + " has no object store or runs an older version;"
                                            + " upgrade every node, and give it the same storage"
                                            + " settings"));
                }
            }
        }
    }

    /** Waits for the primary, and for the metadata to describe its data. */
    private void finish(ShardGroupImage group) {
        RestoredCatalog.adopt(context, group, stall);
        update(RestorePhase.RESTORED, status.bytesDone(), status.bytesTotal(), "");
        log.atInfo()
                .addKeyValue("action", "restore_group")
                .addKeyValue("group", id)
                .addKeyValue("primary", group.primary().uri())
                .addKeyValue("epoch", group.epoch())
                .addKeyValue("manifest", manifest.key())
                .addKeyValue("complete_until", manifest.completeUntil())
                .log("shard group restored");
    }

    private void update(RestorePhase phase, long bytesDone, long bytesTotal, String problem) {
        status =
                new GroupRestoreStatus(
                        id,
                        phase,
                        chosen == null ? "" : chosen.uri(),
                        bytesDone,
                        bytesTotal,
                        manifest.lsn(),
                        manifest.completeUntil(),
                        problem);
    }

    private static Deadline callDeadline() {
        return Deadline.after(CALL_TIMEOUT);
    }
}
