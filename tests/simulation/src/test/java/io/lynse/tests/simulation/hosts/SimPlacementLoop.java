package io.lynse.tests.simulation.hosts;

import io.lynse.coordinator.placement.HostLiveness;
import io.lynse.coordinator.placement.MemberTimeouts;
import io.lynse.coordinator.placement.PlacementAction;
import io.lynse.coordinator.placement.PlacementPolicy;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.NodeId;
import io.lynse.tests.simulation.SimCoordinator;
import io.lynse.tests.simulation.SimNetwork;
import io.lynse.tests.simulation.World;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The host monitor and the placement loop of one coordinator process. The production {@link
 * PlacementPolicy} decides the actions. The timeouts are shortened to keep a run cheap.
 */
final class SimPlacementLoop {

    /** A host is down after 1 second and out after 5 seconds. */
    private static final int LIVENESS_SPEEDUP = 3;

    /** An unresponsive member on a running host has failed after 5 seconds. */
    private static final int MEMBER_TIMEOUT_SPEEDUP = 60;

    private static final long INTERVAL = 300 * World.MILLI;
    private static final long RETRY_BACKOFF = 3 * World.SECOND;

    private static final Duration REPLACEMENT_WAIT = Duration.ofSeconds(15);

    private record Contact(long respondedAt, HostLiveness liveness, boolean responds) {}

    private final HostSimulation cluster;
    private final SimCoordinator coordinator;
    private final Map<NodeId, Contact> contacts = new HashMap<>();
    private final Map<PlacementAction, Long> startedAt = new HashMap<>();
    private MemberTimeouts timeouts = MemberTimeouts.NONE;
    private @Nullable PlacementView lastView;
    private List<PlacementAction> actions = List.of();

    SimPlacementLoop(HostSimulation cluster, SimCoordinator coordinator) {
        this.cluster = cluster;
        this.coordinator = coordinator;
        coordinator.scheduleEvery(INTERVAL, this::runOnce);
    }

    /** Returns the coordinator's image with its latest observations. */
    PlacementView view() {
        ClusterImage image = coordinator.image();
        var liveness = new HashMap<String, HostLiveness>();
        var responsive = new HashSet<String>();
        for (HostImage host : HostSimulation.topology(image).hosts().values()) {
            Contact contact = contacts.get(host.nodeId());
            if (contact == null) continue;
            liveness.put(host.name(), contact.liveness());
            if (!contact.responds()) continue;
            for (ShardGroupImage group : image.groups().values()) {
                for (MemberImage member : group.members()) {
                    if (host.hosts(member.uri()) && isIntact(group, member))
                        responsive.add(member.uri());
                }
            }
        }
        return new PlacementView(
                image,
                liveness,
                responsive,
                timeouts.expired(coordinator.nanos() * MEMBER_TIMEOUT_SPEEDUP));
    }

    /**
     * Returns the policy's actions for the current view. An unchanged view is not evaluated again.
     */
    List<PlacementAction> decide() {
        PlacementView view = view();
        if (lastView == null
                || !HostSimulation.samePlacement(lastView.image(), view.image())
                || !lastView.liveness().equals(view.liveness())
                || !lastView.timedOut().equals(view.timedOut())
                || !lastView.responsive().equals(view.responsive())) {
            actions = cluster.simulation.bug.placementActions(view);
            lastView = view;
        }
        return actions;
    }

    /** Proposes a command if the coordinator holds the lease. */
    void propose(Command command) {
        coordinator
                .leaderEpoch()
                .ifPresent(lease ->
                        coordinator.propose(new Command.UnderLease(lease, command), () -> {}));
    }

    private boolean isIntact(ShardGroupImage group, MemberImage member) {
        return coordinator
                .currentReport(group.id(), member)
                .filter(report -> report.integrity() == DataIntegrity.INTACT)
                .filter(report ->
                        !(report.log().unverified() && group.activeMembers().contains(member)))
                .isPresent();
    }

    private void runOnce() {
        HostSimulation.topology(coordinator.image()).hosts().values().forEach(this::poll);
        timeouts = timeouts.observe(stalledMembers(), coordinator.nanos() * MEMBER_TIMEOUT_SPEEDUP);
        if (coordinator.leaderEpoch().isEmpty()) return;
        long now = coordinator.nanos();
        startedAt.values().removeIf(start -> now - start > RETRY_BACKOFF);
        for (PlacementAction action : decide()) {
            if (startedAt.putIfAbsent(action, now) == null) execute(action);
        }
    }

    /** Returns the members on running hosts that do not respond, or block a forming group. */
    private Set<String> stalledMembers() {
        ClusterImage image = coordinator.image();
        var uris = new HashSet<String>();
        for (ShardGroupImage group : image.groups().values()) {
            for (MemberImage member : group.members()) {
                if (!coordinator.isUnresponsive(group.id(), member.uri())) continue;
                HostSimulation.topology(image)
                        .hostOf(member.uri())
                        .map(host -> contacts.get(host.nodeId()))
                        .filter(contact -> contact.liveness() == HostLiveness.UP)
                        .ifPresent(_ -> uris.add(member.uri()));
            }
        }
        if (image.formingGroups().isEmpty()) return uris;
        PlacementView view = view();
        view.members().stream()
                .filter(member ->
                        member.blocksForming() && view.livenessOf(member.host()) == HostLiveness.UP)
                .forEach(member -> uris.add(member.uri()));
        return uris;
    }

    private void poll(HostImage listed) {
        SimHost host = cluster.host(listed.name());
        SimNetwork network = cluster.simulation.network;
        long now = coordinator.nanos();
        if (host.isRunning()
                && host.hasId(listed.nodeId())
                && !network.isCut(coordinator.address, host.coordinator.address)
                && !network.isCut(host.coordinator.address, coordinator.address)) {
            contacts.put(listed.nodeId(), new Contact(now, HostLiveness.UP, true));
            return;
        }
        Contact last =
                contacts.getOrDefault(
                        listed.nodeId(), new Contact(now, HostLiveness.JOINING, false));
        Duration silence = Duration.ofNanos((now - last.respondedAt()) * LIVENESS_SPEEDUP);
        contacts.put(
                listed.nodeId(),
                new Contact(
                        last.respondedAt(),
                        last.liveness().after(silence, REPLACEMENT_WAIT, Duration.ZERO),
                        false));
    }

    private void execute(PlacementAction action) {
        cluster.simulation.world.trace(62, () -> coordinator.address + " executes " + action);
        switch (action) {
            case PlacementAction.Place(var group, String host, long version) ->
                    propose(new Command.PlaceReplica(group, host, version));
            case PlacementAction.Retire(var group, String uri, long version) ->
                    propose(new Command.RetireReplica(group, uri, version));
            case PlacementAction.RaiseMinActiveMembers(int minimum) ->
                    propose(new Command.SetMinActiveMembers(minimum));
            case PlacementAction.PlaceGroup(var group, String host, long version) ->
                    propose(new Command.PlaceGroup(group, host, version));
            case PlacementAction.OpenGroups(int count) -> propose(new Command.OpenGroups(count, 0));
            case PlacementAction.ConfirmGroups(int count) ->
                    cluster.simulation.write(
                            coordinator,
                            cluster.simulation.groups.getFirst(),
                            () -> propose(new Command.ConfirmGroups(count)));
            case PlacementAction.MovePrimary(var id, String uri) -> {
                ShardGroupImage group = coordinator.image().group(id);
                group.activeMembers().stream()
                        .filter(member -> member.uri().equals(uri))
                        .forEach(member -> coordinator.switchOverTo(group, member));
            }
        }
    }
}
