package io.lynse.bench.cluster;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Measures the CPU time of the generator and of local server processes since its creation. */
public final class CpuMeter {

    private final List<Long> serverPids;
    private final double generatorStart;
    private final double[] serverStart;

    public CpuMeter(List<Long> serverPids) throws IOException {
        this.serverPids = serverPids;
        serverStart = new double[serverPids.size()];
        for (int i = 0; i < serverStart.length; i++) serverStart[i] = seconds(serverPids.get(i));
        generatorStart = seconds(ProcessHandle.current().pid());
    }

    public double generatorSeconds() throws IOException {
        return seconds(ProcessHandle.current().pid()) - generatorStart;
    }

    /** Returns the CPU seconds of each server process, in the order of the process ids. */
    public double[] serverSeconds() throws IOException {
        var used = new double[serverStart.length];
        for (int i = 0; i < used.length; i++) used[i] = seconds(serverPids.get(i)) - serverStart[i];
        return used;
    }

    private static double seconds(long pid) throws IOException {
        Duration used =
                ProcessHandle.of(pid)
                        .flatMap(process -> process.info().totalCpuDuration())
                        .orElseThrow(() ->
                                new IOException(
                                        "cannot read the CPU time of process "
                                                + pid
                                                + ". Check --server-pids."));
        return used.toNanos() / 1e9;
    }
}
