package io.lynse.tests.simulation.bugs;

import io.lynse.coordinator.placement.PlacementAction;
import io.lynse.coordinator.placement.PlacementView;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.Growth;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.ShardGroupImage;

import java.util.ArrayList;
import java.util.List;

/** Bugs in the stages of a new shard group. */
final class GrowthBugs {

    private GrowthBugs() {}

    /** The base class of the bugs that need a cluster whose groups follow its hosts. */
    abstract static class WhileGrowing extends PlacementBugs.OnHosts {
        @Override
        public double growthProbability() {
            return 1;
        }

        @Override
        public boolean usesReadLeases() {
            return true;
        }
    }

    /** The earlier groups keep their epochs when a group is opened. */
    static final class OpenWithoutEpoch extends WhileGrowing {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            if (!(command instanceof Command.UnderLease(_, Command.OpenGroups _))
                    || !(decision instanceof Decision.Accepted(var records))) return decision;
            return new Decision.Accepted(
                    records.stream()
                            .filter(record -> !(record instanceof MetadataRecord.PrimaryPromoted))
                            .toList());
        }
    }

    /** A query reads only the groups that its coordinator knew at the start. */
    static final class QueryListsOnce extends WhileGrowing {
        @Override
        public boolean listsGroupsAgain() {
            return false;
        }
    }

    /** New groups are confirmed as they are opened, without a write in the first group. */
    static final class ConfirmWithoutWrite extends WhileGrowing {
        @Override
        public Decision decide(ClusterImage image, Command command) {
            Decision decision = super.decide(image, command);
            if (!(command instanceof Command.UnderLease(_, Command.OpenGroups _))
                    || !(decision instanceof Decision.Accepted(var records))) return decision;
            return new Decision.Accepted(
                    records.stream().map(ConfirmWithoutWrite::confirmed).toList());
        }

        private static MetadataRecord confirmed(MetadataRecord record) {
            return record instanceof MetadataRecord.GrowthChanged(Growth growth)
                    ? new MetadataRecord.GrowthChanged(
                            new Growth(growth.counts(), growth.open(), growth.requested()))
                    : record;
        }
    }

    /** An open group is formed again when the host of its primary is down. */
    static final class OpenGroupFormedAgain extends WhileGrowing {
        @Override
        public List<PlacementAction> placementActions(PlacementView view) {
            var actions = new ArrayList<>(super.placementActions(view));
            for (ShardGroupImage group : view.image().openGroups()) {
                if (!view.livenessOf(view.members(group).getFirst().host()).isDown()) continue;
                view.hosts().stream()
                        .filter(host -> !view.livenessOf(host).isDown())
                        .limit(1)
                        .map(host ->
                                new PlacementAction.PlaceGroup(
                                        group.id(), host.name(), group.version()))
                        .forEach(actions::add);
            }
            return actions;
        }

        @Override
        public Decision decide(ClusterImage image, Command command) {
            if (!(command instanceof Command.UnderLease(_, Command.PlaceGroup _)))
                return super.decide(image, command);
            // In this image, every added group is still forming.
            var growth = Growth.from(image.groupCounts().initial());
            return super.decide(image.apply(new MetadataRecord.GrowthChanged(growth)), command);
        }
    }

    /** A forming group that has lost its in-sync members is not formed again. */
    static final class LostGroupStaysForming extends WhileGrowing {
        @Override
        public List<PlacementAction> placementActions(PlacementView view) {
            return super.placementActions(view).stream()
                    .filter(action ->
                            !(action instanceof PlacementAction.PlaceGroup place
                                    && place.version() > 0))
                    .toList();
        }
    }
}
