package io.lynse.tests.simulation.membership;

import io.lynse.coordinator.placement.HostLiveness;
import io.lynse.coordinator.placement.PlacedMember;
import io.lynse.coordinator.placement.PlacementAction;
import io.lynse.coordinator.placement.PlacementPolicy;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.Topology;
import io.lynse.model.cluster.HostDisk;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.membership.MembershipSimulation.Count;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;

/**
 * The metadata of one cluster and the loops of its leader. The metadata is one register, which
 * accepts commands while a majority of the voters responds.
 */
final class ModelCluster {

    private static final Duration REPLACEMENT_WAIT = Duration.ofSeconds(15);

    private record Contact(long respondedAt, HostLiveness liveness, @Nullable HostDisk disk) {}

    final String id;
    final ModelVoters voters;
    final ModelGroups groups;
    private final MembershipSimulation simulation;
    private final Map<NodeId, Contact> contacts = new HashMap<>();
    private ClusterImage image;

    /** The last view that needed no action. An equal view is not evaluated again. */
    private @Nullable PlacementView settled;

    ModelCluster(
            MembershipSimulation simulation,
            ClusterImage first,
            UUID raftGroup,
            Map<ShardGroupId, Long> sizes) {
        this.simulation = simulation;
        id = first.clusterId();
        image = first;
        voters = new ModelVoters(simulation, this, raftGroup);
        groups = new ModelGroups(simulation, this, sizes);
    }

    ClusterImage image() {
        return image;
    }

    Topology topology() {
        return Objects.requireNonNull(image.topology());
    }

    List<ModelHost> runningHosts() {
        return simulation.hosts.values().stream().filter(host -> host.runsIn(this)).toList();
    }

    boolean hasLeader() {
        return voters.hasQuorum() && !runningHosts().isEmpty();
    }

    /** Returns whether the placement has no action left. */
    boolean isSettled() {
        return view().equals(settled);
    }

    /** Applies a command, and returns whether it was accepted. */
    boolean propose(Command command) {
        if (!voters.hasQuorum()
                || !(Decision.decide(image, command) instanceof Decision.Accepted(var records)))
            return false;
        for (MetadataRecord record : records) image = image.apply(record);
        simulation.world.trace(image.metaEpoch(), () -> id + ": " + command);
        return true;
    }

    /** Returns the image with the leader's latest observations. */
    PlacementView view() {
        var liveness = new HashMap<String, HostLiveness>();
        var disks = new HashMap<String, HostDisk>();
        for (HostImage listed : topology().hosts().values()) {
            Contact contact = contacts.get(listed.nodeId());
            if (contact == null) continue;
            liveness.put(listed.name(), contact.liveness());
            if (contact.disk() != null) disks.put(listed.name(), contact.disk());
        }
        return new PlacementView(
                image, liveness, groups.responsive(), Set.of(), disks, Map.of(), Map.of());
    }

    void step() {
        List<ModelHost> running = runningHosts();
        if (running.isEmpty()) {
            contacts.clear();
            return;
        }
        boolean hasQuorum = voters.hasQuorum();
        if (hasQuorum) {
            for (ModelHost host : running) {
                host.directory.cached = image;
                groups.reconcile(host);
            }
            groups.repair();
        }
        List<String> announced = hasQuorum ? voters.uris() : List.of();
        topology().hosts().values().forEach(listed -> poll(listed, announced));
        if (!hasQuorum) return;
        place();
        // A change of the voters can take longer than a move.
        if (simulation.random.chance(0.2)) voters.supervise(topology());
    }

    private void poll(HostImage listed, List<String> announced) {
        long now = simulation.world.now();
        ModelHost host = simulation.respondingAt(ModelHost.addressOf(listed.name()));
        if (host != null) host.onPoll(this, announced);
        Contact next;
        if (host != null && host.directory.nodeId.equals(listed.nodeId())) {
            HostLiveness liveness =
                    equals(host.directory.cluster) ? HostLiveness.UP : HostLiveness.JOINING;
            next = new Contact(now, liveness, host.disk.report());
        } else {
            Contact last =
                    contacts.getOrDefault(
                            listed.nodeId(), new Contact(now, HostLiveness.JOINING, null));
            Duration silence = Duration.ofNanos(now - last.respondedAt());
            next =
                    new Contact(
                            last.respondedAt(),
                            last.liveness().after(silence, REPLACEMENT_WAIT, Duration.ZERO),
                            last.disk());
        }
        contacts.put(listed.nodeId(), next);
    }

    private void place() {
        PlacementView view = view();
        if (view.equals(settled)) return;
        List<PlacementAction> actions = simulation.bug.placementActions(view);
        settled = actions.isEmpty() ? view : null;
        if (actions.isEmpty() && !PlacementPolicy.shortages(view).isEmpty())
            simulation.count(Count.NO_SPACE_FOR_REPLICA);
        actions.forEach(this::execute);
    }

    private void execute(PlacementAction action) {
        switch (action) {
            case PlacementAction.Place(var group, String host, long version) -> {
                if (propose(new Command.PlaceReplica(group, host, version)))
                    checkSpace(host, group);
            }
            case PlacementAction.Retire(var group, String uri, long version) ->
                    propose(new Command.RetireReplica(group, uri, version));
            case PlacementAction.RaiseMinActiveMembers(int minimum) ->
                    propose(new Command.SetMinActiveMembers(minimum));
            case PlacementAction.PlaceGroup _,
                    PlacementAction.OpenGroups _,
                    PlacementAction.ConfirmGroups _ ->
                    throw new IllegalStateException("the simulated groups are fixed: " + action);
            case PlacementAction.MovePrimary(var groupId, String uri) -> {
                ShardGroupImage group = image.group(groupId);
                group.activeMembers().stream()
                        .filter(member -> member.uri().equals(uri))
                        .forEach(next ->
                                propose(
                                        new Command.SwitchOver(
                                                groupId, next, group.epoch(), group.epoch())));
            }
        }
    }

    /** Checks a host that has just got a member. The report of a stopped host can be outdated. */
    private void checkSpace(String name, ShardGroupId placed) {
        ModelHost host = simulation.respondingAt(ModelHost.addressOf(name));
        if (host == null || !equals(host.directory.cluster)) return;
        long pending =
                groups.pendingBytes(
                        host, group -> group.id().equals(placed) || hasReportedSize(group));
        if (!host.disk.watermarks.fits(host.disk.freeBytes(), pending)) {
            throw new Violation(
                    "a member is placed only where it fits",
                    "%s must copy %d bytes, and has %d free"
                            .formatted(name, pending, host.disk.freeBytes()));
        }
    }

    /**
     * A new leader cannot learn the size of a group whose in-sync members are all down or wiped.
     * That must not stop the repair of other groups. The disk budget refuses a copy that no longer
     * fits.
     */
    private boolean hasReportedSize(ShardGroupImage group) {
        PlacementView view = view();
        return view.members(group).stream()
                .anyMatch(member -> member.inSync() && reportedBytes(view, member) > 0);
    }

    private static long reportedBytes(PlacementView view, PlacedMember member) {
        HostDisk disk = view.disks().get(member.host().name());
        return disk == null
                ? 0
                : disk.memberBytes().getOrDefault(ModelDisk.nameOf(member.uri()), 0L);
    }
}
