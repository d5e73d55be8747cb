package io.lynse.query.logql.metric;

import java.util.function.Consumer;

/** Evaluates one expression of a running query. Not thread-safe. */
interface StepSource {
    /**
     * Passes the samples of a step to the consumer. A step may be repeated until a later one is
     * requested.
     */
    void forEach(int step, Consumer<Sample> consumer);
}
