package io.lynse.tests.simulation.bugs;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Epoch;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.RequestResult;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimNode;

import java.time.Duration;
import java.util.List;

/**
 * Planted bugs in the transition from one primary to the next. Each wraps the production logic and
 * changes its inputs or outputs.
 */
final class FailoverBugs {

    private FailoverBugs() {}

    /** A new primary truncates all entries that are not known to be committed. */
    static final class CutInDoubtTail extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            if (!(event instanceof Event.ViewReceived(var view, String uri))
                    || node.leading() != null
                    || node.disk.last() == node.applied()) {
                return List.of(event);
            }
            if (!view.primary().matches(uri, node.disk.node)
                    || view.primaryEpoch().compareTo(node.disk.state.ledEpoch()) <= 0) {
                return List.of(event);
            }
            node.truncateAndRestart(node.applied());
            return List.of();
        }
    }

    /**
     * A write that was appended, but not committed before a timeout or a step-down, is reported as
     * rejected.
     */
    static final class TimeoutIsRefusal extends PlantedBug {
        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            return effects.stream()
                    .map(effect ->
                            effect
                                            instanceof
                                            Effect.Reply(
                                                    long request,
                                                    RequestResult.Unknown(String reason))
                                    ? new Effect.Reply(
                                            request,
                                            new RequestResult.Rejected(
                                                    new LynseError.Unavailable(
                                                            reason, Duration.ofSeconds(1))))
                                    : effect)
                    .toList();
        }
    }

    /** A primary ignores later epochs and never steps down. */
    static final class DeposedLeadsOn extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            MemberCore.InSyncMembers leading = node.leading();
            if (leading == null) return List.of(event);
            Epoch eventEpoch =
                    switch (event) {
                        case Event.ViewReceived(var view, _) -> view.primaryEpoch();
                        case Event.Received(_, var message) -> message.epoch();
                        case Event.GroupRead(var group) -> group.epoch();
                        case Event.Write write -> write.fence().epoch();
                        case Event.Read read -> read.fence().epoch();
                        default -> leading.epoch();
                    };
            return eventEpoch.compareTo(leading.epoch()) > 0 ? List.of() : List.of(event);
        }
    }
}
