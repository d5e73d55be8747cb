package io.lynse.tests.simulation;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.coordinator.failover.GroupMonitorCore;
import io.lynse.coordinator.health.IdleDetector;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.lease.LeaseCore;
import io.lynse.coordinator.placement.PlacementAction;
import io.lynse.coordinator.placement.PlacementPolicy;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.coordinator.routing.WriteAttempts;
import io.lynse.coordinator.write.PartOutcome;
import io.lynse.coordinator.write.WriteErrors;
import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.row.Ids;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.RequestKey;

import java.time.Duration;
import java.util.List;
import java.util.Optional;

/**
 * Hooks for planting bugs around the production state machines. Each method implements the correct
 * behavior, and a planted bug overrides one.
 */
public class PlantedBug {

    public static final PlantedBug NONE = new PlantedBug();

    /** Returns the events that a node's state machine receives in place of this event. */
    public List<Event> events(SimNode node, Event event) {
        return List.of(event);
    }

    /** Returns the effects that a node executes in place of these effects. */
    public List<Effect> effects(SimNode node, List<Effect> effects) {
        return effects;
    }

    public Decision decide(ClusterImage image, Command command) {
        return Decision.decide(image, command);
    }

    /** Returns the actions that a coordinator executes for a group in place of these actions. */
    public List<GroupMonitorCore.Action> actions(
            GroupMonitorCore monitor,
            ShardGroupImage group,
            GroupMonitorCore.Event event,
            List<GroupMonitorCore.Action> actions) {
        return actions;
    }

    /** Returns the placement actions that the leader executes. */
    public List<PlacementAction> placementActions(PlacementView view) {
        return PlacementPolicy.decide(view);
    }

    /** Returns the circuit breakers with which a coordinator detects unhealthy nodes. */
    public CircuitBreakerRegistry breakers(int failures) {
        return NodeBreaker.registry(failures);
    }

    /** Returns whether a "connection refused" error triggers a probe before the next interval. */
    public boolean probesImmediately() {
        return true;
    }

    /**
     * Returns whether a leader releases its lease if another coordinator can reach a node that it
     * cannot.
     */
    public boolean releasesLease() {
        return true;
    }

    public LeaseCore.Settings lease(LeaseCore.Settings settings) {
        return settings;
    }

    /**
     * Returns whether a lease renewal counts from its response instead of from before it was sent.
     */
    public boolean countsFromReply() {
        return false;
    }

    /** Returns whether a coordinator measures its lease with the wall clock. */
    public boolean leaseByWallClock() {
        return false;
    }

    /**
     * Returns whether every probe carries the current assignment, so that a lost one is repeated.
     */
    public boolean probesCarryAssignments() {
        return true;
    }

    /**
     * Returns whether a forced promotion is reported to the operator as confirmed by every member.
     */
    public boolean isKnownToAll(ForcedPromotion forced) {
        return forced.isConfirmedByAll();
    }

    /** Returns the reason why a coordinator expects no failover, if there is one. */
    public Optional<String> whyNoPromotion(Optional<String> reason) {
        return reason;
    }

    /** Returns the reason that a client receives with an unconfirmed read. */
    public String reportedUnconfirmedReason(String reason) {
        return reason;
    }

    /** Returns the write id for an attempt. */
    public RequestKey writeIdForAttempt(RequestKey id, int attempt) {
        return id;
    }

    /** Returns the retry state of a write after an attempt that got no response. */
    public WriteAttempts afterNoResponse(WriteAttempts attempts) {
        return attempts.onUnknownOutcome();
    }

    /** Returns the error that a client receives for a write to several groups. */
    public Optional<LynseError> clientError(List<PartOutcome> outcomes, Ids ids) {
        return WriteErrors.of(outcomes, ids);
    }

    public boolean wipeKeepsId() {
        return false;
    }

    /** Returns the persistent state with which a node starts. */
    public PersistentState onStart(PersistentState stored) {
        return stored;
    }

    public boolean forgetsResults() {
        return false;
    }

    /**
     * Returns whether a member checksums its current state instead of the state at the checksum
     * entry.
     */
    public boolean checksumsLate(SimNode node) {
        return false;
    }

    /**
     * Returns the data integrity that a coordinator assumes for a member.
     *
     * @param isPrimary whether the member is currently the primary
     */
    public DataIntegrity assumedIntegrity(DataIntegrity integrity, boolean isPrimary) {
        return integrity;
    }

    /** Returns whether a checkpoint is verified against its checksums before it is installed. */
    public boolean verifiesCheckpoints() {
        return true;
    }

    /**
     * Returns whether equal nodes probe in rounds, hold probes and become idle, as in production.
     * The recorded seeds of the placement bugs rely on a schedule in which each probe is sent when
     * it is due.
     */
    public boolean probesInRounds() {
        return equals(NONE);
    }

    /**
     * Returns whether replicas read under leases, as in production. The recorded seeds of the other
     * bugs rely on a schedule without leases.
     */
    public boolean usesReadLeases() {
        return equals(NONE);
    }

    /**
     * Returns the probability that the groups of equal nodes follow the hosts. The recorded seeds
     * of the other bugs rely on a fixed number of groups.
     */
    public double growthProbability() {
        return equals(NONE) ? 0.5 : 0;
    }

    /** Returns whether a query also reads the groups that have appeared during a round. */
    public boolean listsGroupsAgain() {
        return true;
    }

    /** Returns whether a coordinator records that a group has data. */
    public boolean recordsData() {
        return true;
    }

    /** Returns the attempt with which a coordinator polls a host. */
    public IdleDetector.Attempt pollAttempt(IdleDetector.Attempt attempt, Duration fullTimeout) {
        return attempt;
    }

    /** Returns the digest that a coordinator compares with that of the previous poll. */
    public long membersDigest(long digest) {
        return digest;
    }

    public boolean requiresWitness() {
        return true;
    }

    public ShardGroupImage groupSeenByMonitor(ShardGroupImage group) {
        return group;
    }
}
