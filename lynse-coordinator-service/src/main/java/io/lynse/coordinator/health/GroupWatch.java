package io.lynse.coordinator.health;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.failover.FailoverDecision;
import io.lynse.coordinator.failover.FailoverDecision.Disputed;
import io.lynse.coordinator.failover.FailoverDecision.HandOver;
import io.lynse.coordinator.failover.FailoverDecision.Keep;
import io.lynse.coordinator.failover.FailoverDecision.NoSafeMember;
import io.lynse.coordinator.failover.FailoverDecision.Promote;
import io.lynse.coordinator.failover.FailoverPolicy;
import io.lynse.coordinator.failover.MemberReport;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The state machine that monitors one shard group. It schedules probes, tracks member health and decides on failover. It turns events into actions and uses no threads, clocks or sockets. Every coordinator probes, but only the leader acts on decisions.
 *
 * <p>Each member is probed once per interval, and consecutive failures open its circuit breaker. An unresponsive primary is therefore replaced after the interval times the failure threshold.
 *
 * <p>There is a fast path for a dead process. If a node that was healthy in the current lease epoch refuses connections, it is probed every {@link #GONE} until it reaches the same threshold. The other members are probed at that rate too, to learn whether they have lost the primary. Failover then takes about a second.
 *
 * <p>Times are {@link System#nanoTime} values. Not thread-safe.
 */
public final class GroupWatch {

    /**
     * Probe settings.
     *
     * @param fast whether a refused connection or a failure report triggers a probe before the interval ends
     * @param requireWitness whether a restarted member is promoted only after another in-sync member has reported
     */
    public record Settings(Duration interval, boolean fast, boolean requireWitness) {
        public Settings(Duration interval, boolean fast) {
            this(interval, fast, true);
        }
    }

    public sealed interface Event {
        /** Time has passed, or the image or the lease has changed. */
        record Tick() implements Event {}

        /** A request or another coordinator failed to reach the node. */
        record Suspected(String uri) implements Event {}

        /** The result of an {@link Action.Probe}. Each probe has exactly one. */
        record Probed(String uri, Sighting sighting) implements Event {}

        /** A {@link Action.Bind}, {@link Action.Lead} or {@link Action.SwitchOver} has ended, with any outcome. */
        record Settled() implements Event {}

        /** Another coordinator cannot reach these nodes and asks this one to probe them. */
        record Asked(String by, List<String> uris) implements Event {}

        /** Another coordinator has found a node that is not yet bound to this address. */
        record MetByOther(String uri, NodeId node) implements Event {}

        /** Another coordinator has just reached the node in a probe that this one requested. */
        record ReachedByOther(String uri) implements Event {}
    }

    public sealed interface Action {
        /** Probe the member and send it the group's assignment. {@link Event.Probed} follows. */
        record Probe(MemberImage member) implements Action {}

        /** Bind the node id to the address in the metadata. {@link Event.Settled} follows. */
        record Bind(String uri, NodeId node) implements Action {}

        /** Propose the promotion. {@link Event.Settled} follows. */
        record Lead(Promote promotion) implements Action {}

        /** Like {@link Lead}, but the primary hands over first. {@link Event.Settled} follows. */
        record SwitchOver(Promote promotion) implements Action {}

        /** Ask the other coordinators to probe these nodes. {@link Event.ReachedByOther} may follow. */
        record AskOthers(List<String> uris) implements Action {}

        /** Send {@link Event.MetByOther} to the leader, which may be unable to reach the node. */
        record TellLeader(String uri, NodeId node) implements Action {}

        /** Notify the requesting coordinator that a probe sent after its request reached the node. */
        record TellReached(String to, String uri) implements Action {}

        /** Release the lease, because another coordinator can reach a node that this one cannot. */
        record GiveUpLease(String uri) implements Action {}
    }

    /** The minimum interval between probes of a suspected node. */
    private static final Duration HURRY = Duration.ofMillis(100);

    /** The interval between probes of a node that refuses connections. */
    private static final Duration GONE = Duration.ofMillis(25);

    private final Settings settings;
    private final CircuitBreakerRegistry breakers;
    private final Map<String, WatchedMember> members = new LinkedHashMap<>();
    private @Nullable ShardGroupImage seen;
    private @Nullable FailoverDecision decision;
    private boolean proposing;
    private @Nullable ShardGroupImage proposedOn;
    private long proposedAt;
    private String triedToBind = ""; // the address of the last bind attempt
    private @Nullable Long askedAt;

    public GroupWatch(Settings settings, CircuitBreakerRegistry breakers) {
        this.settings = settings;
        this.breakers = breakers;
    }

    /**
     * Processes one event and returns the actions to execute.
     *
     * @param group the group in the latest image
     * @param lease this coordinator's lease epoch, or empty if it is not the leader
     */
    public List<Action> on(Event event, ShardGroupImage group, Optional<LeaseEpoch> lease, long now) {
        follow(group, now);
        var out = new ArrayList<Action>();
        switch (event) {
            case Event.Tick() -> {}
            case Event.Suspected(String uri) -> {
                if (settings.fast()) hurry(uri, now);
            }
            case Event.Probed(String uri, Sighting sighting) -> {
                probed(uri, sighting, lease.orElse(null), now, out);
                if (lease.isEmpty() && sighting instanceof Sighting.Met met && met.mayJoin() && isStranger(group, uri, met.node())) {
                    out.add(new Action.TellLeader(uri, met.node()));
                }
            }
            case Event.Settled() -> proposing = false;
            case Event.Asked(String by, List<String> uris) -> {
                for (String uri : uris) if (members.containsKey(uri)) Objects.requireNonNull(members.get(uri)).asked(by, now);
            }
            case Event.MetByOther(String uri, NodeId node) -> {
                WatchedMember member = members.get(uri);
                if (member != null && member.met() == null && lease.isPresent()) bind(group, uri, node, now, out);
            }
            case Event.ReachedByOther(String uri) -> {
                if (lease.isPresent() && needsOther(uri)) out.add(new Action.GiveUpLease(uri));
            }
        }
        decision = decide(group);
        if (lease.isPresent()) act(group, now, out);
        if (lease.isPresent() && settings.fast()) hurryWhoMayFollow(group, lease.get(), now);
        for (MemberImage member : group.members()) {
            WatchedMember watched = watched(member);
            if (!watched.isDue(now)) continue;
            watched.send(now, settings.interval().toNanos());
            out.add(new Action.Probe(member));
        }
        return out;
    }

    /** Returns the current failover decision, or null if there are not enough probe results yet. */
    public @Nullable FailoverDecision decision() {
        return decision;
    }

    /** Returns the time of the next {@link Event.Tick}, which is at most one interval from now. */
    public long nextDue(long now) {
        long next = now + settings.interval().toNanos();
        for (WatchedMember member : members.values()) {
            if (!member.probing() && next - member.dueAt() > 0) next = member.dueAt();
        }
        return next;
    }

    /** Returns whether no probe or proposal is running or due. */
    public boolean rests(long now) {
        return !proposing && members.values().stream().noneMatch(member -> member.probing() || member.isDue(now));
    }

    /** Returns whether every member has a probe result, successful or not. */
    public boolean hasSeenAll() {
        return members.values().stream().noneMatch(member -> member.last() == null);
    }

    /** Returns whether the node's circuit breaker is open. */
    public boolean unhealthy(String uri) {
        WatchedMember member = members.get(uri);
        return member != null && member.unhealthy();
    }

    /** Applies a change of the group, and schedules immediate probes to deliver the new assignment. */
    private void follow(ShardGroupImage group, long now) {
        ShardGroupImage before = seen;
        if (group.equals(before)) return;
        seen = group;
        List<String> uris = group.members().stream().map(MemberImage::uri).toList();
        for (String left : members.keySet().stream().filter(uri -> !uris.contains(uri)).toList()) {
            members.remove(left);
            breakers.remove(left); // also removes its metrics; a returning node gets a new breaker
        }
        for (String uri : uris) {
            WatchedMember member = members.computeIfAbsent(uri, _ -> new WatchedMember(NodeBreaker.of(breakers, uri), now));
            if (before != null && !before.epoch().equals(group.epoch())) member.beginEpoch();
            member.hurry(now, 0);
        }
    }

    /** Probes the failover candidates sooner, because a promotion must wait until the candidate has also lost the primary. */
    private void hurryWhoMayFollow(ShardGroupImage group, LeaseEpoch lease, long now) {
        WatchedMember primary = watched(group.primary());
        boolean dying = decision instanceof Keep && primary.last() instanceof Sighting.Refused && primary.wasHealthyUnder(lease);
        boolean missed = decision instanceof Disputed && !(primary.last() instanceof Sighting.Odd);
        if (!dying && !missed) return;
        Duration pace = dying ? GONE : HURRY;
        for (MemberImage member : group.activeMembers()) if (!member.equals(group.primary())) watched(member).hurry(now, pace.toNanos());
    }

    private void hurry(String uri, long now) {
        WatchedMember member = members.get(uri);
        if (member != null) member.hurry(now, HURRY.toNanos());
    }

    private void probed(String uri, Sighting sighting, @Nullable LeaseEpoch lease, long now, List<Action> out) {
        WatchedMember member = members.get(uri);
        if (member == null) return; // no longer a member
        member.saw(sighting, lease);
        for (String by : member.takeAskers()) if (sighting.alive()) out.add(new Action.TellReached(by, uri));
        boolean gone = sighting instanceof Sighting.Refused && settings.fast() && member.wasHealthyUnder(lease);
        if (gone && !member.unhealthy()) member.hurry(now, GONE.toNanos());
    }

    private @Nullable FailoverDecision decide(ShardGroupImage group) {
        WatchedMember primary = watched(group.primary());
        if (primary.last() instanceof Sighting.Odd) return new Disputed(group.id(), new Problem(ProblemCode.PRIMARY_NOT_LEADING, group.primary() + " responds, but cannot serve as a member"));
        if (primary.lastMet() == null && !primary.unhealthy()) return null;
        var reports = new HashMap<MemberImage, MemberReport>();
        boolean witnessMayCome = false;
        for (MemberImage member : group.members()) {
            // The primary's last report is valid until its breaker opens. A candidate must have responded to its latest probe.
            Sighting.Met met = member.equals(group.primary()) ? primary.lastMet() : watched(member).met();
            if (met != null && member.is(met.node())) reports.put(member, met.report());
            // If a different node responds at the address, the member's disk was replaced, so it cannot become a witness.
            witnessMayCome |= met == null && group.activeMembers().contains(member);
        }
        FailoverDecision next = FailoverPolicy.decide(group, reports, settings.requireWitness() && witnessMayCome);
        // The first probe of any member, even a stale one, may show that the restarted candidate's disk is old.
        boolean tooEarly = next instanceof Promote promote && !hasSeenAll()
                && Objects.requireNonNull(reports.get(promote.candidate())).log().unverified();
        return tooEarly ? null : next;
    }

    private void act(ShardGroupImage group, long now, List<Action> out) {
        switch (decision) {
            case Promote promote -> {
                if (proposes(group, now)) out.add(new Action.Lead(promote));
            }
            case HandOver(Promote next) -> {
                if (proposes(group, now)) out.add(new Action.SwitchOver(next));
            }
            case Disputed _, NoSafeMember _, Keep _ -> {
                if (waitsForOthers()) askOthers(group, now, out);
            }
            case null -> {}
        }
        for (String uri : toBind(group)) {
            Sighting.Met met = Objects.requireNonNull(members.get(uri)).met();
            if (met != null && met.mayJoin()) bind(group, uri, met.node(), now, out);
        }
    }

    /** Returns the addresses with the last attempted one at the end, so that a rejected node, such as a clone of another, cannot starve the rest. */
    private List<String> toBind(ShardGroupImage group) {
        var uris = new ArrayList<>(group.members().stream().map(MemberImage::uri).toList());
        Collections.rotate(uris, -1 - uris.indexOf(triedToBind));
        return uris;
    }

    private void bind(ShardGroupImage group, String uri, NodeId node, long now, List<Action> out) {
        if (!isStranger(group, uri, node) || !proposes(group, now)) return;
        triedToBind = uri;
        out.add(new Action.Bind(uri, node));
    }

    /** Starts a proposal if one is allowed now. Only one runs at a time, because it can affect the next. A proposal that changed nothing is retried after one interval. */
    private boolean proposes(ShardGroupImage group, long now) {
        if (proposing || group.equals(proposedOn) && now - proposedAt < settings.interval().toNanos()) return false;
        proposing = true;
        proposedOn = group;
        proposedAt = now;
        return true;
    }

    private static boolean isStranger(ShardGroupImage group, String uri, NodeId node) {
        for (MemberImage member : group.members()) {
            if (!member.uri().equals(uri)) continue;
            // A different node at the primary's address is not bound. The group waits for the real primary or fails over.
            return !member.is(node) && !(member.bound() && member.equals(group.primary()));
        }
        return false;
    }

    /** Asks the other coordinators to probe the unhealthy in-sync members, which may be unreachable only from here. Each could be promoted or confirm the primary. */
    private void askOthers(ShardGroupImage group, long now, List<Action> out) {
        if (askedAt != null && now - askedAt < settings.interval().toNanos()) return;
        List<String> silent = group.activeMembers().stream().map(MemberImage::uri).filter(this::unhealthy).toList();
        if (silent.isEmpty()) return;
        askedAt = now;
        out.add(new Action.AskOthers(silent));
    }

    private boolean needsOther(String uri) {
        return unhealthy(uri) && waitsForOthers();
    }

    /** Returns whether reaching an unresponsive member could change the decision. That includes a corrupt primary, which is kept only until an intact member is reached. */
    private boolean waitsForOthers() {
        return switch (decision) {
            case Disputed _, NoSafeMember _ -> true;
            case Keep(MemberImage primary) -> {
                Sighting.Met met = watched(primary).lastMet();
                yield met != null && !met.report().isWhole();
            }
            case Promote _, HandOver _ -> false;
            case null -> false;
        };
    }

    private WatchedMember watched(MemberImage member) {
        return Objects.requireNonNull(members.get(member.uri()));
    }
}
