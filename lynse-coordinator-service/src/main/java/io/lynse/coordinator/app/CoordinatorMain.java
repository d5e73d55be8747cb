package io.lynse.coordinator.app;

import io.lynse.config.SettingsException;
import io.lynse.config.command.ServeCommand;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Service;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.http.app.ServiceApplication;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/**
 * Starts a coordinator: {@code --cluster-config cluster.json --port 7637} and the other flags of
 * {@code lynse serve --role coordinator}.
 */
@Command(
        name = "lynse serve",
        description =
                "Runs a coordinator, which serves the API of a single node across all shard"
                        + " groups.",
        sortOptions = false)
public final class CoordinatorMain implements Callable<Integer> {

    @Mixin private final ServeOptions serve = new ServeOptions(Service.COORDINATOR);

    private final Map<String, String> environment;

    private CoordinatorMain(Map<String, String> environment) {
        this.environment = environment;
    }

    public static void main(String[] args) {
        int code = run(List.of(args), System.getenv());
        // On success, the server's threads keep the process running.
        if (code != 0) System.exit(code);
    }

    static int run(List<String> args, Map<String, String> environment) {
        if (args.size() >= 2 && args.subList(0, 2).equals(List.of("metadata", "recover"))) {
            var recover = new RecoverCommand(environment);
            return ServeCommand.run(
                    recover, recover.serve, args.subList(2, args.size()), environment);
        }
        var main = new CoordinatorMain(environment);
        return ServeCommand.run(main, main.serve, args, environment);
    }

    @Override
    public Integer call() {
        ServiceApplication.checkFiles(serve);
        var options = new CoordinatorOptions(serve, environment);
        ClusterConfig cluster;
        try {
            cluster = options.cluster();
        } catch (ConfigException invalid) {
            throw new SettingsException(invalid.getMessage());
        }
        CoordinatorSettings settings = options.settings(cluster);
        System.out.printf(
                "Starting LynseDB coordinator on %s:%d (metadata cache: %s)%n",
                serve.process().host(), serve.process().port(), settings.statePath());
        var properties = new HashMap<String, Object>(options.springProperties(cluster));
        properties.put("lynse.claim-anchor", settings.statePath() + ".id");
        try {
            CoordinatorNode.start(
                    ServiceApplication.inLayout(
                            Layout.COORDINATOR, serve, CoordinatorNode.class, properties),
                    settings);
            return 0;
        } catch (RuntimeException failed) {
            System.err.println("lynse serve: " + CoordinatorStartupFailure.explain(failed));
            return 1;
        }
    }
}
