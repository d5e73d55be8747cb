package io.lynse.bench;

import java.util.EnumMap;
import java.util.Map;

/** CPU time in nanoseconds, by processing stage. */
record StageCpu(Map<Stage, Long> nanos, long processNanos) {

    /** A processing stage, identified by the name prefixes of its threads. */
    enum Stage {
        LOG("lynse-log"),
        APPLY("lynse-apply"),
        FLUSH("lynse-flush"),
        MERGE("Lucene Merge"),
        /** Publishes the result of a merge. */
        MERGE_PUBLISH("lynse-index"),
        COMPILER("C1 Compiler", "C2 Compiler"),
        COLLECTOR("G1 ", "GC Thread", "VM Thread"),
        BENCHMARK(ThreadCpu.SAMPLER);

        private final String[] threadPrefixes;

        Stage(String... threadPrefixes) {
            this.threadPrefixes = threadPrefixes;
        }

        boolean matchesThread(String thread) {
            for (String prefix : threadPrefixes) {
                if (thread.startsWith(prefix)) return true;
            }
            return false;
        }
    }

    StageCpu {
        nanos = Map.copyOf(nanos);
    }

    long of(Stage stage) {
        return nanos.getOrDefault(stage, 0L);
    }

    /** Returns the CPU time spent since an earlier reading. */
    StageCpu since(StageCpu before) {
        var spent = new EnumMap<Stage, Long>(Stage.class);
        for (Stage stage : Stage.values()) spent.put(stage, of(stage) - before.of(stage));
        return new StageCpu(spent, processNanos - before.processNanos);
    }

    /** Returns the CPU time of the process, excluding the benchmark's own sampling. */
    long productNanos() {
        return processNanos - of(Stage.BENCHMARK);
    }

    /** Returns the CPU time that belongs to no stage. */
    long otherNanos() {
        return processNanos - nanos.values().stream().mapToLong(Long::longValue).sum();
    }
}
