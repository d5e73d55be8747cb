package io.lynse.coordinator.failover;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.failover.FailoverDecision.FailureUnconfirmed;
import io.lynse.coordinator.failover.FailoverDecision.HandOver;
import io.lynse.coordinator.failover.FailoverDecision.Keep;
import io.lynse.coordinator.failover.FailoverDecision.NoSafeMember;
import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.NodeId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;

/**
 * The state machine that monitors one shard group. It schedules probes, tracks member health and
 * decides on failover. It turns events into actions and uses no threads, clocks or sockets. Every
 * coordinator probes, but only the leader acts on decisions.
 *
 * <p>Each member is probed once per interval, and consecutive failures open its circuit breaker. An
 * unresponsive primary is therefore replaced after the interval times the failure threshold.
 *
 * <p>There is a fast path for a dead process. If a node that was healthy in the current lease epoch
 * refuses connections, it is probed every {@link #REFUSED_PROBE_INTERVAL} until it reaches the same
 * threshold. The other members are probed at that rate too, to learn whether they have lost the
 * primary. Failover then takes about a second.
 *
 * <p>Times are {@link System#nanoTime} values. Not thread-safe.
 */
public final class GroupMonitorCore {

    /**
     * Probe settings.
     *
     * @param fastFailover whether a refused connection or a failure report triggers a probe before
     *     the interval ends
     * @param requireWitness whether a restarted member is promoted only after another in-sync
     *     member has reported
     */
    public record Settings(Duration interval, boolean fastFailover, boolean requireWitness) {
        public Settings(Duration interval, boolean fastFailover) {
            this(interval, fastFailover, true);
        }
    }

    public sealed interface Event {
        /** Time has passed, or the image or the lease has changed. */
        record Tick() implements Event {}

        /**
         * All groups probe their responsive members now, so that the members of a host share a
         * call. An unresponsive member keeps its own schedule, which measures the detection time.
         */
        record RoundStarted() implements Event {}

        /** A request or another coordinator failed to reach the node. */
        record Suspected(String uri) implements Event {}

        /** The result of an {@link Action.Probe}. Each probe has exactly one. */
        record Probed(String uri, Observation observation) implements Event {}

        /**
         * A {@link Action.Bind}, {@link Action.ProposePromotion} or {@link Action.SwitchOver} has
         * ended, with any outcome.
         */
        record ProposalCompleted() implements Event {}

        /** Another coordinator cannot reach these nodes and asks this one to probe them. */
        record ProbeRequested(String requester, List<String> uris) implements Event {}

        /** Another coordinator has found a node that is not yet bound to this address. */
        record NodeSeenByPeer(String uri, NodeId node) implements Event {}

        /** Another coordinator has just reached the node in a probe that this one requested. */
        record ReachedByPeer(String uri) implements Event {}
    }

    public sealed interface Action {
        /** Probe the member and send it the group's assignment. {@link Event.Probed} follows. */
        record Probe(MemberImage member) implements Action {}

        /**
         * Bind the node id to the address in the metadata. {@link Event.ProposalCompleted} follows.
         */
        record Bind(String uri, NodeId node) implements Action {}

        /** Propose the promotion. {@link Event.ProposalCompleted} follows. */
        record ProposePromotion(Promote promotion) implements Action {}

        /**
         * Like {@link ProposePromotion}, but the primary hands over first. {@link
         * Event.ProposalCompleted} follows.
         */
        record SwitchOver(Promote promotion) implements Action {}

        /**
         * Ask the other coordinators to probe these nodes. {@link Event.ReachedByPeer} may follow.
         */
        record RequestPeerProbes(List<String> uris) implements Action {}

        /**
         * Send {@link Event.NodeSeenByPeer} to the leader, which may be unable to reach the node.
         */
        record ReportNewNode(String uri, NodeId node) implements Action {}

        /**
         * Notify the requesting coordinator that a probe sent after its request reached the node.
         */
        record ReportReachable(String to, String uri) implements Action {}

        /** Release the lease, because another coordinator can reach a node that this one cannot. */
        record StepDown(String uri) implements Action {}
    }

    /** The minimum interval between probes of a suspected node. */
    private static final Duration SUSPECT_PROBE_INTERVAL = Duration.ofMillis(100);

    /** The interval between probes of a node that refuses connections. */
    private static final Duration REFUSED_PROBE_INTERVAL = Duration.ofMillis(25);

    private final Settings settings;
    private final CircuitBreakerRegistry breakers;
    private final Map<String, MonitoredMember> members = new LinkedHashMap<>();
    private @Nullable ShardGroupImage lastGroup;
    private @Nullable FailoverDecision decision;
    private boolean proposing;
    private @Nullable ShardGroupImage proposedOn;
    private long proposedAtNanos;
    private String lastBindUri = ""; // the address of the last bind attempt
    private @Nullable Long peerProbesRequestedAtNanos;

    public GroupMonitorCore(Settings settings, CircuitBreakerRegistry breakers) {
        this.settings = settings;
        this.breakers = breakers;
    }

    /**
     * Processes one event and returns the actions to execute.
     *
     * @param group the group in the latest image
     * @param lease this coordinator's lease epoch, or empty if it is not the leader
     */
    public List<Action> onEvent(
            Event event, ShardGroupImage group, Optional<LeaseEpoch> lease, long now) {
        updateMembers(group, now);
        var actions = new ArrayList<Action>();
        switch (event) {
            case Event.Tick() -> {}
            case Event.RoundStarted() -> {
                for (MonitoredMember member : members.values()) {
                    Observation last = member.last();
                    if (last != null && last.isAlive()) member.expedite(now, 0);
                }
            }
            case Event.Suspected(String uri) -> {
                if (settings.fastFailover()) expedite(uri, now);
            }
            case Event.Probed(String uri, Observation observation) -> {
                onProbed(uri, observation, lease.orElse(null), now, actions);
                if (lease.isEmpty()
                        && observation instanceof Observation.Reported reported
                        && reported.mayJoin()
                        && needsBinding(group, uri, reported.node())) {
                    actions.add(new Action.ReportNewNode(uri, reported.node()));
                }
            }
            case Event.ProposalCompleted() -> proposing = false;
            case Event.ProbeRequested(String requester, List<String> uris) -> {
                for (String uri : uris) {
                    if (members.containsKey(uri)) {
                        Objects.requireNonNull(members.get(uri)).requestProbe(requester, now);
                    }
                }
            }
            case Event.NodeSeenByPeer(String uri, NodeId node) -> {
                MonitoredMember member = members.get(uri);
                if (member != null && member.currentReport() == null && lease.isPresent()) {
                    bind(group, uri, node, now, actions);
                }
            }
            case Event.ReachedByPeer(String uri) -> {
                if (lease.isPresent() && isBlockedBy(uri)) {
                    MonitoredMember member = Objects.requireNonNull(members.get(uri));
                    member.onReachedByPeer(now);
                    if (member.isReachedOnlyByPeers()) actions.add(new Action.StepDown(uri));
                }
            }
        }
        decision = decide(group);
        if (lease.isPresent()) act(group, now, actions);
        if (lease.isPresent() && settings.fastFailover()) {
            expediteCandidates(group, lease.get(), now);
        }
        for (MemberImage member : group.members()) {
            MonitoredMember state = monitored(member);
            if (!state.isDue(now)) continue;
            state.onProbeSent(now, settings.interval().toNanos());
            actions.add(new Action.Probe(member));
        }
        return actions;
    }

    /** Returns the current failover decision, or null if there are not enough probe results yet. */
    public @Nullable FailoverDecision decision() {
        return decision;
    }

    /** Returns the time of the next {@link Event.Tick}, which is at most one interval from now. */
    public long nextDue(long now) {
        long next = now + settings.interval().toNanos();
        for (MonitoredMember member : members.values()) {
            if (!member.probing() && next - member.dueAtNanos() > 0) next = member.dueAtNanos();
        }
        return next;
    }

    /** Returns whether no probe or proposal is running or due. */
    public boolean isIdle(long now) {
        return !proposing
                && members.values().stream()
                        .noneMatch(member -> member.probing() || member.isDue(now));
    }

    /** Returns whether the primary serves, and all members are responsive, intact and caught up. */
    boolean isSettled() {
        if (proposing || !(decision instanceof Keep(MemberImage primary))) return false;
        Observation.Reported leading = monitored(primary).currentReport();
        if (leading == null) return false;
        for (MonitoredMember member : members.values()) {
            Observation.Reported reported = member.currentReport();
            if (reported == null
                    || !reported.report().isIntact()
                    || !reported.report().lastLsn().equals(leading.report().lastLsn()))
                return false;
        }
        return true;
    }

    /** Replaces {@link Event.RoundStarted}: no routine probe is due before the next round. */
    void skipRound(long now) {
        long afterNextRound = now + 2 * settings.interval().toNanos();
        for (MonitoredMember member : members.values()) member.postpone(afterNextRound);
    }

    /** Returns whether every member has a probe result, successful or not. */
    public boolean hasProbedAll() {
        return members.values().stream().noneMatch(member -> member.last() == null);
    }

    /** Returns whether the node's circuit breaker is open. */
    public boolean isUnhealthy(String uri) {
        MonitoredMember member = members.get(uri);
        return member != null && member.isUnhealthy();
    }

    /**
     * Applies a change of the group, and schedules immediate probes to deliver the new assignment.
     */
    private void updateMembers(ShardGroupImage group, long now) {
        ShardGroupImage before = lastGroup;
        if (group.equals(before)) return;
        lastGroup = group;
        List<String> uris = group.members().stream().map(MemberImage::uri).toList();
        for (String removed :
                members.keySet().stream().filter(uri -> !uris.contains(uri)).toList()) {
            members.remove(removed);
            // Also removes its metrics; a returning node gets a new breaker.
            breakers.remove(removed);
        }
        for (String uri : uris) {
            MonitoredMember member =
                    members.computeIfAbsent(
                            uri, _ -> new MonitoredMember(NodeBreaker.of(breakers, uri), now));
            if (before != null && !before.epoch().equals(group.epoch())) member.beginEpoch();
            member.expedite(now, 0);
        }
    }

    /**
     * Probes the failover candidates sooner, because a promotion must wait until the candidate has
     * also lost the primary.
     */
    private void expediteCandidates(ShardGroupImage group, LeaseEpoch lease, long now) {
        MonitoredMember primary = monitored(group.primary());
        boolean dying =
                decision instanceof Keep
                        && primary.last() instanceof Observation.ConnectionRefused
                        && primary.wasHealthyIn(lease);
        boolean unconfirmed =
                decision instanceof FailureUnconfirmed
                        && !(primary.last() instanceof Observation.Unusable);
        if (!dying && !unconfirmed) return;
        Duration interval = dying ? REFUSED_PROBE_INTERVAL : SUSPECT_PROBE_INTERVAL;
        for (MemberImage member : group.activeMembers()) {
            if (!member.equals(group.primary())) {
                monitored(member).expedite(now, interval.toNanos());
            }
        }
    }

    private void expedite(String uri, long now) {
        MonitoredMember member = members.get(uri);
        if (member != null) member.expedite(now, SUSPECT_PROBE_INTERVAL.toNanos());
    }

    private void onProbed(
            String uri,
            Observation observation,
            @Nullable LeaseEpoch lease,
            long now,
            List<Action> actions) {
        MonitoredMember member = members.get(uri);
        if (member == null) return; // no longer a member
        member.onProbeResult(observation, lease);
        for (String requester : member.takeRequesters()) {
            if (observation.isAlive()) actions.add(new Action.ReportReachable(requester, uri));
        }
        boolean processDown =
                observation instanceof Observation.ConnectionRefused
                        && settings.fastFailover()
                        && member.wasHealthyIn(lease);
        if (processDown && !member.isUnhealthy()) {
            member.expedite(now, REFUSED_PROBE_INTERVAL.toNanos());
        }
    }

    private @Nullable FailoverDecision decide(ShardGroupImage group) {
        MonitoredMember primary = monitored(group.primary());
        if (primary.last() instanceof Observation.Unusable) {
            return new FailureUnconfirmed(
                    group.id(),
                    new Problem(
                            ProblemCode.PRIMARY_NOT_LEADING,
                            group.primary() + " responds, but cannot serve as a member"));
        }
        if (primary.lastReport() == null && !primary.isUnhealthy()) return null;
        var reports = new HashMap<MemberImage, CandidateReport>();
        boolean witnessMayCome = false;
        for (MemberImage member : group.members()) {
            // The primary's last report is valid until its breaker opens. A candidate must have
            // responded to its latest probe.
            Observation.Reported reported =
                    member.equals(group.primary())
                            ? primary.lastReport()
                            : monitored(member).currentReport();
            if (reported != null && member.is(reported.node())) {
                reports.put(member, reported.report());
            }
            // If a different node responds at the address, the member's disk was replaced, so it
            // cannot become a witness.
            witnessMayCome |= reported == null && group.activeMembers().contains(member);
        }
        FailoverDecision next =
                FailoverPolicy.decide(group, reports, settings.requireWitness() && witnessMayCome);
        // The first probe of any member, even a stale one, may show that the restarted candidate's
        // disk is old.
        boolean tooEarly =
                next instanceof Promote promote
                        && !hasProbedAll()
                        && Objects.requireNonNull(reports.get(promote.candidate()))
                                .log()
                                .unverified();
        return tooEarly ? null : next;
    }

    private void act(ShardGroupImage group, long now, List<Action> actions) {
        switch (decision) {
            case Promote promote -> {
                if (tryStartProposal(group, now)) actions.add(new Action.ProposePromotion(promote));
            }
            case HandOver(Promote next) -> {
                if (tryStartProposal(group, now)) actions.add(new Action.SwitchOver(next));
            }
            case FailureUnconfirmed _, NoSafeMember _, Keep _ -> {
                if (dependsOnUnreachableMembers()) requestPeerProbes(group, now, actions);
            }
            case null -> {}
        }
        for (String uri : bindOrder(group)) {
            Observation.Reported reported =
                    Objects.requireNonNull(members.get(uri)).currentReport();
            if (reported != null && reported.mayJoin()) {
                bind(group, uri, reported.node(), now, actions);
            }
        }
    }

    /**
     * Returns the addresses with the last attempted one at the end, so that a rejected node, such
     * as a clone of another, cannot starve the rest.
     */
    private List<String> bindOrder(ShardGroupImage group) {
        var uris = new ArrayList<>(group.members().stream().map(MemberImage::uri).toList());
        Collections.rotate(uris, -1 - uris.indexOf(lastBindUri));
        return uris;
    }

    private void bind(
            ShardGroupImage group, String uri, NodeId node, long now, List<Action> actions) {
        if (!needsBinding(group, uri, node) || !tryStartProposal(group, now)) return;
        lastBindUri = uri;
        actions.add(new Action.Bind(uri, node));
    }

    /**
     * Starts a proposal if one is allowed now. Only one runs at a time, because it can affect the
     * next. A proposal that changed nothing is retried after one interval.
     */
    private boolean tryStartProposal(ShardGroupImage group, long now) {
        if (proposing
                || group.equals(proposedOn)
                        && now - proposedAtNanos < settings.interval().toNanos()) {
            return false;
        }
        proposing = true;
        proposedOn = group;
        proposedAtNanos = now;
        return true;
    }

    private static boolean needsBinding(ShardGroupImage group, String uri, NodeId node) {
        for (MemberImage member : group.members()) {
            if (!member.uri().equals(uri)) continue;
            // A different node at the primary's address is not bound. The group waits for the real
            // primary or fails over.
            return !member.is(node) && !(member.bound() && member.equals(group.primary()));
        }
        return false;
    }

    /**
     * Asks the other coordinators to probe the unhealthy in-sync members, which may be unreachable
     * only from here. Each could be promoted or confirm the primary.
     */
    private void requestPeerProbes(ShardGroupImage group, long now, List<Action> actions) {
        if (peerProbesRequestedAtNanos != null
                && now - peerProbesRequestedAtNanos < settings.interval().toNanos()) {
            return;
        }
        List<String> unreachable =
                group.activeMembers().stream()
                        .map(MemberImage::uri)
                        .filter(this::isUnhealthy)
                        .toList();
        if (unreachable.isEmpty()) return;
        peerProbesRequestedAtNanos = now;
        actions.add(new Action.RequestPeerProbes(unreachable));
    }

    private boolean isBlockedBy(String uri) {
        return isUnhealthy(uri) && dependsOnUnreachableMembers();
    }

    /**
     * Returns whether reaching an unresponsive member could change the decision. That includes a
     * corrupt primary, which is kept only until an intact member is reached.
     */
    private boolean dependsOnUnreachableMembers() {
        return switch (decision) {
            case FailureUnconfirmed _, NoSafeMember _ -> true;
            case Keep(MemberImage primary) -> {
                Observation.Reported reported = monitored(primary).lastReport();
                yield reported != null && !reported.report().isIntact();
            }
            case Promote _, HandOver _ -> false;
            case null -> false;
        };
    }

    private MonitoredMember monitored(MemberImage member) {
        return Objects.requireNonNull(members.get(member.uri()));
    }
}
