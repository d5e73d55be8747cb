package io.lynse.tests.simulation.bugs;

import io.lynse.coordinator.failover.ForcedPromotion;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MemberImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.Event;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.tests.simulation.PlantedBug;
import io.lynse.tests.simulation.SimNode;

import java.util.List;

/**
 * Planted bugs in forced promotions. Each wraps the production logic and changes its inputs or
 * outputs.
 */
final class ForcedPromotionBugs {

    private ForcedPromotionBugs() {}

    /** A forced promotion keeps the epoch of the primary that it replaces. */
    static final class ForceKeepsEpoch extends PlantedBug {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            if (!(command
                    instanceof
                    Command.UnderLease(_, Command.ForcePromote(var id, _, var expected, _)))) {
                return decision;
            }
            if (!(decision instanceof Decision.Accepted(var records))
                    || !(records.getFirst()
                            instanceof
                            MetadataRecord.PrimaryPromoted(
                                    _,
                                    var primary,
                                    _,
                                    var others,
                                    var floor))) {
                return decision;
            }
            return new Decision.Accepted(
                    List.of(
                            new MetadataRecord.PrimaryPromoted(
                                    id, primary, expected, others, floor)));
        }
    }

    /** The operator gets a success response before the members know of the promotion. */
    static final class ForceUntold extends PlantedBug {
        @Override
        public boolean isKnownToAll(ForcedPromotion forced) {
            return true;
        }
    }

    /** A member keeps applied entries that its new primary never had. */
    static final class LostPartStays extends PlantedBug {
        @Override
        public List<Event> events(SimNode node, Event event) {
            return event instanceof Event.Received(MemberImage from, Report report)
                    ? List.of(
                            new Event.Received(
                                    from,
                                    new Report(
                                            report.fence(),
                                            report.stream(),
                                            report.history(),
                                            Lsn.NONE)))
                    : List.of(event);
        }
    }
}
