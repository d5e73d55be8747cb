package io.lynse.cli.demo;

import io.lynse.cli.CommandFailedException;
import io.lynse.cli.cluster.ClusterPlan;
import io.lynse.cli.cluster.LocalCluster;
import io.lynse.cli.cluster.NodeSupervisor;
import io.lynse.cli.dataset.DatasetDirectory;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.Callable;

/** Starts a cluster on this machine, loads real data and searches it. */
@Command(
        name = "demo",
        description = {
            "Starts a local cluster of five processes (a coordinator and two shard groups, each"
                + " with a primary and a replica), loads real embeddings, shows five searches and"
                + " measurements, loads and queries generated logs, and runs until Ctrl-C. Builds"
                + " the project first if necessary."
        })
public final class DemoCommand implements Callable<Integer> {

    private static final int INTERRUPTED = 130; // the shell's exit code for Ctrl-C

    @Spec private @Nullable CommandSpec spec;

    @Option(
            names = "--once",
            description =
                    "exit after the measurements, and print them as one JSON object on the last"
                            + " line")
    private boolean once;

    @Option(
            names = "--data",
            paramLabel = "DIR",
            description =
                    "directory with base.f16, base.meta.jsonl.gz, queries.f16,"
                            + " queries.meta.jsonl.gz and queries.gt100.i32; default:"
                            + " samples/debian-packages")
    private @Nullable Path data;

    @Option(
            names = "--port",
            paramLabel = "PORT",
            description =
                    "the coordinator's port; the shard nodes use the next four ports, and each"
                        + " node's gRPC port is its HTTP port plus 10000; default ${DEFAULT-VALUE}")
    private int port; // the default comes from DefaultAddress

    @Option(
            names = {"-h", "--help"},
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    @Override
    public Integer call() throws IOException, InterruptedException {
        Path home = home();
        DatasetDirectory dataset =
                DatasetDirectory.open(
                        data == null ? home.resolve("samples/debian-packages") : data);
        ClusterPlan plan = plan();
        var progress = Progress.onStandardOutput();
        // The hook also runs on Ctrl-C and SIGTERM, at any stage of the demo.
        var cluster = LocalCluster.start(plan, home.resolve("bin/lynse"));
        Runtime.getRuntime().addShutdownHook(new Thread(cluster::close, "demo-cleanup"));
        try {
            var demo = new Demo(plan, cluster, dataset, progress, System.out);
            DemoResults results = demo.run();
            demo.print(results);
            demo.showLogs();
            if (!once) {
                demo.printAddresses();
                NodeSupervisor.superviseAll(plan, cluster, System.out::println);
                return INTERRUPTED;
            }
            cluster.close();
            System.out.println(results.toJson());
            return 0;
        } catch (RuntimeException failure) {
            progress.interrupt();
            // The shutdown hook stopped the nodes, so the failure is expected.
            if (cluster.isClosing()) return INTERRUPTED;
            throw withNodeExit(failure, cluster);
        }
    }

    private static Path home() {
        String home = System.getProperty("lynse.home");
        if (home == null) {
            throw new CommandFailedException(
                    "start the demo with bin/lynse demo: the demo needs that launcher to start its"
                            + " nodes");
        }
        return Path.of(home);
    }

    private ClusterPlan plan() throws IOException {
        try {
            ClusterPlan.checkFirstPort(port);
        } catch (IllegalArgumentException invalid) {
            if (spec == null) throw invalid;
            throw new ParameterException(
                    spec.commandLine(), "--port: " + invalid.getMessage(), invalid);
        }
        var plan = new ClusterPlan(port, Files.createTempDirectory("lynse-demo-"));
        // With --once, no client can use the ports, and parallel runs would race for them.
        return !once && LocalCluster.areFree(ClusterPlan.QdrantPorts.USUAL)
                ? plan.withQdrant(ClusterPlan.QdrantPorts.USUAL)
                : plan;
    }

    private static RuntimeException withNodeExit(RuntimeException failure, LocalCluster cluster) {
        if (failure instanceof CommandFailedException) return failure;
        return cluster.firstExit()
                .<RuntimeException>map(exit ->
                        new CommandFailedException(
                                failure.getMessage() + System.lineSeparator() + exit.description(),
                                failure))
                .orElse(failure);
    }
}
