package io.lynse.tests.costs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;

/** A benchmark that starts its own clusters. Benchmarks run one at a time. */
@FunctionalInterface
interface Benchmark {

    /**
     * Runs the benchmark.
     *
     * @param directory the parent directory for the directories of its clusters
     */
    List<Measurement> measure(Path directory) throws IOException, InterruptedException;
}
