package io.lynse.query.logql.metric;

import io.lynse.query.budget.QueryBudget;
import io.lynse.query.logql.label.Labels;

/** The value of one series at one step. */
record Sample(Labels labels, double value) {
    private static final int OBJECT_BYTES = 48;

    /** Estimates the heap size, including the labels. */
    long bytes() {
        return OBJECT_BYTES + QueryBudget.sizeOf(labels.text());
    }
}
