package io.lynse.coordinator.failover;

import io.lynse.coordinator.health.GroupStatus;
import io.lynse.coordinator.health.NodeProbe;
import io.lynse.coordinator.health.NodeStatus;
import io.lynse.coordinator.health.ProbeResult;
import io.lynse.coordinator.shardclient.control.GroupAssignment;
import io.lynse.coordinator.shardclient.control.NodeReport;
import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.NodeNames;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Monitors one shard group. Executes the actions of its {@link GroupMonitorCore} and publishes the
 * resulting status.
 *
 * <p>All methods run on the thread of the {@link MonitorScheduler}, and never block. The results of
 * probes and proposals return to that thread as events.
 */
final class GroupMonitor {
    private record CompletedProbe(
            MemberImage member, ProbeResult result, String clusterId, Epoch epoch) {}

    private static final Logger log = LoggerFactory.getLogger(GroupMonitor.class);

    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);

    /**
     * The minimum interval between reports to the leader about one node. It matches the leader's
     * fastest probe rate for a suspected node.
     */
    private static final long REPORT_INTERVAL_NANOS = Duration.ofMillis(100).toNanos();

    private final ShardGroupId id;
    private final MonitorContext context;
    private final ExecutorService threads;
    private final GroupMonitorCore core;
    private final NodeStateChanges nodeChanges;
    private final Executor inbox;
    private final Consumer<GroupStatus> statusListener;
    private final ProbeGate gate;
    private boolean loggedAsServing;
    // By address: since when a node has responded without being bound.
    private final Map<String, Long> unboundSinceNanos = new HashMap<>();
    private volatile String lastFailure = ""; // the error of the last failed promotion
    // By address: why the node could not join.
    private final Map<String, String> joinRejections = new ConcurrentHashMap<>();
    // By address: time of the last report to the leader.
    private final Map<String, Long> lastReportNanos = new HashMap<>();

    /**
     * Creates the monitor.
     *
     * @param inbox runs a task on the scheduler's thread
     * @param statusListener receives the group's status after every event; must not block
     */
    GroupMonitor(
            ShardGroupId id,
            MonitorContext context,
            ExecutorService threads,
            GroupMonitorCore core,
            NodeStateChanges nodeChanges,
            Executor inbox,
            Consumer<GroupStatus> statusListener) {
        this.id = id;
        this.context = context;
        this.threads = threads;
        this.core = core;
        gate = new ProbeGate(core, System.nanoTime());
        this.nodeChanges = nodeChanges;
        this.inbox = inbox;
        this.statusListener = statusListener;
    }

    /**
     * Returns whether every member has been probed and the resulting actions are complete. A hung
     * member is probed continuously, so a result for each member is sufficient after the detection
     * time.
     */
    boolean hasFinishedFirstRound(long startNanos, long now) {
        return core.isIdle(now)
                || (core.hasProbedAll() && now - startNanos > context.detectionTime().toNanos());
    }

    ProbeGate gate() {
        return gate;
    }

    /** Returns the time at which the monitor needs a tick. */
    long nextDue(long now) {
        return core.nextDue(now);
    }

    /** Schedules an early probe of the node, if it belongs to this group. */
    void suspect(String uri) {
        if (!hasMember(context.authority().image().group(id), uri)) return;
        context.alarms().clearNodeAlarm(uri);
        if (context.leadership().heldLease().isEmpty()) reportToLeader(uri);
        handle(new GroupMonitorCore.Event.Suspected(uri), System.nanoTime());
    }

    private static boolean hasMember(ShardGroupImage group, String uri) {
        return group.members().stream().anyMatch(member -> member.uri().equals(uri));
    }

    /** Removes and returns the probes to send now. */
    List<NodeProbe.Request> takeProbes(boolean isLeader, boolean roundStarted) {
        ClusterImage image = context.authority().image();
        ShardGroupImage group = image.group(id);
        List<MemberImage> due = gate.takeProbes(group, isLeader, roundStarted);
        if (due.isEmpty()) return List.of();
        var assignment =
                new GroupAssignment(
                        image, group, context.coordinatorUri(), context.authority().owners());
        unboundSinceNanos.keySet().removeIf(uri -> !hasMember(group, uri));
        return due.stream().map(member -> request(member, assignment)).toList();
    }

    private NodeProbe.Request request(MemberImage member, GroupAssignment assignment) {
        Consumer<ProbeResult> onResult =
                result -> inbox.execute(() -> onProbed(member, assignment, result));
        return new NodeProbe.Request(
                member.uri(),
                assignment,
                onResult,
                timeout -> {
                    try {
                        threads.execute(() -> onResult.accept(probe(member, assignment, timeout)));
                    } catch (RejectedExecutionException closing) {
                        // A closed scheduler needs no result.
                    }
                });
    }

    private void onProbed(MemberImage member, GroupAssignment sent, ProbeResult result) {
        var probed =
                new CompletedProbe(member, result, sent.image().clusterId(), sent.group().epoch());
        handle(
                new GroupMonitorCore.Event.Probed(member.uri(), toObservation(probed)),
                probed,
                System.nanoTime());
    }

    private void onProposalCompleted() {
        handle(new GroupMonitorCore.Event.ProposalCompleted(), System.nanoTime());
    }

    void handle(GroupMonitorCore.Event event, long now) {
        handle(event, null, now);
    }

    private void handle(GroupMonitorCore.Event event, @Nullable CompletedProbe probed, long now) {
        ClusterImage image = context.authority().image();
        ShardGroupImage group = image.group(id);
        Optional<LeaseEpoch> lease = context.leadership().heldLease();
        var actions = core.onEvent(event, group, lease, now);
        gate.observe(event, image, group, now);
        if (probed != null) {
            boolean silent = probed.result() instanceof ProbeResult.Unresponsive;
            boolean starting = gate.recordResult(probed.member(), silent, now);
            NodeStatus nodeStatus = starting ? status(probed).asUnknown() : status(probed);
            publish(nodeStatus);
            NodeReport report = nodeStatus.report();
            if (report != null && (report.largestCollectionId() > 0 || report.hasStreams()))
                gate.recordData();
            context.health().recordReport(group, nodeStatus, now);
            if (nodeStatus.isHealthy() && probed.member().bound())
                unboundSinceNanos.remove(probed.member().uri());
        }
        for (GroupMonitorCore.Action action : gate.filter(actions)) execute(action, group, lease);
        GroupStatus status = status(group, lease.isPresent());
        publish(status);
        statusListener.accept(status);
    }

    /**
     * Executes one action.
     *
     * @param lease the lease epoch of the decision; the metadata rejects a command from an older
     *     lease epoch, however late it arrives
     */
    private void execute(
            GroupMonitorCore.Action action, ShardGroupImage group, Optional<LeaseEpoch> lease) {
        switch (action) {
            case GroupMonitorCore.Action.Probe _ ->
                    throw new IllegalStateException("a probe bypassed the gate of " + id);
            case GroupMonitorCore.Action.Bind(String uri, NodeId node) ->
                    threads.execute(() -> bind(uri, node, lease.orElseThrow()));
            case GroupMonitorCore.Action.ProposePromotion(var promotion) ->
                    threads.execute(() -> promote(promotion, lease.orElseThrow()));
            case GroupMonitorCore.Action.SwitchOver(var next) ->
                    threads.execute(() -> switchOver(next, group, lease.orElseThrow()));
            case GroupMonitorCore.Action.RequestPeerProbes(var uris) -> requestPeerProbes(uris);
            case GroupMonitorCore.Action.ReportNewNode(String uri, NodeId node) ->
                    reportNewNode(uri, node);
            case GroupMonitorCore.Action.ReportReachable(String to, String uri) ->
                    context.peers()
                            .sendTo(
                                    to,
                                    monitorEvent(new GroupMonitorCore.Event.ReachedByPeer(uri)));
            case GroupMonitorCore.Action.StepDown(String uri) ->
                    context.leadership()
                            .stepDown(
                                    "another coordinator can reach "
                                            + uri
                                            + " of shard group "
                                            + id
                                            + ", but this one cannot");
        }
    }

    private void requestPeerProbes(List<String> uris) {
        var request = new GroupMonitorCore.Event.ProbeRequested(context.coordinatorUri(), uris);
        context.peers().broadcast(monitorEvent(request));
    }

    /** The leader usually finds a new node itself, so the report waits for the detection time. */
    private void reportNewNode(String uri, NodeId node) {
        long now = System.nanoTime();
        if (now - unboundSinceNanos.computeIfAbsent(uri, _ -> now)
                < context.detectionTime().toNanos()) return;
        context.peers()
                .sendToLeader(monitorEvent(new GroupMonitorCore.Event.NodeSeenByPeer(uri, node)));
    }

    private CoordinatorPeers.Message monitorEvent(GroupMonitorCore.Event event) {
        return new CoordinatorPeers.Message.MonitorEvent(id, event);
    }

    /** Reports a failed request to the leader, which may not have noticed the failure yet. */
    private void reportToLeader(String uri) {
        long now = System.nanoTime();
        Long last = lastReportNanos.get(uri);
        if (last != null && now - last < REPORT_INTERVAL_NANOS) return;
        lastReportNanos.put(uri, now);
        context.peers().sendToLeader(monitorEvent(new GroupMonitorCore.Event.Suspected(uri)));
    }

    private ProbeResult probe(MemberImage member, GroupAssignment assignment, Duration timeout) {
        try {
            return context.probe().probe(member.uri(), assignment, timeout);
        } catch (RuntimeException unexpected) {
            // A shutdown interrupts running probes and closes their transports.
            if (!threads.isShutdown()) {
                log.atError()
                        .addKeyValue("node", member.uri())
                        .setCause(unexpected)
                        .log("unexpected error in health probe");
            }
            return new ProbeResult.Unresponsive("the probe failed: " + unexpected);
        }
    }

    private Observation toObservation(CompletedProbe probed) {
        return switch (probed.result()) {
            case ProbeResult.Unresponsive(String reason) -> new Observation.Unresponsive(reason);
            case ProbeResult.ConnectionRefused(String reason) ->
                    new Observation.ConnectionRefused(reason);
            case ProbeResult.HttpOnly(String reason) -> new Observation.Unusable(reason);
            case ProbeResult.Rejected(_, String reason) -> new Observation.Unusable(reason);
            case ProbeResult.Responded(NodeReport report, _) -> {
                NodeStatus status =
                        NodeStatus.of(
                                probed.member(),
                                probed.result(),
                                false,
                                probed.clusterId(),
                                id,
                                probed.epoch());
                if (status.isDisplaced()) yield new Observation.Unresponsive(status.reason());
                if (!status.isHealthy() && !status.isAnotherNode() && !status.isInOtherGroup()) {
                    yield new Observation.Unusable(status.reason());
                }
                if (status.isHealthy()) context.clock().observe(report.largestStamp());
                yield new Observation.Reported(
                        report.nodeId(),
                        CandidateReport.of(report, probed.epoch(), context.detectionTime()),
                        !status.isInOtherGroup());
            }
        };
    }

    private void bind(String uri, NodeId node, LeaseEpoch lease) {
        try {
            context.authority()
                    .propose(
                            new Command.UnderLease(lease, new Command.BindNode(id, uri, node)),
                            Deadline.after(PROPOSAL_TIMEOUT));
            log.atInfo()
                    .addKeyValue("group", id)
                    .addKeyValue("node", uri)
                    .addKeyValue("node_id", node)
                    .log("node joined");
            joinRejections.remove(uri);
        } catch (LynseException failure) {
            // A metadata outage says nothing about the node, and a later probe retries the binding.
            if (failure.error() instanceof LynseError.Conflict conflict) {
                joinRejections.put(uri, conflict.message());
            }
        } finally {
            inbox.execute(this::onProposalCompleted);
        }
    }

    private void promote(FailoverDecision.Promote promote, LeaseEpoch lease) {
        try {
            ClusterImage after =
                    context.authority()
                            .propose(
                                    new Command.UnderLease(lease, promote.command()),
                                    Deadline.after(PROPOSAL_TIMEOUT))
                            .image();
            lastFailure = "";
            context.promotions().recordPromotion(after.group(id), promote.cause());
        } catch (LynseException failure) {
            lastFailure =
                    "promotion of " + promote.candidate() + " failed: " + failure.error().message();
        } finally {
            inbox.execute(this::onProposalCompleted);
        }
    }

    private void switchOver(
            FailoverDecision.Promote next, ShardGroupImage group, LeaseEpoch lease) {
        try {
            context.switchover().run(group, next, lease, Deadline.after(PROPOSAL_TIMEOUT));
        } catch (LynseException failure) {
            log.atWarn()
                    .addKeyValue("group", id)
                    .addKeyValue("reason", failure.error().message())
                    .log("handover failed for a primary that is shutting down or has a full disk");
        } finally {
            inbox.execute(this::onProposalCompleted);
        }
    }

    private NodeStatus status(CompletedProbe probed) {
        String uri = probed.member().uri();
        NodeStatus status =
                NodeStatus.of(
                        probed.member(),
                        probed.result(),
                        core.isUnhealthy(uri),
                        probed.clusterId(),
                        id,
                        probed.epoch());
        String rejection = joinRejections.get(uri);
        boolean wouldJoin =
                status.isAnotherNode() || status.isHealthy() && !probed.member().bound();
        return rejection != null && wouldJoin ? status.asCopiedNode(rejection) : status;
    }

    private GroupStatus status(ShardGroupImage group, boolean isLeader) {
        return switch (core.decision()) {
            case FailoverDecision.Keep _, FailoverDecision.HandOver _ ->
                    new GroupStatus(id, group.epoch(), null);
            case FailoverDecision.NoSafeMember(_, Problem problem) ->
                    new GroupStatus(
                            id,
                            group.epoch(),
                            withRestoreAdvice(group, withPrimaryStatus(group, problem)));
            case FailoverDecision.FailureUnconfirmed(_, Problem problem) ->
                    new GroupStatus(id, group.epoch(), withPrimaryStatus(group, problem));
            case FailoverDecision.Promote promote ->
                    new GroupStatus(
                            id,
                            group.epoch(),
                            new Problem(
                                    ProblemCode.PROMOTION_PENDING,
                                    promotionReason(promote.candidate(), isLeader)));
            case null ->
                    new GroupStatus(
                            id,
                            group.epoch(),
                            withPrimaryStatus(
                                    group,
                                    new Problem(
                                            ProblemCode.NOT_PROBED,
                                            group.primary() + " has not responded yet")));
        };
    }

    private Problem withRestoreAdvice(ShardGroupImage group, Problem problem) {
        if (group.awaitsRestore()) {
            return new Problem(problem.code(), "it is being restored from the object store");
        }
        if (!context.health().advisesRestore() || problem.code() == ProblemCode.WAITING_FOR_WITNESS)
            return problem;
        return new Problem(
                problem.code(),
                problem.message()
                        + ". If every member has lost its data, run: lynse cluster restore-group "
                        + id);
    }

    private String promotionReason(MemberImage candidate, boolean isLeader) {
        if (!isLeader) return candidate + " is waiting to be promoted by the leader coordinator";
        return lastFailure.isEmpty() ? candidate + " is being promoted" : lastFailure;
    }

    /** Appends the result of the primary's last probe to a reason. */
    private Problem withPrimaryStatus(ShardGroupImage group, Problem problem) {
        String reason = problem.message();
        String message =
                context.health()
                        .node(group.primary().uri())
                        .filter(status -> !status.isHealthy() && !status.reason().isEmpty())
                        .map(status ->
                                reason + " (" + status.state() + ": " + status.reason() + ")")
                        .orElse(reason);
        return new Problem(problem.code(), message);
    }

    private void publish(NodeStatus status) {
        NodeStatus previous = context.health().node(status.member().uri()).orElse(null);
        NodeState before = previous == null ? NodeState.UNKNOWN : previous.state();
        context.health().put(status);
        if (status.transport() != null
                && !status.fallbackReason().isEmpty()
                        == (previous == null || previous.fallbackReason().isEmpty())) {
            logTransportChange(status);
        }
        if (before != status.state()) logStateChange(status);
    }

    private void logStateChange(NodeStatus status) {
        ClusterImage image = context.authority().image();
        String uri = status.member().uri();
        String node = NodeNames.of(uri, image);
        Predicate<String> isMember =
                member ->
                        image.groups().values().stream()
                                .anyMatch(group -> hasMember(group, member));
        Optional<NodeState> before = nodeChanges.record(node, uri, status.state(), isMember);
        Level level = status.isHealthy() ? Level.INFO : Level.WARN;
        var event =
                log.atLevel(before.isPresent() ? level : Level.DEBUG)
                        .addKeyValue("node", node)
                        .addKeyValue("group", id)
                        .addKeyValue("state", status.state())
                        .addKeyValue("reason", status.reason());
        if (before.isEmpty()) event.log("member state changed");
        else event.addKeyValue("state_before", before.get()).log("node state changed");
    }

    private static void logTransportChange(NodeStatus status) {
        log.atLevel(status.fallbackReason().isEmpty() ? Level.INFO : Level.WARN)
                .addKeyValue("node", status.member().uri())
                .addKeyValue("transport", status.transport())
                .addKeyValue("reason", status.fallbackReason())
                .log("node transport changed");
    }

    private void publish(GroupStatus status) {
        context.health().put(status);
        // After every handover, the new primary is briefly without a probe result.
        if (core.decision() == null || loggedAsServing == status.hasPrimary()) return;
        loggedAsServing = status.hasPrimary();
        log.atLevel(status.hasPrimary() ? Level.INFO : Level.WARN)
                .addKeyValue("group", status.group())
                .addKeyValue("epoch", status.epoch())
                .addKeyValue(
                        "reason",
                        NodeNames.replaceIds(status.reason(), context.authority().image()))
                .log(
                        status.hasPrimary()
                                ? "primary is serving"
                                : "shard group has no working primary");
    }
}
