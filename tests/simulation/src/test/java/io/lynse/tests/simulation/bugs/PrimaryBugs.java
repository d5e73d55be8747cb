package io.lynse.tests.simulation.bugs;

import io.lynse.metadata.Command;
import io.lynse.metadata.Durability;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.shard.replication.RequestResult;
import io.lynse.storage.log.EpochEnd;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimEntry;
import io.lynse.tests.simulation.SimNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;

/**
 * Planted bugs in the primary: which members it waits for, and how it responds. Each wraps the
 * production logic and changes its inputs or outputs.
 */
final class PrimaryBugs {

    private PrimaryBugs() {}

    /** A primary treats its own appended entries as durable before the fsync. */
    static final class OwnAckBeforeFsync extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event instanceof Event.Write && node.leading() != null
                    ? List.of(event, new Event.Fsynced(new Lsn(node.disk.last() + 1)))
                    : List.of(event);
        }
    }

    /** A primary stops waiting for a member before the metadata has marked it stale. */
    static final class StaleOnHope extends PlantedBug {
        private final boolean onlyIfUnknown;
        private final Map<String, Command.MarkStale> proposed = new HashMap<>();

        StaleOnHope(boolean onlyIfUnknown) {
            this.onlyIfUnknown = onlyIfUnknown;
        }

        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.Propose(Command.MarkStale stale)) {
                    proposed.put(node.address, stale);
                }
            }
            return effects;
        }

        @Override
        public List<Event> events(SimNode node, Event event) {
            Command.MarkStale stale = proposed.get(node.address);
            if (stale == null || onlyIfUnknown && !(event instanceof Event.GroupUnknown)) {
                return List.of(event);
            }
            proposed.remove(node.address);
            MemberCore.InSyncMembers leading = node.leading();
            if (leading == null || !leading.epoch().equals(stale.epoch())) return List.of(event);
            var others = new ArrayList<ReplicaImage>();
            for (MemberImage member : leading.members()) {
                if (!member.equals(node.identity())) {
                    others.add(
                            new ReplicaImage(
                                    member,
                                    member.equals(stale.member())
                                            ? ReplicaState.STALE
                                            : ReplicaState.ACTIVE));
                }
            }
            return List.of(
                    new Event.GroupRead(
                            new ShardGroupImage(
                                    stale.group(),
                                    node.identity(),
                                    stale.epoch(),
                                    stale.version() + 1,
                                    others)),
                    event);
        }
    }

    /**
     * A primary does not wait for a member whose MarkActive command is in flight. This is simulated
     * with fake acknowledgements.
     */
    static final class ProposeBeforeCounting extends PlantedBug {
        private final Map<String, MemberImage> proposed = new HashMap<>();
        private final Map<String, Long> streams = new HashMap<>();

        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            for (Effect effect : effects) {
                if (effect instanceof Effect.Propose(Command.MarkActive active)) {
                    proposed.put(node.address, active.member());
                }
                if (effect instanceof Effect.Send(MemberImage to, Hello hello)) {
                    streams.put(node.address + to, hello.stream());
                }
            }
            return effects;
        }

        @Override
        public List<Event> events(SimNode node, Event event) {
            MemberImage member = proposed.get(node.address);
            MemberCore.InSyncMembers leading = node.leading();
            if (leading == null || event instanceof Event.GroupRead) proposed.remove(node.address);
            if (member == null || leading == null || event instanceof Event.GroupRead) {
                return List.of(event);
            }
            Lsn last = new Lsn(node.disk.last());
            return List.of(
                    event,
                    new Event.Received(
                            member,
                            new Ack(
                                    new Fence(node.group.id, leading.epoch()),
                                    streams.getOrDefault(node.address + member, 0L),
                                    last,
                                    last.next(),
                                    0)));
        }
    }

    /**
     * Any assignment of the current epoch, however old, replaces the primary's in-sync set.
     * Versions are shifted so that the state machine treats it as new.
     */
    static final class CountMetadataSet extends PlantedBug {
        private final Map<String, Long> shift = new HashMap<>();
        private final Map<String, Long> known = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            MemberCore.InSyncMembers leading = node.leading();
            if (leading == null) {
                shift.remove(node.address);
                known.remove(node.address);
                return List.of(event);
            }
            long shifted = shift.getOrDefault(node.address, 0L);
            if (event instanceof Event.GroupRead(var read)) {
                known.merge(node.address, read.version(), Math::max);
                return List.of(
                        new Event.GroupRead(
                                new ShardGroupImage(
                                        read.id(),
                                        read.primary(),
                                        read.epoch(),
                                        read.version() + shifted,
                                        read.replicas())));
            }
            Long version = known.get(node.address);
            if (version == null
                    || !(event instanceof Event.ViewReceived(GroupView view, _))
                    || !view.primaryEpoch().equals(leading.epoch())) {
                return List.of(event);
            }
            shift.put(node.address, shifted + 1);
            var replicas = new ArrayList<ReplicaImage>();
            for (GroupView.Replica replica : view.replicas()) {
                replicas.add(
                        new ReplicaImage(
                                new MemberImage(replica.member().uri(), replica.member().nodeId()),
                                replica.state()));
            }
            return List.of(
                    new Event.GroupRead(
                            new ShardGroupImage(
                                    view.group(),
                                    node.identity(),
                                    view.primaryEpoch(),
                                    version + shifted + 1,
                                    replicas)));
        }

        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            long shifted = shift.getOrDefault(node.address, 0L);
            return effects.stream()
                    .map(effect ->
                            switch (effect) {
                                case Effect.Propose(
                                                Command.MarkActive(
                                                        var group,
                                                        var member,
                                                        var epoch,
                                                        long version)) ->
                                        new Effect.Propose(
                                                new Command.MarkActive(
                                                        group, member, epoch, version - shifted));
                                case Effect.Propose(
                                                Command.MarkStale(
                                                        var group,
                                                        var member,
                                                        var epoch,
                                                        long version,
                                                        var committed)) ->
                                        new Effect.Propose(
                                                new Command.MarkStale(
                                                        group,
                                                        member,
                                                        epoch,
                                                        version - shifted,
                                                        committed));
                                default -> effect;
                            })
                    .toList();
        }
    }

    /** A new primary starts with the in-sync set of its previous assignment. */
    static final class ServeBeforeAdopting extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            PersistentState.Assignment assignment = node.disk.state.assignment();
            if (assignment == null
                    || !(event instanceof Event.ViewReceived(GroupView view, String uri))
                    || !view.isNewerThan(assignment.view())) {
                return List.of(event);
            }
            if (!view.primary().matches(uri, node.disk.node)
                    || view.primaryEpoch().equals(assignment.view().primaryEpoch())) {
                return List.of(event);
            }
            var replicas = new ArrayList<GroupView.Replica>();
            for (GroupView.Replica replica : view.replicas()) {
                boolean wasActive =
                        assignment.view().replicas().stream()
                                .anyMatch(before ->
                                        before.member().equals(replica.member())
                                                && before.state() == ReplicaState.ACTIVE);
                replicas.add(
                        new GroupView.Replica(
                                replica.member(),
                                wasActive ? ReplicaState.ACTIVE : ReplicaState.STALE));
            }
            return List.of(new Event.ViewReceived(view.withReplicas(replicas), uri));
        }
    }

    /**
     * A replica counts as caught up when it has the entries that the new primary knows to be
     * committed, although the inherited log is longer.
     */
    static final class LevelByKnownCommit extends PlantedBug {
        private final Map<String, Lsn> inherited = new HashMap<>();
        private final Map<String, Epoch> led = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            MemberCore.InSyncMembers leading = node.leading();
            if (leading == null) return List.of(event);
            if (!leading.epoch().equals(led.put(node.address, leading.epoch()))) {
                inherited.put(node.address, new Lsn(node.disk.last()));
            }
            if (event instanceof Event.Received(MemberImage from, Ack ack)
                    && !leading.members().contains(from)
                    && ack.durable().compareTo(leading.committed()) >= 0) {
                Lsn inheritedEnd = inherited.getOrDefault(node.address, Lsn.NONE);
                if (ack.durable().compareTo(inheritedEnd) < 0) {
                    return List.of(
                            new Event.Received(
                                    from,
                                    new Ack(
                                            ack.fence(),
                                            ack.stream(),
                                            inheritedEnd,
                                            ack.next(),
                                            ack.frames())));
                }
            }
            return List.of(event);
        }
    }

    /**
     * A primary counts a follower's reported log as acknowledged before it has compared the two
     * logs.
     */
    static final class AckUnreconciled extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.Received(MemberImage from, Report report))) {
                return List.of(event);
            }
            Lsn last = report.history().last();
            return List.of(
                    event,
                    new Event.Received(
                            from, new Ack(report.fence(), report.stream(), last, last.next(), 0)));
        }
    }

    /**
     * A primary tracks acknowledgements by address, so a new node at the same address inherits
     * them.
     */
    static final class AckWithoutId extends PlantedBug {
        private record Stream(String primary, Epoch epoch, String uri) {}

        private final Map<Stream, Lsn> best = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (node.leading() == null
                    || !(event instanceof Event.Received(MemberImage from, Ack ack))) {
                return List.of(event);
            }
            Lsn highest =
                    best.merge(
                            new Stream(node.address, ack.epoch(), from.uri()),
                            ack.durable(),
                            (a, b) -> a.compareTo(b) > 0 ? a : b);
            return List.of(
                    new Event.Received(
                            from,
                            new Ack(ack.fence(), ack.stream(), highest, ack.next(), ack.frames())));
        }
    }

    /** A retry whose write id is in the log succeeds before its entry is committed. */
    static final class AnswerRetryFromLog extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            if (node.leading() == null || !(event instanceof Event.Write retried)) {
                return List.of(event);
            }
            for (long lsn = Math.max(1, node.disk.checkpointLsn());
                    lsn <= node.disk.last();
                    lsn++) {
                if (!node.disk.entry(lsn).writeId().equals(retried.writeId())) continue;
                node.respond(
                        retried.request(),
                        new RequestResult.Written(new Lsn(lsn), new SimEntry.Done(true)));
                return List.of();
            }
            return List.of(event);
        }
    }

    /** Members receive different durability settings than those in the metadata. */
    static final class OtherDurability extends PlantedBug {
        private final UnaryOperator<Durability> transform;

        OtherDurability(UnaryOperator<Durability> transform) {
            this.transform = transform;
        }

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.ViewReceived(GroupView view, String uri))) {
                return List.of(event);
            }
            return List.of(
                    new Event.ViewReceived(
                            new GroupView(
                                    view.clusterId(),
                                    view.group(),
                                    view.primaryEpoch(),
                                    view.metaEpoch(),
                                    view.version(),
                                    view.primary(),
                                    view.replicas(),
                                    view.coordinatorUri(),
                                    view.owners(),
                                    transform.apply(view.durability())),
                            uri));
        }
    }

    /** A follower is truncated to the length of the shorter log, regardless of epochs. */
    static final class TruncateByLsn extends PlantedBug {
        private final Map<String, Lsn> reported = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.Received(MemberImage from, Report report)) {
                reported.put(node.address + from, report.history().last());
            }
            return List.of(event);
        }

        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            return effects.stream()
                    .map(effect ->
                            effect
                                            instanceof
                                            Effect.Send(
                                                    MemberImage to,
                                                    Accept(
                                                            var fence,
                                                            long stream,
                                                            _,
                                                            Lsn inherited))
                                    ? new Effect.Send(
                                            to,
                                            new Accept(
                                                    fence,
                                                    stream,
                                                    new Lsn(
                                                            Math.min(
                                                                    node.disk.last(),
                                                                    reported.getOrDefault(
                                                                                    node.address
                                                                                            + to,
                                                                                    Lsn.NONE)
                                                                            .value())),
                                                    inherited))
                                    : effect)
                    .toList();
        }
    }

    /**
     * A follower keeps its log up to the primary's end of the epoch, even if that epoch ends
     * earlier in its own log.
     */
    static final class TruncatePrimaryEnd extends PlantedBug {
        private final Map<String, Report> reports = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.Received(MemberImage from, Report report)) {
                reports.put(node.address + from, report);
            }
            return List.of(event);
        }

        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            return effects.stream()
                    .map(effect ->
                            effect
                                            instanceof
                                            Effect.Send(
                                                    MemberImage to,
                                                    Accept(
                                                            var fence,
                                                            long stream,
                                                            Lsn keep,
                                                            Lsn inherited))
                                    ? new Effect.Send(
                                            to,
                                            new Accept(
                                                    fence,
                                                    stream,
                                                    keep(
                                                            node,
                                                            Objects.requireNonNull(
                                                                    reports.get(node.address + to)),
                                                            keep),
                                                    inherited))
                                    : effect)
                    .toList();
        }

        private static Lsn keep(SimNode node, Report report, Lsn correct) {
            Lsn end = correct;
            for (EpochEnd epochEnd : node.disk.recoveredLog().history().ends()) {
                if (epochEnd.epoch().compareTo(report.history().lastEpoch()) <= 0) {
                    end = epochEnd.last();
                }
            }
            return end.compareTo(report.history().last()) < 0 ? end : report.history().last();
        }
    }
}
