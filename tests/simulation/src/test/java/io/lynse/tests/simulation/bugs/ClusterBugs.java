package io.lynse.tests.simulation.bugs;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.failover.FailoverDecision;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.coordinator.failover.Observation;
import io.lynse.coordinator.failover.PromotionCause;
import io.lynse.coordinator.lease.LeaseCore;
import io.lynse.coordinator.routing.WriteAttempts;
import io.lynse.coordinator.write.PartOutcome;
import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ReplicaImage;
import io.lynse.metadata.ReplicaState;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.row.Ids;
import io.lynse.shard.replication.RequestKey;
import io.lynse.tests.simulation.PlantedBug;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Planted bugs in the metadata and the coordinators. Each wraps the production logic and changes
 * its inputs or outputs.
 */
final class ClusterBugs {

    private ClusterBugs() {}

    static final class PromoteStale extends PlantedBug {
        private final Map<String, Observation.Reported> lastObservations = new HashMap<>();

        /**
         * Promotes any member that responds, where the correct policy would promote another one or
         * wait.
         */
        @Override
        public List<GroupMonitorCore.Action> actions(
                GroupMonitorCore monitor,
                ShardGroupImage group,
                GroupMonitorCore.Event event,
                List<GroupMonitorCore.Action> actions) {
            if (event
                    instanceof GroupMonitorCore.Event.Probed(String uri, Observation observation)) {
                if (observation instanceof Observation.Reported observed) {
                    lastObservations.put(uri, observed);
                } else {
                    lastObservations.remove(uri);
                }
            }
            return actions.stream()
                    .map(action ->
                            action instanceof GroupMonitorCore.Action.ProposePromotion
                                            || action
                                                    instanceof
                                                    GroupMonitorCore.Action.RequestPeerProbes
                                    ? promoteAnyMember(group, action)
                                    : action)
                    .toList();
        }

        private GroupMonitorCore.Action promoteAnyMember(
                ShardGroupImage group, GroupMonitorCore.Action correct) {
            for (MemberImage member : group.members()) {
                Observation.Reported observed = lastObservations.get(member.uri());
                if (observed == null || !member.is(observed.node())) continue;
                return new GroupMonitorCore.Action.ProposePromotion(
                        new FailoverDecision.Promote(
                                group.id(),
                                member,
                                group.epoch(),
                                observed.report().seenEpoch(),
                                false,
                                PromotionCause.SILENT,
                                Lsn.NONE));
            }
            return correct;
        }

        @Override
        public Decision decide(ClusterImage image, Command command) {
            if (!(command
                    instanceof
                    Command.UnderLease(
                            _,
                            Command.Promote(
                                    var id,
                                    var candidate,
                                    Epoch expected,
                                    Epoch seen,
                                    _)))) {
                return super.decide(image, command);
            }
            ShardGroupImage group = image.group(id);
            if (!group.epoch().equals(expected)) return super.decide(image, command);
            var others = new ArrayList<ReplicaImage>();
            for (ReplicaImage replica : group.replicas()) {
                if (!replica.member().equals(candidate)) others.add(replica);
            }
            if (!group.primary().equals(candidate)) {
                others.add(new ReplicaImage(group.primary(), ReplicaState.STALE));
            }
            Epoch next = (seen.compareTo(expected) > 0 ? seen : expected).next();
            return new Decision.Accepted(
                    List.of(
                            new MetadataRecord.PrimaryPromoted(
                                    id, candidate, next, others, group.floorLsn())));
        }
    }

    /** The only member of a group is not promoted after a restart. */
    static final class AloneNotPromoted extends PlantedBug {
        @Override
        public List<GroupMonitorCore.Action> actions(
                GroupMonitorCore monitor,
                ShardGroupImage group,
                GroupMonitorCore.Event event,
                List<GroupMonitorCore.Action> actions) {
            return group.replicas().isEmpty()
                    ? actions.stream()
                            .filter(action ->
                                    !(action instanceof GroupMonitorCore.Action.ProposePromotion))
                            .toList()
                    : actions;
        }
    }

    /** A wiped replica keeps the in-sync state of the disk that it replaces. */
    static final class BindKeepsState extends PlantedBug {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            if (!(command
                            instanceof
                            Command.UnderLease(_, Command.BindNode(var id, String uri, var node)))
                    || !(decision instanceof Decision.Accepted(var records))) {
                return decision;
            }
            boolean active =
                    image.group(id).replicas().stream()
                            .anyMatch(replica ->
                                    replica.member().uri().equals(uri)
                                            && replica.state() == ReplicaState.ACTIVE);
            if (!active || records.isEmpty()) return decision;
            return new Decision.Accepted(
                    List.of(
                            records.getFirst(),
                            new MetadataRecord.ReplicaMarked(
                                    id,
                                    new MemberImage(uri, node),
                                    ReplicaState.ACTIVE,
                                    Lsn.NONE)));
        }
    }

    /** Changes of the in-sync set check only the epoch, not the group version. */
    static final class NoVersion extends PlantedBug {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            return super.decide(
                    image,
                    switch (command) {
                        case Command.MarkActive(var group, var member, var epoch, _) ->
                                new Command.MarkActive(
                                        group, member, epoch, image.group(group).version());
                        case Command.MarkStale(
                                        var group,
                                        var member,
                                        var epoch,
                                        _,
                                        var committed) ->
                                new Command.MarkStale(
                                        group,
                                        member,
                                        epoch,
                                        image.group(group).version(),
                                        committed);
                        default -> command;
                    });
        }
    }

    /** A lease takeover checks only the lease epoch, not the renewal count. */
    static final class TakeoverWithoutCount extends PlantedBug {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            return super.decide(
                    image,
                    command instanceof Command.AcquireLease(var holder, var seen, _)
                            ? new Command.AcquireLease(holder, seen, image.lease().renewals())
                            : command);
        }
    }

    static final class NoMargin extends PlantedBug {
        @Override
        public LeaseCore.Settings lease(LeaseCore.Settings settings) {
            return new LeaseCore.Settings(settings.duration(), Duration.ZERO, settings.renewal());
        }
    }

    static final class CountFromReply extends PlantedBug {
        @Override
        public boolean countsFromReply() {
            return true;
        }
    }

    /** The metadata does not check the lease epoch of commands. */
    static final class NoFence extends PlantedBug {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            return super.decide(
                    image,
                    command instanceof Command.UnderLease(_, Command inner)
                            ? new Command.UnderLease(image.lease().epoch(), inner)
                            : command);
        }
    }

    /** The lease is measured with the wall clock, which can jump. */
    static final class LeaseByWallClock extends PlantedBug {
        @Override
        public boolean leaseByWallClock() {
            return true;
        }
    }

    /** A client gets a success response although only some groups wrote their part. */
    static final class PartIsWhole extends PlantedBug {
        @Override
        public Optional<LynseError> clientError(List<PartOutcome> outcomes, Ids ids) {
            return super.clientError(outcomes, ids)
                    .filter(error -> !(error instanceof LynseError.PartialWrite));
        }
    }

    /** An assignment is sent only once, so a lost one is never repeated. */
    static final class LoseViewChange extends PlantedBug {
        @Override
        public boolean probesCarryAssignments() {
            return false;
        }
    }

    /** A retry uses a new write id. */
    static final class RetryUnderNewId extends PlantedBug {
        @Override
        public RequestKey writeIdForAttempt(RequestKey id, int attempt) {
            return new RequestKey(id.high(), id.low() + 1_000_000_000L * (attempt - 1));
        }
    }

    /**
     * A rejected retry is reported as a rejection, although an earlier attempt has an unknown
     * outcome.
     */
    static final class UnknownMadeDefinite extends PlantedBug {
        @Override
        public WriteAttempts afterNoResponse(WriteAttempts attempts) {
            return attempts;
        }
    }

    /** A dead process is detected as slowly as an unresponsive one. */
    static final class SlowToLook extends PlantedBug {
        @Override
        public boolean probesImmediately() {
            return false;
        }
    }

    /** A node counts as healthy no matter how many probes fail. */
    static final class BreakerNeverOpens extends PlantedBug {
        @Override
        public CircuitBreakerRegistry breakers(int failures) {
            CircuitBreakerRegistry breakers = super.breakers(failures);
            breakers.getEventPublisher()
                    .onEntryAdded(added -> added.getAddedEntry().transitionToDisabledState());
            return breakers;
        }
    }

    /** A leading coordinator that cannot reach a group keeps its lease. */
    static final class NeverGiveUp extends PlantedBug {
        @Override
        public boolean releasesLease() {
            return false;
        }
    }
}
