package io.lynse.tests.simulation.bugs;

import io.lynse.metadata.Command;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.membership.PersistentState;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.MemberCore;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Planted bugs about the identity and trustworthiness of disks. Each wraps the production logic and
 * changes its inputs or outputs.
 */
final class DiskBugs {

    private DiskBugs() {}

    static final class WipeKeepsId extends PlantedBug {
        @Override
        public boolean wipeKeepsId() {
            return true;
        }
    }

    /**
     * A node trusts the address stored on its disk, so on a copied disk it impersonates the
     * original node.
     */
    static final class CopyTakesPlace extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            PersistentState.Assignment assignment = node.disk.state.assignment();
            return assignment != null && event instanceof Event.ViewReceived(var view, _)
                    ? List.of(new Event.ViewReceived(view, assignment.uri()))
                    : List.of(event);
        }
    }

    /**
     * A primary keeps a member in the in-sync set although its disk has lost entries that it
     * acknowledged.
     */
    static final class TrustOldDisk extends PlantedBug {
        private final Map<String, Report> lastReports = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.Received(MemberImage from, Report report)) {
                lastReports.put(node.address + from, report);
            } else {
                lastReports.clear();
            }
            return List.of(event);
        }

        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            return effects.stream().map(effect -> acceptInsteadOfMarkStale(node, effect)).toList();
        }

        private Effect acceptInsteadOfMarkStale(SimNode node, Effect effect) {
            if (!(effect instanceof Effect.Propose(Command.MarkStale stale))) return effect;
            Report report = lastReports.get(node.address + stale.member());
            MemberCore.InSyncMembers leading = node.leading();
            if (report == null || leading == null) return effect;
            // An older copy of the member's own disk is a prefix of this log.
            Lsn last = report.history().last();
            return last.compareTo(leading.committed()) < 0
                    ? new Effect.Send(
                            stale.member(),
                            new Accept(report.fence(), report.stream(), last, Lsn.NONE))
                    : effect;
        }
    }

    /** A restarted member is promoted on its own report. */
    static final class NoWitness extends PlantedBug {
        @Override
        public boolean requiresWitness() {
            return false;
        }
    }

    /** The coordinator ignores the group's floor. */
    static final class NoFloor extends PlantedBug {
        @Override
        public ShardGroupImage groupSeenByMonitor(ShardGroupImage group) {
            return new ShardGroupImage(
                    group.id(), group.primary(), group.epoch(), group.version(), group.replicas());
        }
    }

    /** A failed fsync is retried and succeeds, although the first failure lost the dirty pages. */
    static final class RetryForce extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event instanceof Event.DiskFailed
                    ? List.of(new Event.Fsynced(new Lsn(node.disk.last())))
                    : List.of(event);
        }
    }
}
