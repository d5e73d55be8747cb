package io.lynse.tests.simulation;

import io.lynse.coordinator.failover.CandidateReport;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.coordinator.failover.LogReport;
import io.lynse.coordinator.failover.Observation;
import io.lynse.coordinator.failover.ProbeGate;
import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.MemberReport;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * A coordinator's monitor for one shard group. It hosts the production state machine and executes
 * its actions. It ends with the coordinator process.
 */
final class SimGroupMonitor {

    static final long INTERVAL = 500 * World.MILLI;
    private static final int FAILURES = 3;

    private final SimCoordinator coordinator;
    private final Simulation simulation;
    private final ShardGroupId id;
    private final GroupMonitorCore core;
    private final ProbeGate gate;
    // The latest report, by URI.
    private final Map<String, MemberReport> lastReports = new HashMap<>();
    // The result of the latest probe, by URI.
    private final Map<String, Observation> observations = new HashMap<>();
    private long nextTickAt = Long.MAX_VALUE;
    private long tickGeneration;

    SimGroupMonitor(SimCoordinator coordinator, Simulation simulation, ShardGroupId id) {
        this.coordinator = coordinator;
        this.simulation = simulation;
        this.id = id;
        core =
                new GroupMonitorCore(
                        new GroupMonitorCore.Settings(
                                Duration.ofNanos(INTERVAL),
                                simulation.bug.probesImmediately(),
                                simulation.bug.requiresWitness()),
                        simulation.bug.breakers(FAILURES));
        gate = new ProbeGate(core, coordinator.nanos());
    }

    ProbeGate gate() {
        return gate;
    }

    void on(GroupMonitorCore.Event event) {
        ShardGroupImage group = simulation.bug.groupSeenByMonitor(coordinator.group(id));
        List<GroupMonitorCore.Action> actions =
                core.onEvent(event, group, coordinator.leaderEpoch(), coordinator.nanos());
        actions = simulation.bug.actions(core, group, event, actions);
        if (coordinator.probesInRounds()) actions = applyGate(event, group, actions);
        for (GroupMonitorCore.Action action : actions) execute(action, group);
        scheduleTick();
    }

    private List<GroupMonitorCore.Action> applyGate(
            GroupMonitorCore.Event event,
            ShardGroupImage group,
            List<GroupMonitorCore.Action> actions) {
        long now = coordinator.nanos();
        gate.observe(event, coordinator.image(), group, now);
        if (event instanceof GroupMonitorCore.Event.Probed(String uri, Observation result)) {
            for (MemberImage member : group.members()) {
                if (member.uri().equals(uri))
                    gate.recordResult(member, result instanceof Observation.Unresponsive, now);
            }
            boolean hasData =
                    result instanceof Observation.Reported reported
                            && reported.report().lastLsn().value() > 0;
            if (hasData && simulation.bug.recordsData()) gate.recordData();
        }
        var passed = new ArrayList<>(gate.filter(actions));
        boolean roundStarted = event instanceof GroupMonitorCore.Event.RoundStarted;
        gate.takeProbes(group, coordinator.leaderEpoch().isPresent(), roundStarted)
                .forEach(member -> passed.add(new GroupMonitorCore.Action.Probe(member)));
        return passed;
    }

    /** Returns the member's response to the latest probe, or empty if there was none. */
    Optional<CandidateReport> currentReport(MemberImage member) {
        return observations.get(member.uri()) instanceof Observation.Reported reported
                        && member.is(reported.node())
                ? Optional.of(reported.report())
                : Optional.empty();
    }

    /** Returns whether the latest probe of the URI got no response. */
    boolean isUnresponsive(String uri) {
        Observation last = observations.get(uri);
        return last != null && !(last instanceof Observation.Reported);
    }

    private void scheduleTick() {
        long due = core.nextDue(coordinator.nanos());
        if (nextTickAt <= due) return;
        nextTickAt = due;
        long generation = ++tickGeneration;
        coordinator.scheduleAt(
                due,
                () -> {
                    if (generation != tickGeneration) return;
                    nextTickAt = Long.MAX_VALUE;
                    on(new GroupMonitorCore.Event.Tick());
                });
    }

    private void execute(GroupMonitorCore.Action action, ShardGroupImage group) {
        if (action instanceof GroupMonitorCore.Action.ProposePromotion(var next)) {
            simulation.group(id).corruptionChecks.onPromotion(group, next.candidate(), lastReports);
        }
        switch (action) {
            case GroupMonitorCore.Action.Probe(MemberImage member) -> probe(member.uri(), group);
            case GroupMonitorCore.Action.Bind(String uri, NodeId node) ->
                    propose(new Command.BindNode(group.id(), uri, node));
            case GroupMonitorCore.Action.ProposePromotion(var next) -> propose(next.command());
            case GroupMonitorCore.Action.SwitchOver _ ->
                    throw new IllegalStateException(
                            "simulated nodes only crash, so no graceful switchover is expected");
            case GroupMonitorCore.Action.RequestPeerProbes(var uris) ->
                    coordinator.sendToOthers(
                            id,
                            new GroupMonitorCore.Event.ProbeRequested(coordinator.address, uris));
            case GroupMonitorCore.Action.ReportReachable(String to, String uri) ->
                    coordinator.sendTo(to, id, new GroupMonitorCore.Event.ReachedByPeer(uri));
            case GroupMonitorCore.Action.ReportNewNode(String uri, NodeId node) ->
                    coordinator.sendToLeader(
                            id, new GroupMonitorCore.Event.NodeSeenByPeer(uri, node));
            case GroupMonitorCore.Action.StepDown(String uri) -> coordinator.releaseLease(uri);
        }
    }

    private void probe(String uri, ShardGroupImage group) {
        boolean[] completed = {false};
        Consumer<Observation> complete =
                observation -> {
                    if (completed[0]) return;
                    completed[0] = true;
                    observations.put(uri, observation);
                    on(new GroupMonitorCore.Event.Probed(uri, observation));
                };
        if (simulation.network.isConnectionRefused(
                coordinator.address, SimNetwork.addressOf(uri))) {
            coordinator.schedule(
                    World.MILLI,
                    () ->
                            complete.accept(
                                    new Observation.ConnectionRefused("no process is listening")));
            return;
        }
        GroupView view = coordinator.assignment(group);
        simulation.sendToNode(
                coordinator.address,
                uri,
                node -> {
                    NodeId nodeId = node.disk.node;
                    PersistentState.Assignment stored = node.disk.state.assignment();
                    boolean mayJoin = stored == null || stored.view().group().equals(id);
                    Consumer<MemberReport> onReport =
                            report ->
                                    simulation.network.send(
                                            node.address,
                                            coordinator.address,
                                            () ->
                                                    coordinator.whenUp(() -> {
                                                        lastReports.put(uri, report);
                                                        complete.accept(
                                                                new Observation.Reported(
                                                                        nodeId,
                                                                        toCandidateReport(
                                                                                report, group),
                                                                        mayJoin));
                                                    }));
                    if (simulation.bug.probesCarryAssignments()) {
                        node.probe(view, onReport);
                    } else {
                        node.report(onReport);
                    }
                });
        coordinator.schedule(
                INTERVAL * 9 / 10,
                () -> complete.accept(new Observation.Unresponsive("no answer")));
    }

    private CandidateReport toCandidateReport(MemberReport report, ShardGroupImage group) {
        boolean isPrimary = report.leads() && report.seen().equals(group.epoch());
        boolean missesPrimary =
                report.primaryRefusedConnection()
                        || report.sincePrimaryContact().toNanos() >= FAILURES * INTERVAL;
        var log =
                new LogReport(
                        report.lastEpoch(), report.last(), report.applied(), report.unverified());
        return new CandidateReport(
                isPrimary,
                report.seen(),
                report.led(),
                log,
                missesPrimary,
                simulation.bug.assumedIntegrity(report.integrity(), isPrimary),
                false,
                false,
                report.problem());
    }

    private void propose(Command command) {
        coordinator
                .leaderEpoch()
                .ifPresentOrElse(
                        lease ->
                                coordinator.propose(
                                        new Command.UnderLease(lease, command),
                                        () -> on(new GroupMonitorCore.Event.ProposalCompleted())),
                        () ->
                                coordinator.schedule(
                                        0,
                                        () -> on(new GroupMonitorCore.Event.ProposalCompleted())));
    }
}
