package io.lynse.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

import java.util.concurrent.Callable;

/**
 * Lists {@code bench} in the help. {@code bin/lynse} starts the benchmark jar instead of running
 * this command.
 */
@Command(
        name = "bench",
        description = "Runs benchmarks on this machine. lynse bench --help lists them.")
final class BenchCommand implements Callable<Integer> {

    @Unmatched private String[] arguments = {};

    @Override
    public Integer call() {
        throw new CommandFailedException(
                "run bin/lynse bench "
                        + String.join(" ", arguments).strip()
                        + ", which runs the benchmark jar");
    }
}
