package io.lynse.tests.simulation.bugs;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimNode;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Planted bugs in followers and in node startup. Each wraps the production logic and changes its
 * inputs or outputs.
 */
final class FollowerBugs {

    private FollowerBugs() {}

    static final class AckBeforeFsync extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event instanceof Event.Received(_, Frame frame) && frame.last()
                    ? List.of(event, new Event.Fsynced(frame.lsn()))
                    : List.of(event);
        }
    }

    static final class ApplyBeforeCommit extends PlantedBug {
        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            var more = new ArrayList<>(effects);
            for (Effect effect : effects) {
                if (effect instanceof Effect.AppendFrame(Frame frame) && frame.last()) {
                    more.add(new Effect.Apply(frame.lsn()));
                }
            }
            return more;
        }
    }

    /**
     * A follower applies up to a committed LSN without checking that its log matches the primary's.
     */
    static final class CommitLsnUnmatched extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.Received(_, Commit commit) && node.leading() == null) {
                node.applyUpTo(Math.min(node.disk.durable(), commit.committed().value()));
            }
            return List.of(event);
        }
    }

    /**
     * A replica accepts a primary of any epoch. It treats an old primary's messages as current, and
     * replies in the old epoch.
     */
    static final class NoEpochCheck extends PlantedBug {
        private final Map<String, Epoch> senderEpochs = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.Received(MemberImage from, ReplicationMessage message))) {
                return List.of(event);
            }
            Epoch seen = node.disk.state.seenEpoch();
            senderEpochs.put(node.address + from, message.epoch());
            boolean older = message.epoch().compareTo(seen) < 0 && node.leading() == null;
            return List.of(older ? new Event.Received(from, withEpoch(seen, message)) : event);
        }

        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            return effects.stream()
                    .map(effect ->
                            effect
                                                    instanceof
                                                    Effect.Send(
                                                            MemberImage to,
                                                            ReplicationMessage message)
                                            && node.leading() == null
                                    ? new Effect.Send(
                                            to,
                                            withEpoch(
                                                    senderEpochs.getOrDefault(
                                                            node.address + to, message.epoch()),
                                                    message))
                                    : effect)
                    .toList();
        }

        private static ReplicationMessage withEpoch(Epoch epoch, ReplicationMessage message) {
            var fence = new Fence(message.fence().group(), epoch);
            return switch (message) {
                case Hello(_, long stream, var to) -> new Hello(fence, stream, to);
                case Accept(_, long stream, Lsn keep, Lsn inherited) ->
                        new Accept(fence, stream, keep, inherited);
                case Frame(
                                _,
                                long stream,
                                Lsn lsn,
                                Epoch entry,
                                int index,
                                boolean last,
                                var id,
                                var payload,
                                Lsn committed) ->
                        new Frame(fence, stream, lsn, entry, index, last, id, payload, committed);
                case Commit(_, long stream, Lsn committed, boolean idle) ->
                        new Commit(fence, stream, committed, idle);
                case Report(_, long stream, var history, Lsn applied) ->
                        new Report(fence, stream, history, applied);
                case Ack(_, long stream, Lsn durable, Lsn next, int frames, boolean idle) ->
                        new Ack(fence, stream, durable, next, frames, idle);
                default -> message;
            };
        }
    }

    /** A follower obeys a delayed or duplicated truncation request. */
    static final class LateTruncate extends PlantedBug {
        private final Map<String, Accept> lastAccepts = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.Received(_, Accept accept)) || node.leading() != null) {
                return List.of(event);
            }
            if (!accept.equals(lastAccepts.put(node.address, accept))
                    || accept.epoch().compareTo(node.disk.state.seenEpoch()) < 0) {
                return List.of(event);
            }
            node.truncateAndRestart(Math.max(accept.keep().value(), node.applied()));
            return List.of();
        }
    }

    /** A follower installs a checkpoint that it fetched for a stream that has since ended. */
    static final class InstallOldFiles extends PlantedBug {
        private final Map<String, Long> stream = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.Received(_, Hello hello)
                    && hello.epoch().compareTo(node.disk.state.seenEpoch()) >= 0) {
                stream.put(node.address, hello.stream());
            }
            if (!(event instanceof Event.CheckpointFetched files)
                    || node.leading() != null
                    || files.stream() == stream.getOrDefault(node.address, 0L)) {
                return List.of(event);
            }
            node.installFetched();
            return List.of();
        }
    }

    /** A restarted primary resumes its old epoch. */
    static final class ResumeEpoch extends PlantedBug {
        @Override
        public PersistentState onStart(PersistentState stored) {
            PersistentState.Assignment assignment = stored.assignment();
            if (assignment == null || stored.ledEpoch().equals(Epoch.NONE)) return stored;
            var view = assignment.view();
            var older =
                    new GroupView(
                            view.clusterId(),
                            view.group(),
                            view.primaryEpoch(),
                            0,
                            view.version(),
                            view.primary(),
                            view.replicas(),
                            view.coordinatorUri(),
                            view.owners(),
                            view.durability());
            return new PersistentState(
                    new PersistentState.Assignment(older, assignment.uri()),
                    stored.seenEpoch(),
                    new Epoch(stored.ledEpoch().value() - 1));
        }

        /** Also defeats the rule that the first assignment after a restart starts no epoch. */
        @Override
        public List<Event> events(SimNode node, Event event) {
            PersistentState.Assignment assignment = node.disk.state.assignment();
            if (assignment == null || !(event instanceof Event.ViewReceived)) return List.of(event);
            return List.of(new Event.ViewReceived(assignment.view(), assignment.uri()), event);
        }
    }

    /** The highest epoch seen is lost at a restart. */
    static final class SeenEpochVolatile extends PlantedBug {
        @Override
        public PersistentState onStart(PersistentState stored) {
            PersistentState.Assignment assignment = stored.assignment();
            if (assignment == null) return stored;
            var view = assignment.view();
            var forgotten =
                    new GroupView(
                            view.clusterId(),
                            view.group(),
                            stored.ledEpoch(),
                            0,
                            0,
                            view.primary(),
                            view.replicas(),
                            view.coordinatorUri(),
                            view.owners(),
                            view.durability());
            return new PersistentState(
                    new PersistentState.Assignment(forgotten, assignment.uri()),
                    stored.ledEpoch(),
                    stored.ledEpoch());
        }
    }

    /** The deduplication table is lost at a restart. */
    static final class ForgetWriteId extends PlantedBug {
        @Override
        public boolean forgetsResults() {
            return true;
        }
    }
}
