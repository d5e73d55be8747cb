package io.lynse.coordinator.health;

import io.lynse.coordinator.failover.FailoverDecision;
import io.lynse.coordinator.failover.MemberReport;
import io.lynse.coordinator.shardclient.NodeReport;
import io.lynse.coordinator.shardclient.View;
import io.lynse.coordinator.status.NodeState;
import io.lynse.coordinator.status.Problem;
import io.lynse.coordinator.status.ProblemCode;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.Deadline;
import io.lynse.model.Epoch;
import io.lynse.model.NodeId;
import io.lynse.model.ShardGroupId;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

/**
 * Monitors one shard group. Executes the actions of its {@link GroupWatch} and publishes the resulting status.
 *
 * <p>A single thread runs the state machine and publishes. Probes and proposals run on other threads, and their results return as events.
 */
final class GroupKeeper {

    /**
     * An event in the inbox.
     *
     * @param probed the probe result, or null if the event is not a completed probe
     */
    private record Arrival(GroupWatch.Event event, @Nullable Probed probed, boolean fromPeer) {
        Arrival(GroupWatch.Event event) {
            this(event, null, false);
        }
    }

    private record Probed(MemberImage member, ProbeResult result, String clusterId, Epoch epoch) {}

    private static final Logger log = LoggerFactory.getLogger(GroupKeeper.class);

    private static final Duration PROPOSAL_MAX = Duration.ofSeconds(5);

    /** The inbox size at which messages from other coordinators are dropped. The senders repeat them. */
    private static final int HEARD_MAX = 1000;

    /** The minimum interval between reports to the leader about one node. It matches the leader's fastest probe rate for a suspected node. */
    private static final long TOLD_AGAIN_NANOS = Duration.ofMillis(100).toNanos();

    private final ShardGroupId id;
    private final KeeperMeans means;
    private final ExecutorService threads;
    private final GroupWatch watch;
    private final Duration interval;
    private final Consumer<GroupStatus> judged;
    private final BlockingQueue<Arrival> inbox = new LinkedBlockingQueue<>(); // bounded by one result per outstanding action, plus PEER_MESSAGES_MAX
    private volatile String lastFailure = ""; // the error of the last failed promotion
    private final Map<String, String> refusals = new ConcurrentHashMap<>(); // by address: why the node could not join
    private final Map<String, Long> toldAt = new HashMap<>(); // by address: time of the last report to the leader

    /**
     * Creates the monitor.
     *
     * @param judged receives the group's status after every event; must not block
     */
    GroupKeeper(ShardGroupId id, KeeperMeans means, ExecutorService threads, GroupWatch watch, Duration interval, Consumer<GroupStatus> judged) {
        this.id = id;
        this.means = means;
        this.threads = threads;
        this.watch = watch;
        this.interval = interval;
        this.judged = judged;
    }

    /** Runs until every member has been probed and the resulting actions are complete. A hung member is probed continuously, so this also returns once all members have a result and the detection time has passed. */
    void settle() throws InterruptedException {
        long begun = System.nanoTime();
        handle(new Arrival(new GroupWatch.Event.Tick()));
        while (!watch.rests(System.nanoTime()) && !(watch.hasSeenAll() && System.nanoTime() - begun > means.detection().toNanos())) step();
    }

    /** Processes events until the thread is interrupted or the executor is shut down. */
    void run() {
        while (!Thread.currentThread().isInterrupted()) {
            try {
                step();
            } catch (InterruptedException stopped) {
                Thread.currentThread().interrupt();
            } catch (RejectedExecutionException closing) {
                return;
            } catch (RuntimeException bug) {
                log.atError().addKeyValue("group", id).setCause(bug).log("unexpected error in shard group monitor");
            }
        }
    }

    /** Schedules an early probe of the node, if it belongs to this group. */
    void suspect(String uri) {
        inbox.add(new Arrival(new GroupWatch.Event.Suspected(uri)));
    }

    /** Schedules a new evaluation of the group. */
    void nudge() {
        inbox.add(new Arrival(new GroupWatch.Event.Tick()));
    }

    /** Enqueues an event from another coordinator. */
    void hear(GroupWatch.Event event) {
        if (inbox.size() < HEARD_MAX) inbox.add(new Arrival(event, null, true));
    }

    private void step() throws InterruptedException {
        long now = System.nanoTime();
        Arrival next = inbox.poll(Math.max(0, watch.nextDue(now) - now), TimeUnit.NANOSECONDS);
        handle(next != null ? next : new Arrival(new GroupWatch.Event.Tick()));
    }

    private void handle(Arrival arrival) {
        ClusterImage image = means.authority().image();
        ShardGroupImage group = image.group(id);
        Optional<LeaseEpoch> lease = means.leadership().leads();
        if (arrival.event() instanceof GroupWatch.Event.Suspected(String uri) && group.members().stream().anyMatch(member -> member.uri().equals(uri))) {
            means.alarms().takeNode(uri);
            if (!arrival.fromPeer() && lease.isEmpty()) tellLeader(uri);
        }
        var actions = watch.on(arrival.event(), group, lease, System.nanoTime());
        if (arrival.probed() != null) {
            NodeStatus heard = status(arrival.probed());
            publish(heard);
            means.health().heard(group, heard, System.nanoTime());
        }
        for (GroupWatch.Action action : actions) carryOut(action, image, group, lease);
        GroupStatus status = status(group, lease.isPresent());
        publish(status);
        judged.accept(status);
    }

    /**
     * Executes one action.
     *
     * @param lease the lease epoch of the decision; the metadata rejects a command from an older lease epoch, however late it arrives
     */
    private void carryOut(GroupWatch.Action action, ClusterImage image, ShardGroupImage group, Optional<LeaseEpoch> lease) {
        switch (action) {
            case GroupWatch.Action.Probe(MemberImage member) -> threads.execute(() -> probe(member, image, group));
            case GroupWatch.Action.Bind(String uri, NodeId node) -> threads.execute(() -> bind(uri, node, lease.orElseThrow()));
            case GroupWatch.Action.Lead(var promotion) -> threads.execute(() -> promote(promotion, lease.orElseThrow()));
            case GroupWatch.Action.SwitchOver(var next) -> threads.execute(() -> switchOver(next, group, lease.orElseThrow()));
            case GroupWatch.Action.AskOthers(var uris) -> means.peers().toOthers(forWatch(new GroupWatch.Event.Asked(means.coordinatorUri(), uris)));
            case GroupWatch.Action.TellLeader(String uri, NodeId node) -> means.peers().toLeader(forWatch(new GroupWatch.Event.MetByOther(uri, node)));
            case GroupWatch.Action.TellReached(String to, String uri) -> means.peers().to(to, forWatch(new GroupWatch.Event.ReachedByOther(uri)));
            case GroupWatch.Action.GiveUpLease(String uri) -> means.leadership().giveUp("another coordinator can reach " + uri + " of shard group " + id + ", but this one cannot");
        }
    }

    private Peers.Message forWatch(GroupWatch.Event event) {
        return new Peers.Message.ForWatch(id, event);
    }

    /** Reports a failed request to the leader, which may not have noticed the failure yet. */
    private void tellLeader(String uri) {
        long now = System.nanoTime();
        Long last = toldAt.get(uri);
        if (last != null && now - last < TOLD_AGAIN_NANOS) return;
        toldAt.put(uri, now);
        means.peers().toLeader(forWatch(new GroupWatch.Event.Suspected(uri)));
    }

    private void probe(MemberImage member, ClusterImage image, ShardGroupImage group) {
        ProbeResult result;
        try {
            result = means.probe().probe(member.uri(), new View(image, group, means.coordinatorUri(), means.authority().owners()), interval);
        } catch (RuntimeException bug) {
            log.atError().addKeyValue("node", member.uri()).setCause(bug).log("unexpected error in health probe");
            result = new ProbeResult.Silent("the probe failed: " + bug);
        }
        var probed = new Probed(member, result, image.clusterId(), group.epoch());
        inbox.add(new Arrival(new GroupWatch.Event.Probed(member.uri(), sighting(probed)), probed, false));
    }

    private Sighting sighting(Probed probed) {
        return switch (probed.result()) {
            case ProbeResult.Silent(String reason) -> new Sighting.Silent(reason);
            case ProbeResult.NobodyListens(String reason) -> new Sighting.Refused(reason);
            case ProbeResult.HttpOnly(String reason) -> new Sighting.Odd(reason);
            case ProbeResult.Refused(_, String reason) -> new Sighting.Odd(reason);
            case ProbeResult.Answered(NodeReport report, _) -> {
                NodeStatus status = NodeStatus.of(probed.member(), probed.result(), false, probed.clusterId(), id, probed.epoch());
                if (status.isDisplaced()) yield new Sighting.Silent(status.reason());
                if (!status.healthy() && !status.isAnotherNode() && !status.isInOtherGroup()) yield new Sighting.Odd(status.reason());
                if (status.healthy()) means.clock().observe(report.largestStamp());
                yield new Sighting.Met(report.nodeId(), MemberReport.of(report, probed.epoch(), means.detection()), !status.isInOtherGroup());
            }
        };
    }

    private void bind(String uri, NodeId node, LeaseEpoch lease) {
        try {
            means.authority().propose(new Command.Led(lease, new Command.BindNode(id, uri, node)), Deadline.after(PROPOSAL_MAX));
            log.atInfo().addKeyValue("group", id).addKeyValue("node", uri).addKeyValue("node_id", node).log("node joined");
            refusals.remove(uri);
        } catch (LynseException refused) {
            refusals.put(uri, refused.error().message());
        } finally {
            inbox.add(new Arrival(new GroupWatch.Event.Settled()));
        }
    }

    private void promote(FailoverDecision.Promote promote, LeaseEpoch lease) {
        try {
            ClusterImage after = means.authority().propose(new Command.Led(lease, promote.command()), Deadline.after(PROPOSAL_MAX)).image();
            lastFailure = "";
            means.promotions().tell(after.group(id), promote.cause());
        } catch (LynseException refused) {
            lastFailure = "promotion of " + promote.candidate() + " failed: " + refused.error().message();
        } finally {
            inbox.add(new Arrival(new GroupWatch.Event.Settled()));
        }
    }

    private void switchOver(FailoverDecision.Promote next, ShardGroupImage group, LeaseEpoch lease) {
        try {
            means.switchover().run(group, next, lease, Deadline.after(PROPOSAL_MAX));
        } catch (LynseException refused) {
            log.atWarn().addKeyValue("group", id).addKeyValue("reason", refused.error().message()).log("handover failed for a primary that is shutting down or has a full disk");
        } finally {
            inbox.add(new Arrival(new GroupWatch.Event.Settled()));
        }
    }

    private NodeStatus status(Probed probed) {
        String uri = probed.member().uri();
        NodeStatus status = NodeStatus.of(probed.member(), probed.result(), watch.unhealthy(uri), probed.clusterId(), id, probed.epoch());
        String refusal = refusals.get(uri);
        boolean wouldJoin = status.isAnotherNode() || status.healthy() && !probed.member().bound();
        return refusal != null && wouldJoin ? status.copied(refusal) : status;
    }

    private GroupStatus status(ShardGroupImage group, boolean leading) {
        return switch (watch.decision()) {
            case FailoverDecision.Keep _, FailoverDecision.HandOver _ -> new GroupStatus(id, group.epoch(), null);
            case FailoverDecision.NoSafeMember(_, Problem problem) -> new GroupStatus(id, group.epoch(), explained(group, problem));
            case FailoverDecision.Disputed(_, Problem problem) -> new GroupStatus(id, group.epoch(), explained(group, problem));
            case FailoverDecision.Promote promote ->
                new GroupStatus(id, group.epoch(), new Problem(ProblemCode.PROMOTION_PENDING, promoting(promote.candidate(), leading)));
            case null -> new GroupStatus(id, group.epoch(), explained(group, new Problem(ProblemCode.NOT_PROBED, group.primary() + " has not responded yet")));
        };
    }

    private String promoting(MemberImage candidate, boolean leading) {
        if (!leading) return candidate + " is waiting to be promoted by the leader coordinator";
        return lastFailure.isEmpty() ? candidate + " is being promoted" : lastFailure;
    }

    /** Appends the result of the primary's last probe to a reason. */
    private Problem explained(ShardGroupImage group, Problem problem) {
        String reason = problem.message();
        String message = means.health().node(group.primary().uri())
                .filter(status -> !status.healthy() && !status.reason().isEmpty())
                .map(status -> reason + " (" + status.state() + ": " + status.reason() + ")")
                .orElse(reason);
        return new Problem(problem.code(), message);
    }

    private void publish(NodeStatus status) {
        NodeStatus known = means.health().node(status.member().uri()).orElse(null);
        NodeState before = known == null ? NodeState.UNKNOWN : known.state();
        means.health().put(status);
        if (status.transport() != null && !status.detour().isEmpty() == (known == null || known.detour().isEmpty())) tellTransport(status);
        if (before == status.state()) return;
        log.atLevel(status.healthy() ? Level.INFO : Level.WARN)
                .addKeyValue("node", status.member().uri())
                .addKeyValue("state", status.state())
                .addKeyValue("state_before", before)
                .addKeyValue("reason", status.reason())
                .log("node state changed");
    }

    private static void tellTransport(NodeStatus status) {
        log.atLevel(status.detour().isEmpty() ? Level.INFO : Level.WARN)
                .addKeyValue("node", status.member().uri())
                .addKeyValue("transport", status.transport())
                .addKeyValue("reason", status.detour())
                .log("node transport changed");
    }

    private void publish(GroupStatus status) {
        boolean before = means.health().group(status.group()).map(GroupStatus::leads).orElse(false);
        means.health().put(status);
        if (before == status.leads()) return;
        log.atLevel(status.leads() ? Level.INFO : Level.WARN)
                .addKeyValue("group", status.group())
                .addKeyValue("epoch", status.epoch())
                .addKeyValue("reason", status.reason())
                .log(status.leads() ? "primary is serving" : "shard group has no working primary");
    }
}
