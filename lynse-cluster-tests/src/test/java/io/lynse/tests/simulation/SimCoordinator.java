package io.lynse.tests.simulation;

import io.lynse.coordinator.health.GroupWatch;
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
import io.lynse.model.ShardGroupId;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.replication.Answer;
import io.lynse.shard.replication.WriteId;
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

/** A simulated coordinator. It runs the production logic for the lease, probes, failover and request routing. */
final class SimCoordinator {

    private static final LeaseCore.Settings LEASE = new LeaseCore.Settings(Duration.ofSeconds(3), Duration.ofMillis(900), Duration.ofMillis(700));

    final String address;
    private final Simulation simulation;
    private final World world;
    private final Chance chance;
    private final SimClock clock;

    private ClusterImage image;
    private LeaseCore lease;
    private final Map<ShardGroupId, SimWatch> watches = new LinkedHashMap<>();
    private boolean up;
    private boolean paused;
    private long incarnation;
    private final Set<ShardGroupId> proposing = new HashSet<>(); // groups with a switchover proposal in flight
    private boolean clockStoodStill;
    private MetadataContact contact = MetadataContact.NONE_ASKED;
    private boolean confirming;
    private long heardAt;

    SimCoordinator(Simulation simulation, String address) {
        this.simulation = simulation;
        this.world = simulation.world;
        this.address = address;
        chance = world.chance("coordinator " + address);
        clock = new SimClock(world, address);
        image = simulation.metadata.image();
        lease = new LeaseCore(simulation.bug.lease(LEASE), new LeaseImage.Holder(address, "0"), leaseNanos());
        simulation.network.listen(address, () -> up);
        simulation.metadata.watch(seen -> {
            if (up && !paused && !simulation.network.isCut("metadata", address)) see(seen);
        });
        start();
    }

    long nanos() {
        return clock.nanos();
    }

    private long leaseNanos() {
        return simulation.bug.leaseByWallClock() ? clock.wallNanos() : nanos();
    }

    SimClock clock() {
        return clock;
    }

    /** Returns whether the coordinator may wrongly consider its lease valid, because its machine and clock were suspended. */
    boolean clockStoodStill() {
        return clockStoodStill;
    }

    boolean isUp() {
        return up;
    }

    boolean isPaused() {
        return paused;
    }

    void start() {
        up = true;
        paused = false;
        clock.wake();
        clockStoodStill = false;
        incarnation++;
        image = simulation.metadata.image();
        lease = new LeaseCore(simulation.bug.lease(LEASE), new LeaseImage.Holder(address, Long.toString(incarnation)), leaseNanos());
        lease.observe(image.lease(), leaseNanos());
        proposing.clear();
        contact = MetadataContact.NONE_ASKED;
        confirming = false;
        for (ShardGroupId group : image.groups().keySet()) {
            var watch = new SimWatch(this, simulation, group);
            watches.put(group, watch);
            later(chance.between(0, 500 * World.MILLI), () -> watch.on(new GroupWatch.Event.Tick()));
        }
        every(100 * World.MILLI, this::renew);
    }

    void crash() {
        up = false;
        incarnation++;
        world.trace(7, () -> address + " crashes");
    }

    void pause() {
        paused = true;
    }

    void resume() {
        clock.wake();
        paused = false;
    }

    /** Pauses the process and also stops its monotonic clock. */
    void suspend() {
        clock.suspend();
        clockStoodStill = true;
        pause();
    }

    /** Returns the lease epoch if this coordinator currently considers itself the leader. */
    Optional<LeaseEpoch> leads() {
        // A response to an earlier renewal may still be in flight, and would be measured from a time before the suspension.
        if (clockStoodStill && !clock.isSuspended() && world.now() - clock.wokeAt() > 6 * World.SECOND && lease.leads(leaseNanos()).isEmpty()) clockStoodStill = false;
        return up ? lease.leads(leaseNanos()) : Optional.empty();
    }

    // ---- lease and metadata

    private void see(ClusterImage seen) {
        contact = contact.heard();
        heardAt = world.now();
        lease.observe(seen.lease(), leaseNanos());
        if (seen.metaEpoch() < image.metaEpoch()) return;
        ClusterImage before = image;
        image = seen;
        watches.forEach((group, watch) -> {
            if (!group(group).equals(before.group(group))) watch.on(new GroupWatch.Event.Tick());
        });
    }

    private void renew() {
        lease.due(leaseNanos()).ifPresent(command -> ask(command, reply -> {
            if (reply instanceof SimMetadata.Reply.Answered(Decision decision, ClusterImage after)) {
                if (simulation.bug.countsFromReply()) {
                    lease.failed();
                    lease.due(leaseNanos());
                }
                see(after);
                if (decision instanceof Decision.Accepted) lease.answered(after.lease(), leaseNanos());
                else lease.failed();
            } else {
                lease.failed();
            }
        }));
    }

    /** Reads the metadata linearizably, unless such a read is already in progress. */
    void confirmImage() {
        if (confirming) return;
        confirming = true;
        contact = contact.asked(nanos());
        long was = incarnation;
        simulation.readMetadata(address, answer -> {
            if (was == incarnation && up) awake(() -> {
                confirming = false;
                if (answer instanceof SimMetadata.Reply.Answered(Decision _, ClusterImage after)) see(after);
            }, was);
        });
    }

    /** Returns the simulation time of the last message from the metadata. */
    long heardAt() {
        return heardAt;
    }

    Optional<String> whyNoPromotion() {
        return simulation.bug.whyNoPromotion(contact.whyNoPromotion(SimRead.DETECTION, nanos()));
    }

    private void ask(Command command, Consumer<SimMetadata.Reply> reply) {
        long was = incarnation;
        contact = contact.asked(nanos());
        simulation.toMetadata(address, command, answer -> {
            if (was == incarnation && up) awake(() -> reply.accept(answer), was);
        });
    }

    /**
     * Proposes a command.
     *
     * @param settled runs after the response, or when the outcome is declared unknown
     */
    void propose(Command command, Runnable settled) {
        ask(command, reply -> {
            if (reply instanceof SimMetadata.Reply.Answered(Decision _, ClusterImage after)) see(after);
            settled.run();
        });
    }

    // ---- health and failover

    /** Reports a "connection refused" error to the local group monitor and to the leader. */
    void suspect(ShardGroupId group, String uri) {
        watch(group).on(new GroupWatch.Event.Suspected(uri));
        toLeader(group, new GroupWatch.Event.Suspected(uri));
    }

    private SimWatch watch(ShardGroupId group) {
        return Objects.requireNonNull(watches.get(group));
    }

    void toLeader(ShardGroupId group, GroupWatch.Event event) {
        LeaseImage.Holder leader = image.lease().holder();
        if (leader != null && !leader.coordinator().equals(address)) to(leader.coordinator(), group, event);
    }

    void to(String other, ShardGroupId group, GroupWatch.Event event) {
        simulation.toCoordinator(address, other, receiver -> receiver.watch(group).on(event));
    }

    void toOthers(ShardGroupId group, GroupWatch.Event event) {
        for (String name : simulation.coordinatorNames()) if (!name.equals(address)) to(name, group, event);
    }

    void giveUp(String uri) {
        if (!simulation.bug.givesUp()) return;
        lease.giveUp(leaseNanos()).ifPresent(release -> {
            world.counts.leasesGivenUp++;
            world.trace(9, () -> address + " gives the lease up: another coordinator reaches " + uri);
            propose(release, () -> {});
        });
    }

    /** Simulates an operator's switchover. The primary hands over, and another in-sync member is then promoted. The attempt is abandoned after a timeout. */
    void switchOver(ShardGroupId id) {
        ShardGroupImage group = group(id);
        List<MemberImage> others = group.activeMembers().stream().filter(member -> !member.equals(group.primary()) && member.bound()).toList();
        if (others.isEmpty() || leads().isEmpty()) return;
        MemberImage candidate = others.get(chance.below(others.size()));
        // As in the product, the candidate is probed first, and must have caught up since its last restart.
        simulation.toNode(address, candidate.uri(), node -> node.report(report -> simulation.network.send(node.address, address, () -> whenUp(() -> {
            if (!report.unverified()) beginSwitchOver(group, candidate);
        }))));
    }

    private void beginSwitchOver(ShardGroupImage group, MemberImage candidate) {
        simulation.toNode(address, group.primary().uri(), SimNode::handOver);
        world.trace(11, () -> address + " begins a switchover to " + candidate);
        for (int look = 1; look <= 20; look++) later(look * 100 * World.MILLI, () -> switchOver(group, candidate));
    }

    private void switchOver(ShardGroupImage begun, MemberImage candidate) {
        Optional<LeaseEpoch> leading = leads();
        ShardGroupId id = begun.id();
        ShardGroupImage group = group(id);
        if (leading.isEmpty() || proposing.contains(id) || !group.epoch().equals(begun.epoch())) return;
        simulation.toNode(address, group.primary().uri(), node -> node.report(report -> simulation.network.send(node.address, address, () -> whenUp(() -> {
            if (!report.handedOver() || proposing.contains(id) || !group(id).epoch().equals(begun.epoch())) return;
            proposing.add(id);
            propose(new Command.Led(leading.get(), new Command.SwitchOver(id, candidate, group.epoch(), group.epoch())), () -> proposing.remove(id));
        }))));
    }

    /** Simulates an operator's forced promotion, which accepts the loss of the writes that the candidate lacks. */
    void force(SimGroup group, MemberImage candidate) {
        leads().ifPresent(lease -> new SimForce(this, simulation, group, candidate, lease).go());
    }

    /**
     * Proposes a command.
     *
     * @param answered receives the decision and the resulting image; never called if the outcome is unknown
     */
    void proposes(Command command, BiConsumer<Decision, ClusterImage> answered) {
        ask(command, reply -> {
            if (!(reply instanceof SimMetadata.Reply.Answered(Decision decision, ClusterImage after))) return;
            see(after);
            answered.accept(decision, after);
        });
    }

    // ---- client requests

    /**
     * Routes a write.
     *
     * @param patience the timeout, on the coordinator's clock
     */
    void write(ShardGroupId group, WriteId id, SimEntry.Change change, int frames, long patience, Consumer<Answer> reply) {
        awake(() -> new SimWrite(this, simulation, group, id, change, frames, nanos() + patience, reply).go(), incarnation);
    }

    /**
     * Routes a read.
     *
     * @param patience the timeout, on the coordinator's clock
     */
    void read(ShardGroupId id, int key, ReadAttempts.Need need, boolean spread, long patience, Consumer<SimRead.Told> reply) {
        awake(() -> {
            ReadAttempts first = ReadAttempts.first(need, spread ? chance.below(group(id).activeMembers().size()) : 0);
            new SimRead(this, simulation, id, key, first, nanos() + patience, reply).go();
        }, incarnation);
    }

    // ---- helpers

    /** Returns a random backoff before a retry. */
    long moment() {
        return chance.between(20 * World.MILLI, 120 * World.MILLI);
    }

    /** Returns the group from this coordinator's image. */
    ShardGroupImage group(ShardGroupId id) {
        return image.group(id);
    }

    GroupView view(ShardGroupImage group) {
        var replicas = new ArrayList<GroupView.Replica>();
        for (ReplicaImage replica : group.replicas()) replicas.add(new GroupView.Replica(member(replica.member()), replica.state()));
        return new GroupView(image.clusterId(), group.id(), group.epoch(), image.metaEpoch(), group.version(), member(group.primary()), replicas, "", List.of(), image.durability());
    }

    private static GroupView.Member member(MemberImage member) {
        return new GroupView.Member(member.uri(), member.nodeId());
    }

    void whenUp(Runnable work) {
        awake(work, incarnation);
    }

    private void awake(Runnable work, long was) {
        if (!up || was != incarnation) return;
        if (paused) world.after(50 * World.MILLI, () -> awake(work, was));
        else work.run();
    }

    /** Schedules work for a time on this coordinator's clock. */
    void at(long nanos, Runnable work) {
        later(clock.until(nanos), work);
    }

    void later(long delay, Runnable work) {
        long was = incarnation;
        world.after(delay, () -> awake(work, was));
    }

    private void every(long interval, Runnable work) {
        later(interval, () -> {
            work.run();
            every(interval, work);
        });
    }
}
