package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.stage.StageContext;
import io.lynse.query.syntax.Subquery;

import java.util.ArrayList;
import java.util.List;

/**
 * What the operators of one running metric query share.
 *
 * @param windows the operators of all range functions
 */
record MetricRun(StageContext context, LabelCache labels, List<SlidingWindows> windows) {
    MetricRun(StageContext context, Steps steps) {
        this(context, new LabelCache(context.budget(), steps), new ArrayList<>());
    }

    QueryBudget budget() {
        return context.budget();
    }

    StepSource open(RangeScan scan, Subquery subquery) {
        windows.add(new SlidingWindows(scan, context.groupsOf(subquery), this));
        return windows.getLast();
    }
}
