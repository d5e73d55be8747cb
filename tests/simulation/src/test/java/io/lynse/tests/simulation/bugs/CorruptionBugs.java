package io.lynse.tests.simulation.bugs;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.Effect;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.Compare;
import io.lynse.shard.replication.ReplicationMessage.Corrupt;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimNode;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Planted bugs in the handling of corruption. Each wraps the production logic and changes its
 * inputs or outputs.
 */
final class CorruptionBugs {

    private CorruptionBugs() {}

    /** One member checksums its current state instead of the state at the checksum entry. */
    static final class SumAtAnotherLsn extends PlantedBug {
        @Override
        public boolean checksumsLate(SimNode node) {
            return node.address.equals("n2");
        }
    }

    /** Checksums are computed but never compared. */
    static final class NeverCompared extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event instanceof Event.Received(_, Compare _) ? List.of() : List.of(event);
        }
    }

    /** A replica that differs from its primary always assumes that it is the corrupt one. */
    static final class PrimaryIsRight extends PlantedBug {
        private final Map<String, Event.ChecksumComputed> last = new HashMap<>();

        @Override
        public List<Event> events(SimNode node, Event event) {
            if (event instanceof Event.ChecksumComputed computed) last.put(node.address, computed);
            Event.ChecksumComputed own = last.get(node.address);
            boolean differs =
                    event instanceof Event.Received(_, Compare compare)
                            && own != null
                            && compare.lsn().equals(own.lsn())
                            && !compare.checksum().equals(own.checksum());
            return differs
                    ? List.of(
                            event,
                            new Event.CorruptionDetected(
                                    DataIntegrity.CORRUPT, "the primary has another state"))
                    : List.of(event);
        }
    }

    /** A member that lost its log starts as if the log had always been empty. */
    static final class CorruptStaysActive extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event instanceof Event.CorruptionDetected corrupt
                            && corrupt.state() == DataIntegrity.LOST
                    ? List.of()
                    : List.of(event);
        }
    }

    /** A member that has detected corruption does not notify the primary. */
    static final class CorruptionUnreported extends PlantedBug {
        @Override
        public List<Effect> effects(SimNode node, List<Effect> effects) {
            return effects.stream()
                    .filter(effect -> !(effect instanceof Effect.Send(_, Corrupt _)))
                    .toList();
        }
    }

    /** A member joins the in-sync set before its rebuild is complete. */
    static final class CountedInBeforeRefilled extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            var leading = node.leading();
            boolean awaitsRebuild =
                    leading != null
                            && event instanceof Event.Received(MemberImage from, Corrupt _)
                            && !leading.members().contains(from);
            if (!awaitsRebuild
                    || !(event
                            instanceof
                            Event.Received(MemberImage from, Corrupt(var fence, long stream)))) {
                return List.of(event);
            }
            var last = new Lsn(node.disk.last());
            return List.of(
                    new Event.Received(
                            from,
                            new Report(
                                    fence, stream, node.disk.recoveredLog().history(), Lsn.NONE)),
                    new Event.Received(from, new Ack(fence, stream, last, last.next(), 0)));
        }
    }

    /** A checkpoint is installed without verification. */
    static final class InstallCorruptFiles extends PlantedBug {
        @Override
        public boolean verifiesCheckpoints() {
            return false;
        }
    }

    /** Failover ignores the data integrity that members report. */
    static final class CopiesTakenForWhole extends PlantedBug {
        private final boolean ofPrimaries;

        CopiesTakenForWhole(boolean ofPrimaries) {
            this.ofPrimaries = ofPrimaries;
        }

        @Override
        public DataIntegrity assumedIntegrity(DataIntegrity integrity, boolean isPrimary) {
            return isPrimary == ofPrimaries ? DataIntegrity.INTACT : integrity;
        }
    }
}
