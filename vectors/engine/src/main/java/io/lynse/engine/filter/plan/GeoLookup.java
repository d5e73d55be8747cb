package io.lynse.engine.filter.plan;

import io.lynse.engine.filter.evaluation.DeadlineChecker;
import io.lynse.engine.filter.evaluation.ElementTest;
import io.lynse.engine.filter.evaluation.ElementTest.Region;
import io.lynse.engine.inverted.field.FieldIndex;
import io.lynse.engine.inverted.field.GeoCell;
import io.lynse.engine.inverted.field.TermRanges;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Finds the rows with a point in a region by covering the region with {@link GeoCell cells}. The
 * evaluator decides the cells on the region's boundary, so the fullest of them is split first.
 * Planning makes only a coarse cover, because the result may be cached.
 */
final class GeoLookup implements IndexPlan {

    private static final int PLANNING_SPLITS_MAX = 48;
    private static final int RUNNING_SPLITS_MAX = 1_024;
    private static final int CELL_STEPS = 512;

    /** Evaluating this many points takes about as long as splitting their cell. */
    private static final int UNSPLIT_POINTS_MAX = 8;

    private record BoundaryCell(GeoCell cell, TermRanges terms, long points) {}

    private final FieldIndex index;
    private final Region region;
    private final long rowsMax;

    private GeoLookup(FieldIndex index, Region region, DeadlineChecker deadline) {
        this.index = index;
        this.region = region;
        rowsMax = cover(PLANNING_SPLITS_MAX, deadline).rowsMax();
    }

    static IndexPlan plan(FieldIndex index, Region region, DeadlineChecker deadline) {
        if (region instanceof ElementTest.Circle circle && circle.coversEarth()) {
            TermRanges finite = GeoCell.finitePoints(index);
            return IndexPlan.anyTerm(index, finite, finite.or(GeoCell.outsideGrid(index)));
        }
        return new GeoLookup(index, region, deadline);
    }

    @Override
    public long rowsMax() {
        return rowsMax;
    }

    @Override
    public RowBounds run(int rowCount, DeadlineChecker deadline) {
        return cover(RUNNING_SPLITS_MAX, deadline).run(rowCount, deadline);
    }

    private IndexPlan cover(int splitsMax, DeadlineChecker deadline) {
        var inside = new ArrayList<TermRanges>();
        var undecided = new ArrayList<>(List.of(GeoCell.outsideGrid(index)));
        var boundary =
                new PriorityQueue<BoundaryCell>(
                        Comparator.comparingLong(BoundaryCell::points).reversed());
        TermRanges world = GeoCell.WORLD.terms(index);
        boundary.add(new BoundaryCell(GeoCell.WORLD, world, index.count(world)));
        for (int splits = 0; splits < splitsMax && !boundary.isEmpty(); splits++) {
            for (GeoCell cell : boundary.remove().cell().quarters()) {
                deadline.spend(CELL_STEPS);
                Region.Overlap overlap = region.overlap(cell, deadline);
                if (overlap == Region.Overlap.NONE) continue;
                TermRanges terms = cell.terms(index);
                long points = index.count(terms);
                if (overlap == Region.Overlap.FULL) {
                    inside.add(terms);
                } else if (points <= UNSPLIT_POINTS_MAX || cell.side() == 1) {
                    undecided.add(terms);
                } else {
                    boundary.add(new BoundaryCell(cell, terms, points));
                }
            }
        }
        for (BoundaryCell cell : boundary) undecided.add(cell.terms());
        TermRanges certain = TermRanges.unionOf(inside);
        return IndexPlan.anyTerm(index, certain, certain.or(TermRanges.unionOf(undecided)));
    }
}
