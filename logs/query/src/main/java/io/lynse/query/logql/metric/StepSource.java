package io.lynse.query.logql.metric;

import java.util.List;

/** Evaluates one expression of a running query. Not thread-safe. */
interface StepSource {
    /** Returns the samples at a step. Steps must be requested in ascending order. */
    List<Sample> at(int step);
}
