package io.lynse.tests.simulation;

import io.lynse.coordinator.failover.CandidateReport;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.coordinator.failover.ProbeRounds;
import io.lynse.coordinator.health.IdleDetector;
import io.lynse.coordinator.lease.LeaseCore;
import io.lynse.coordinator.routing.MetadataContact;
import io.lynse.coordinator.routing.ReadAttempts;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.LeaseImage;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.replication.RequestKey;
import io.lynse.shard.replication.RequestResult;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * A simulated coordinator. It runs the production logic for the lease, probes, failover and request
 * routing.
 */
public final class SimCoordinator {

    private static final LeaseCore.Settings LEASE =
            new LeaseCore.Settings(
                    Duration.ofSeconds(3), Duration.ofMillis(900), Duration.ofMillis(700));

    public final String address;
    private final Simulation simulation;
    private final World world;
    private final RandomSource random;
    private final SimClock clock;

    private ClusterImage image;
    private LeaseCore lease;
    private final Map<ShardGroupId, SimGroupMonitor> monitors = new LinkedHashMap<>();
    private IdleDetector idleDetector = new IdleDetector();
    private boolean up;
    private boolean paused;
    private long incarnation;
    // Groups with a switchover proposal in flight.
    private final Set<ShardGroupId> proposing = new HashSet<>();
    private boolean clockWasSuspended;
    private MetadataContact contact = MetadataContact.NONE_PENDING;
    private boolean confirming;
    private long lastMetadataContact;

    SimCoordinator(Simulation simulation, String address) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.address = address;
        random = world.randomSource("coordinator " + address);
        clock = new SimClock(world, address);
        image = simulation.metadata.image();
        lease =
                new LeaseCore(
                        simulation.bug.lease(LEASE),
                        new LeaseImage.Holder(address, "0"),
                        leaseNanos());
        simulation.network.register(address, () -> up);
        simulation.metadata.watch(seen -> {
            if (up && !paused && !simulation.network.isCut("metadata", address)) {
                updateImage(seen);
            }
        });
        start();
    }

    public long nanos() {
        return clock.nanos();
    }

    private long leaseNanos() {
        return simulation.bug.leaseByWallClock() ? clock.wallNanos() : nanos();
    }

    SimClock clock() {
        return clock;
    }

    /**
     * Returns whether the coordinator may wrongly consider its lease valid, because its machine and
     * clock were suspended.
     */
    boolean clockWasSuspended() {
        return clockWasSuspended;
    }

    public boolean isUp() {
        return up;
    }

    public boolean isPaused() {
        return paused;
    }

    public void start() {
        up = true;
        paused = false;
        clock.wake();
        clockWasSuspended = false;
        incarnation++;
        image = simulation.metadata.image();
        lease =
                new LeaseCore(
                        simulation.bug.lease(LEASE),
                        new LeaseImage.Holder(address, Long.toString(incarnation)),
                        leaseNanos());
        lease.observe(image.lease(), leaseNanos());
        proposing.clear();
        contact = MetadataContact.NONE_PENDING;
        confirming = false;
        for (ShardGroupId group : image.groups().keySet()) {
            var monitor = new SimGroupMonitor(this, simulation, group);
            monitors.put(group, monitor);
            schedule(
                    random.between(0, 500 * World.MILLI),
                    () -> monitor.on(new GroupMonitorCore.Event.Tick()));
        }
        scheduleEvery(100 * World.MILLI, this::renew);
        if (probesInRounds()) startRoundsAndPolls();
    }

    boolean probesInRounds() {
        return image.topology() != null && simulation.bug.probesInRounds();
    }

    /** Returns whether the host polls replace this coordinator's probes. */
    public boolean isIdle() {
        return idleDetector.isIdle(nanos());
    }

    long incarnation() {
        return incarnation;
    }

    private void startRoundsAndPolls() {
        idleDetector = new IdleDetector();
        var rounds =
                new ProbeRounds(Duration.ofNanos(SimGroupMonitor.INTERVAL), idleDetector, nanos());
        idleDetector.addListener(() -> schedule(0, () -> startRound(rounds)));
        schedule(0, () -> repeatRounds(rounds));
        schedule(0, new SimHostPolls(simulation, this, idleDetector)::pollAll);
    }

    private void repeatRounds(ProbeRounds rounds) {
        startRound(rounds);
        scheduleAt(rounds.roundAfter(nanos()), () -> repeatRounds(rounds));
    }

    private void startRound(ProbeRounds rounds) {
        List<SimGroupMonitor> probing =
                rounds.start(
                        monitors.values(),
                        SimGroupMonitor::gate,
                        leaderEpoch().isPresent(),
                        nanos());
        world.counts.skippedRounds += monitors.size() - probing.size();
        probing.forEach(monitor -> monitor.on(new GroupMonitorCore.Event.RoundStarted()));
    }

    public void crash() {
        up = false;
        incarnation++;
        world.trace(7, () -> address + " crashes");
    }

    public void pause() {
        paused = true;
    }

    public void resume() {
        clock.wake();
        paused = false;
    }

    /** Pauses the process and also stops its monotonic clock. */
    void suspend() {
        clock.suspend();
        clockWasSuspended = true;
        pause();
    }

    /** Returns the lease epoch if this coordinator currently considers itself the leader. */
    public Optional<LeaseEpoch> leaderEpoch() {
        // A response to an earlier renewal may still be in flight, and would be measured from a
        // time before the suspension.
        if (clockWasSuspended
                && !clock.isSuspended()
                && world.now() - clock.wokeAt() > 6 * World.SECOND
                && lease.heldLease(leaseNanos()).isEmpty()) {
            clockWasSuspended = false;
        }
        return up ? lease.heldLease(leaseNanos()) : Optional.empty();
    }

    // ---- lease and metadata

    private void updateImage(ClusterImage seen) {
        contact = contact.onResponse();
        lastMetadataContact = world.now();
        lease.observe(seen.lease(), leaseNanos());
        if (seen.metaEpoch() < image.metaEpoch()) return;
        ClusterImage before = image;
        image = seen;
        image.groups()
                .forEach((id, group) -> {
                    if (!group.equals(before.groups().get(id))) {
                        monitors.computeIfAbsent(id, _ -> new SimGroupMonitor(this, simulation, id))
                                .on(new GroupMonitorCore.Event.Tick());
                    }
                });
    }

    private void renew() {
        lease.nextCommand(leaseNanos())
                .ifPresent(command ->
                        callMetadata(
                                command,
                                reply -> {
                                    if (reply
                                            instanceof
                                            SimMetadata.Reply.Decided(
                                                    Decision decision,
                                                    ClusterImage after)) {
                                        if (simulation.bug.countsFromReply()) {
                                            lease.onFailed();
                                            lease.nextCommand(leaseNanos());
                                        }
                                        updateImage(after);
                                        if (decision instanceof Decision.Accepted) {
                                            lease.onAccepted(after.lease(), leaseNanos());
                                        } else {
                                            lease.onFailed();
                                        }
                                    } else {
                                        lease.onFailed();
                                    }
                                }));
    }

    /** Reads the metadata linearizably, unless such a read is already in progress. */
    void confirmImage() {
        if (confirming) return;
        confirming = true;
        contact = contact.onRequest(nanos());
        long startedIncarnation = incarnation;
        simulation.readMetadata(
                address,
                response -> {
                    if (startedIncarnation == incarnation && up) {
                        runWhenAwake(
                                () -> {
                                    confirming = false;
                                    if (response
                                            instanceof
                                            SimMetadata.Reply.Decided(
                                                    Decision _,
                                                    ClusterImage after)) {
                                        updateImage(after);
                                    }
                                },
                                startedIncarnation);
                    }
                });
    }

    /** Returns the simulation time of the last message from the metadata. */
    long lastMetadataContact() {
        return lastMetadataContact;
    }

    Optional<String> whyNoPromotion() {
        return simulation.bug.whyNoPromotion(
                contact.noPromotionReason(SimRead.FAILURE_DETECTION_TIME, nanos()));
    }

    private void callMetadata(Command command, Consumer<SimMetadata.Reply> reply) {
        long startedIncarnation = incarnation;
        contact = contact.onRequest(nanos());
        simulation.sendToMetadata(
                address,
                command,
                response -> {
                    if (startedIncarnation == incarnation && up) {
                        runWhenAwake(() -> reply.accept(response), startedIncarnation);
                    }
                });
    }

    /**
     * Proposes a command.
     *
     * @param onSettled runs after the response, or when the outcome is declared unknown
     */
    public void propose(Command command, Runnable onSettled) {
        callMetadata(
                command,
                reply -> {
                    if (reply
                            instanceof SimMetadata.Reply.Decided(Decision _, ClusterImage after)) {
                        updateImage(after);
                    }
                    onSettled.run();
                });
    }

    // ---- health and failover

    /** Reports a "connection refused" error to the local group monitor and to the leader. */
    void suspect(ShardGroupId group, String uri) {
        onAlarm(group, new GroupMonitorCore.Event.Suspected(uri));
        sendToLeader(group, new GroupMonitorCore.Event.Suspected(uri));
    }

    /** Returns the member's response to the latest probe, or empty if there was none. */
    public Optional<CandidateReport> currentReport(ShardGroupId group, MemberImage member) {
        return monitor(group).currentReport(member);
    }

    /** Returns whether the latest probe of the URI got no response. */
    public boolean isUnresponsive(ShardGroupId group, String uri) {
        return monitor(group).isUnresponsive(uri);
    }

    private void onAlarm(ShardGroupId group, GroupMonitorCore.Event event) {
        idleDetector.reset();
        // The sender's image can have a group that this coordinator's image lacks.
        if (monitors.containsKey(group)) monitor(group).on(event);
    }

    private SimGroupMonitor monitor(ShardGroupId group) {
        return Objects.requireNonNull(monitors.get(group));
    }

    void sendToLeader(ShardGroupId group, GroupMonitorCore.Event event) {
        LeaseImage.Holder leader = image.lease().holder();
        if (leader != null && !leader.coordinator().equals(address)) {
            sendTo(leader.coordinator(), group, event);
        }
    }

    void sendTo(String other, ShardGroupId group, GroupMonitorCore.Event event) {
        simulation.sendToCoordinator(address, other, receiver -> receiver.onAlarm(group, event));
    }

    void sendToOthers(ShardGroupId group, GroupMonitorCore.Event event) {
        for (String name : simulation.coordinatorNames()) {
            if (!name.equals(address)) sendTo(name, group, event);
        }
    }

    void releaseLease(String uri) {
        if (!simulation.bug.releasesLease()) return;
        lease.stepDown(leaseNanos())
                .ifPresent(release -> {
                    world.counts.leasesReleased++;
                    world.trace(
                            9,
                            () ->
                                    address
                                            + " gives the lease up: another coordinator"
                                            + " reaches "
                                            + uri);
                    propose(release, () -> {});
                });
    }

    /**
     * Simulates an operator's switchover. The primary hands over, and another in-sync member is
     * then promoted. The attempt is abandoned after a timeout.
     */
    void switchOver(ShardGroupId id) {
        ShardGroupImage group = group(id);
        List<MemberImage> others =
                group.activeMembers().stream()
                        .filter(member -> !member.equals(group.primary()) && member.bound())
                        .toList();
        if (others.isEmpty() || leaderEpoch().isEmpty()) return;
        switchOverIf(group, others.get(random.below(others.size())), _ -> true);
    }

    /** Starts a switchover to an in-sync member, unless another node responds at its address. */
    public void switchOverTo(ShardGroupImage group, MemberImage candidate) {
        switchOverIf(group, candidate, node -> node.identity().equals(candidate));
    }

    private void switchOverIf(
            ShardGroupImage group, MemberImage candidate, Predicate<SimNode> accepted) {
        // As in the product, the candidate is probed first, and must have caught up since its last
        // restart.
        simulation.sendToNode(
                address,
                candidate.uri(),
                node ->
                        node.report(report ->
                                simulation.network.send(
                                        node.address,
                                        address,
                                        () ->
                                                whenUp(() -> {
                                                    if (!report.unverified()
                                                            && accepted.test(node)) {
                                                        beginSwitchOver(group, candidate);
                                                    }
                                                }))));
    }

    private void beginSwitchOver(ShardGroupImage group, MemberImage candidate) {
        simulation.sendToNode(address, group.primary().uri(), SimNode::handOver);
        world.trace(11, () -> address + " begins a switchover to " + candidate);
        for (int poll = 1; poll <= 20; poll++) {
            schedule(poll * 100L * World.MILLI, () -> switchOver(group, candidate));
        }
    }

    private void switchOver(ShardGroupImage atStart, MemberImage candidate) {
        Optional<LeaseEpoch> leading = leaderEpoch();
        ShardGroupId id = atStart.id();
        ShardGroupImage group = group(id);
        if (leading.isEmpty() || proposing.contains(id) || !group.epoch().equals(atStart.epoch())) {
            return;
        }
        simulation.sendToNode(
                address,
                group.primary().uri(),
                node ->
                        node.report(report ->
                                simulation.network.send(
                                        node.address,
                                        address,
                                        () ->
                                                whenUp(() -> {
                                                    if (!report.handedOver()
                                                            || proposing.contains(id)
                                                            || !group(id)
                                                                    .epoch()
                                                                    .equals(atStart.epoch())) {
                                                        return;
                                                    }
                                                    proposing.add(id);
                                                    propose(
                                                            new Command.UnderLease(
                                                                    leading.get(),
                                                                    new Command.SwitchOver(
                                                                            id,
                                                                            candidate,
                                                                            group.epoch(),
                                                                            group.epoch())),
                                                            () -> proposing.remove(id));
                                                }))));
    }

    /**
     * Simulates an operator's forced promotion, which accepts the loss of the writes that the
     * candidate lacks.
     */
    public void forcePromote(SimGroup group, MemberImage candidate) {
        leaderEpoch()
                .ifPresent(lease ->
                        new SimForcedPromotion(this, simulation, group, candidate, lease).start());
    }

    /**
     * Proposes a command.
     *
     * @param onDecision receives the decision and the resulting image; never called if the outcome
     *     is unknown
     */
    void proposeForDecision(Command command, BiConsumer<Decision, ClusterImage> onDecision) {
        callMetadata(
                command,
                reply -> {
                    if (!(reply
                            instanceof
                            SimMetadata.Reply.Decided(Decision decision, ClusterImage after))) {
                        return;
                    }
                    updateImage(after);
                    onDecision.accept(decision, after);
                });
    }

    // ---- client requests

    /**
     * Routes a write.
     *
     * @param timeout the timeout, on the coordinator's clock
     */
    void write(
            ShardGroupId group,
            RequestKey id,
            SimEntry.Change change,
            int frames,
            long timeout,
            Consumer<RequestResult> reply) {
        runWhenAwake(
                () ->
                        new SimWrite(
                                        this,
                                        simulation,
                                        group,
                                        id,
                                        change,
                                        frames,
                                        nanos() + timeout,
                                        reply)
                                .tryNext(),
                incarnation);
    }

    /**
     * Routes a read.
     *
     * @param timeout the timeout, on the coordinator's clock
     */
    void read(
            ShardGroupId id,
            int key,
            ReadAttempts.Requirement need,
            boolean fromAnyMember,
            long timeout,
            Consumer<SimRead.Result> reply) {
        runWhenAwake(
                () -> {
                    ReadAttempts first =
                            ReadAttempts.first(
                                    need,
                                    fromAnyMember
                                            ? random.below(group(id).activeMembers().size())
                                            : 0);
                    new SimRead(this, simulation, id, key, first, nanos() + timeout, reply)
                            .tryNext();
                },
                incarnation);
    }

    // ---- helpers

    /** Returns a random backoff before a retry. */
    long backoff() {
        return random.between(20 * World.MILLI, 120 * World.MILLI);
    }

    public ClusterImage image() {
        return image;
    }

    /** Returns the group from this coordinator's image. */
    ShardGroupImage group(ShardGroupId id) {
        return image.group(id);
    }

    GroupView assignment(ShardGroupImage group) {
        var replicas = new ArrayList<GroupView.Replica>();
        for (ReplicaImage replica : group.replicas()) {
            replicas.add(new GroupView.Replica(member(replica.member()), replica.state()));
        }
        return new GroupView(
                image.clusterId(),
                group.id(),
                group.epoch(),
                image.metaEpoch(),
                group.version(),
                member(group.primary()),
                replicas,
                "",
                List.of(),
                image.durability());
    }

    private static GroupView.Member member(MemberImage member) {
        return new GroupView.Member(member.uri(), member.nodeId());
    }

    void whenUp(Runnable work) {
        runWhenAwake(work, incarnation);
    }

    private void runWhenAwake(Runnable work, long startedIncarnation) {
        if (!up || startedIncarnation != incarnation) return;
        if (paused) {
            world.schedule(50 * World.MILLI, () -> runWhenAwake(work, startedIncarnation));
        } else {
            work.run();
        }
    }

    /** Schedules work for a time on this coordinator's clock. */
    void scheduleAt(long nanos, Runnable work) {
        schedule(clock.until(nanos), work);
    }

    public void schedule(long delay, Runnable work) {
        long startedIncarnation = incarnation;
        world.schedule(delay, () -> runWhenAwake(work, startedIncarnation));
    }

    public void scheduleEvery(long interval, Runnable work) {
        schedule(
                interval,
                () -> {
                    work.run();
                    scheduleEvery(interval, work);
                });
    }
}
