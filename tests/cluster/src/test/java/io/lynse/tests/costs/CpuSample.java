package io.lynse.tests.costs;

import io.lynse.testkit.process.Node;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The CPU time of a node's process, in seconds. Requires Linux.
 *
 * @param work the time of all threads except the JIT compilers, including garbage collection
 * @param compilation the time of the JIT compilers, which a long-running node no longer spends
 */
record CpuSample(double work, double compilation) {

    /** Keeps the compiler threads alive, because the time of an ended thread has no name. */
    static final String JVM_OPTION = "-XX:-UseDynamicNumberOfCompilerThreads";

    private static final double TICKS_PER_SECOND = 100;

    /** The position of the user time after the name in a thread's stat. The system time follows. */
    private static final int USER_TIME_FIELD = 11;

    /** Returns the time since the node started. */
    static CpuSample of(Node node) throws IOException {
        double compilation = 0;
        try (DirectoryStream<Path> threads =
                Files.newDirectoryStream(Path.of("/proc/" + node.pid() + "/task"))) {
            for (Path thread : threads) compilation += compilerSeconds(thread);
        }
        return new CpuSample(node.cpuTime().toNanos() / 1e9 - compilation, compilation);
    }

    private static double compilerSeconds(Path thread) {
        String stat;
        try {
            stat = Files.readString(thread.resolve("stat"));
        } catch (IOException ended) {
            return 0;
        }
        if (!stat.contains(" CompilerThre")) return 0;
        String[] fields = stat.substring(stat.lastIndexOf(')') + 2).split(" ", -1);
        return (Long.parseLong(fields[USER_TIME_FIELD])
                        + Long.parseLong(fields[USER_TIME_FIELD + 1]))
                / TICKS_PER_SECOND;
    }

    CpuSample since(CpuSample earlier) {
        return new CpuSample(work - earlier.work, compilation - earlier.compilation);
    }
}
