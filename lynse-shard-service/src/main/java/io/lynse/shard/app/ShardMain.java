package io.lynse.shard.app;

import io.lynse.config.command.ServeCommand;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Service;
import io.lynse.config.settings.ProcessSettings;
import io.lynse.http.app.ServiceApplication;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Starts a shard node: {@code --port 7638 --data-dir data/sg0} and the other flags of {@code lynse
 * serve}.
 */
@Command(
        name = "lynse serve",
        description =
                "Runs a shard node, either as a standalone server or as a member of a cluster.",
        sortOptions = false)
public final class ShardMain implements Callable<Integer> {

    private static final String BENCH = "bench";
    private static final String SHUTDOWN_PHASE_PROPERTY =
            "spring.lifecycle.timeout-per-shutdown-phase";
    private static final String SHUTDOWN_PHASE_TIMEOUT = "10s";

    @Mixin private final ServeOptions options = new ServeOptions(Service.SHARD);

    private ShardMain() {}

    public static void main(String[] args) {
        if (args.length > 0 && args[0].equals(BENCH)) {
            System.exit(BenchLauncher.run(Arrays.copyOfRange(args, 1, args.length)));
        }
        var main = new ShardMain();
        int code = ServeCommand.run(main, main.options, List.of(args), System.getenv());
        // On success, the server's threads keep the process running.
        if (code != 0) System.exit(code);
    }

    /**
     * Starts a single node without a gRPC listener, for another command.
     *
     * @return the exit code: 0 once the node is serving
     */
    public static int startStandalone(String command, ServeOptions options) {
        return start(command, options, Layout.STANDALONE);
    }

    @Override
    public Integer call() {
        ServiceApplication.checkFiles(options);
        ProcessSettings process = options.process();
        System.out.printf(
                "Starting LynseDB server on %s:%d (root: %s)%n",
                process.host(), process.port(), process.dataDir());
        return start("lynse serve", options, Layout.SHARD_NODE);
    }

    private static int start(String command, ServeOptions options, Layout layout) {
        boolean listensForGrpc =
                layout == Layout.SHARD_NODE && !options.process().disableInternalRpc();
        Map<String, Object> properties =
                Map.of(
                        "lynse.grpc.enabled",
                        listensForGrpc,
                        SHUTDOWN_PHASE_PROPERTY,
                        SHUTDOWN_PHASE_TIMEOUT);
        try {
            FatalErrorShutdown.startMonitor(
                    ServiceApplication.inLayout(layout, options, ShardNode.class, properties)
                            .run());
            return 0;
        } catch (RuntimeException failed) {
            System.err.println(command + ": " + ShardStartupException.explain(failed));
            return 1;
        }
    }
}
