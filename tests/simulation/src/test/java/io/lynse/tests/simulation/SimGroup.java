package io.lynse.tests.simulation;

import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.replication.ReadLease;
import io.lynse.shard.replication.ReplicationSettings;
import io.lynse.shard.replication.RequestResult;
import io.lynse.tests.oracle.Violation;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** A simulated shard group, with its nodes and invariant checks. */
public final class SimGroup {

    public final ShardGroupId id;
    final CorruptionChecks corruptionChecks;
    final Oracle oracle;
    final List<SimNode> nodes = new ArrayList<>();
    private final Simulation simulation;
    private final List<String> addresses = new ArrayList<>();
    private final Map<String, Long> deposedGrantsAt = new HashMap<>(); // by the receiver's URI
    private Epoch highestLedEpoch = Epoch.NONE;

    /** Creates a group whose nodes are added later. */
    SimGroup(Simulation simulation, ShardGroupId id) {
        this(simulation, id, 'n', 0);
    }

    /**
     * Creates a group.
     *
     * @param addressPrefix the prefix of its nodes' addresses
     */
    SimGroup(Simulation simulation, ShardGroupId id, char addressPrefix, int size) {
        this.simulation = simulation;
        this.id = id;
        corruptionChecks = new CorruptionChecks(simulation.world);
        oracle =
                new Oracle(
                        simulation.durability.minActiveMembers(),
                        corruptionChecks,
                        simulation.world.counts);
        for (int i = 1; i <= size; i++) addresses.add("" + addressPrefix + i);
    }

    /**
     * Returns the group as configured: no node id is bound yet, and all replicas are out of sync.
     */
    ShardGroupImage initial() {
        var replicas = new ArrayList<ReplicaImage>();
        for (String address : addresses.subList(1, addresses.size())) {
            replicas.add(
                    new ReplicaImage(
                            new MemberImage("http://" + address, null), ReplicaState.STALE));
        }
        return new ShardGroupImage(
                id,
                new MemberImage("http://" + addresses.getFirst(), null),
                new Epoch(1),
                1,
                replicas);
    }

    void start(ReplicationSettings settings) {
        for (String address : addresses) {
            nodes.add(new SimNode(simulation, this, "http://" + address, 0, settings));
        }
    }

    /** Returns the group from the current metadata. */
    public ShardGroupImage image() {
        return simulation.metadata.image().group(id);
    }

    SimNode primary() {
        SimNode node = simulation.node(image().primary());
        return node != null ? node : nodes.getFirst();
    }

    /** Checks the result of a successful read. */
    void checkRead(int key, SimRead.Result result, Oracle.ReadStart readStart, boolean strong) {
        long applied = ((RequestResult.Readable) result.response().result()).applied().value();
        if (strong && !result.unconfirmed().isEmpty()) {
            throw new Violation("a strong read is always confirmed", result.toString());
        }
        // A member serves an unconfirmed read based on its assignment, even if it has since seen a
        // later epoch.
        long epoch =
                result.unconfirmed().isEmpty()
                        ? result.response().epoch()
                        : result.response().assignmentEpoch();
        switch (oracle.checkRead(key, applied, result.response().value(), epoch, readStart)) {
            case CURRENT -> {}
            case LOST_BRANCH -> simulation.world.counts.lostBranchReads++;
            case STALE -> {
                // The documented exceptions: a read that is marked as unconfirmed, a default read
                // that
                // a deposed primary served or granted, and a lease on a wrong clock.
                boolean deposed =
                        image().epoch().value() > result.response().epoch()
                                && !result.response().mustBeCurrent();
                if (!result.unconfirmed().isEmpty()) {
                    simulation.world.counts.staleUnconfirmedReads++;
                } else if (!strong && (deposed || result.response().wrongClock())) {
                    simulation.world.counts.staleReads++;
                } else {
                    throw new Violation(
                            "a read sees every acknowledged write",
                            "key "
                                    + key
                                    + " at "
                                    + applied
                                    + ", but the acknowledged LSN was "
                                    + readStart.acknowledged()
                                    + (strong ? ", strong" : ""));
                }
            }
        }
    }

    /**
     * Returns whether a documented exception lets a default read succeed in an outdated epoch. A
     * primary counts as deposed only once its successor has begun. A new epoch in the metadata is
     * not enough, because the opening of a group keeps the primary.
     */
    boolean mayMissLaterEpoch(SimNode.NodeResponse response) {
        boolean deposed = highestLedEpoch.value() > response.epoch() && !response.mustBeCurrent();
        return deposed || response.wrongClock();
    }

    public boolean hasAcknowledgedWrite() {
        return oracle.acknowledgedCount() > 0;
    }

    /** Records that a primary has persisted its epoch. */
    void onEpochLed(Epoch epoch) {
        if (epoch.compareTo(highestLedEpoch) > 0) highestLedEpoch = epoch;
    }

    /** Records a confirmation or a lease that a primary sends. */
    void onGrant(MemberImage to, Epoch epoch) {
        if (epoch.compareTo(highestLedEpoch) < 0) {
            deposedGrantsAt.put(to.uri(), simulation.world.now());
        }
    }

    /**
     * Returns whether a replica may serve a read with a grant that a primary issued after its
     * successor had begun. Only such a grant excuses a stale read.
     */
    boolean mayUseDeposedGrant(SimNode replica, long readArrivedAt) {
        return deposedGrantsAt.get(replica.uri) instanceof Long grantedAt
                && readArrivedAt - grantedAt < ReadLease.HONORED_FOR.toNanos();
    }

    void checkInSyncMembers() {
        oracle.checkInSyncMembers(image(), simulation::node);
    }

    /**
     * A node on an old copy of its disk may be the primary only if the copy has every entry that
     * was committed before a later primary took over.
     */
    void checkPrimary(SimNode node) {
        var leading = node.leading();
        if (leading == null || !node.disk.isRolledBack()) return;
        if (!oracle.hasCommittedThrough(leading.epoch(), node.disk)) {
            throw new Violation(
                    "a member on an outdated disk is never the primary",
                    node.address + " is the primary with a log that ends at " + node.disk.last());
        }
        if (oracle.hasCommitted(node.disk)) node.disk.markCurrent();
    }

    /** Returns whether another in-sync member has all committed data intact. */
    public boolean hasIntactPeer(SimNode chosen) {
        for (MemberImage member : image().activeMembers()) {
            SimNode node = simulation.node(member);
            if (node != null
                    && node != chosen
                    && node.identity().equals(member)
                    && node.isIntact()
                    && !node.lacksCommitted()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the members that an operator could force-promote: those that are running and have
     * intact data.
     *
     * @param outOfSyncOnly whether to return only out-of-sync members
     */
    List<MemberImage> candidates(boolean outOfSyncOnly) {
        ShardGroupImage group = image();
        List<MemberImage> active = group.activeMembers();
        return group.members().stream()
                .filter(member ->
                        !member.equals(group.primary())
                                && isCandidate(member)
                                && !(outOfSyncOnly && active.contains(member)))
                .toList();
    }

    private boolean isCandidate(MemberImage member) {
        SimNode node = simulation.node(member);
        return node != null
                && node.isUp()
                && node.identity().equals(member)
                && node.isIntact()
                && !node.disk.isRolledBack();
    }

    /** Lets the group commit with fewer members, after {@code min_active_members} has changed. */
    public void lowerMinimum(int members) {
        oracle.lowerMinimum(members);
    }

    public boolean allApplied() {
        return oracle.allApplied(nodes);
    }

    /**
     * Checks the final state, after faults have stopped for long enough.
     *
     * @return whether the group recovered without an operator
     */
    public boolean checkRecovered() {
        ShardGroupImage group = image();
        @Nullable SimNode primary = simulation.node(group.primary());
        if (primary != null
                && (!primary.identity().equals(group.primary())
                        || (primary.disk.rebuildMark() != null && !hasIntactPeer(primary)))) {
            // The member lost its disk just as it was promoted to replace an unresponsive primary.
            // An operator must decide what may be lost.
            simulation.world.counts.waitingForOperators++;
            return false;
        }
        for (ReplicaImage replica : group.replicas()) {
            if (simulation.durability.synchronous() && replica.state() != ReplicaState.ACTIVE) {
                throw new Violation(
                        "all replicas rejoin the in-sync set", replica + " in " + group);
            }
        }
        if (oracle.checkFinalState(nodes)) simulation.world.counts.groupsWithSharedCorruption++;
        return true;
    }
}
