package io.lynse.tests.simulation;

import io.github.resilience4j.circuitbreaker.CircuitBreakerRegistry;
import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.coordinator.health.GroupWatch;
import io.lynse.coordinator.health.NodeBreaker;
import io.lynse.coordinator.lease.LeaseCore;
import io.lynse.coordinator.routing.WriteAttempts;
import io.lynse.coordinator.write.PartOutcome;
import io.lynse.coordinator.write.WriteVerdict;
import io.lynse.error.LynseError;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.CopyState;
import io.lynse.model.Ids;
import io.lynse.shard.membership.Standing;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.WriteId;
import java.util.List;
import java.util.Optional;

/** A mistake around the cores: each method is the right behaviour, and a planted bug overrides one. */
public class PlantedBug {

    static final PlantedBug NONE = new PlantedBug();

    /** What a node's core hears instead of the event. */
    public List<Event> events(SimNode node, Event event) {
        return List.of(event);
    }

    /** What a node does instead of the effects. */
    public List<Effect> effects(SimNode node, List<Effect> effects) {
        return effects;
    }

    public Decision decide(ClusterImage image, Command command) {
        return Decision.decide(image, command);
    }

    /** What a coordinator does about its group instead of these actions. */
    public List<GroupWatch.Action> actions(GroupWatch watch, ShardGroupImage group, GroupWatch.Event event, List<GroupWatch.Action> actions) {
        return actions;
    }

    /** What tells a coordinator which nodes are unhealthy. */
    public CircuitBreakerRegistry breakers(int failures) {
        return NodeBreaker.registry(failures);
    }

    /** Whether a refused connection is looked at sooner than after an interval. */
    public boolean looksAtOnce() {
        return true;
    }

    /** Whether a leader leaves the lease to a coordinator that reaches what it does not. */
    public boolean givesUp() {
        return true;
    }

    public LeaseCore.Settings lease(LeaseCore.Settings settings) {
        return settings;
    }

    /** Whether a renewal counts from when it was answered, not from before it was sent. */
    public boolean countsFromReply() {
        return false;
    }

    /** Whether a coordinator measures its lease by the wall clock. */
    public boolean leaseByWallClock() {
        return false;
    }

    /** Whether a probe shows the node the current view, so that one that was lost comes again. */
    public boolean probesCarryViews() {
        return true;
    }

    /** Whether the operator who has forced a promotion is told that every member knows of it. */
    public boolean isKnownToAll(ForcedPromotion forced) {
        return forced.isKnownToAll();
    }

    /** Why a coordinator waits for no promotion. */
    public Optional<String> whyNoPromotion(Optional<String> reason) {
        return reason;
    }

    /** What a client is told of an answer that nobody confirmed. */
    public String toldUnconfirmed(String reason) {
        return reason;
    }

    /** The id of a write's next attempt. */
    public WriteId retried(WriteId id, int attempt) {
        return id;
    }

    /** What is known of a write after an attempt that was not answered. */
    public WriteAttempts unanswered(WriteAttempts attempts) {
        return attempts.unanswered();
    }

    /** What a client is told about a write over several groups. */
    public Optional<LynseError> verdict(List<PartOutcome> outcomes, Ids ids) {
        return WriteVerdict.of(outcomes, ids);
    }

    public boolean wipeKeepsId() {
        return false;
    }

    /** What a starting node takes for its standing. */
    public Standing onStart(Standing stored) {
        return stored;
    }

    public boolean forgetsResults() {
        return false;
    }

    /** Whether a member sums up the state that it has when it comes to it, not that of the checksum entry. */
    public boolean sumsLate(SimNode node) {
        return false;
    }

    /** What a coordinator believes of a copy. @param leads whether its member leads, now */
    public CopyState heard(CopyState copy, boolean leads) {
        return copy;
    }

    /** Whether files are held against their checksums before they are installed. */
    public boolean verifiesFiles() {
        return true;
    }

    public boolean requiresWitness() {
        return true;
    }

    public ShardGroupImage groupSeenByWatch(ShardGroupImage group) {
        return group;
    }
}
