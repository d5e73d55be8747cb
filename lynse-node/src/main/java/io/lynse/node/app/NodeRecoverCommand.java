package io.lynse.node.app;

import io.lynse.config.SettingsException;
import io.lynse.config.command.ServeCommand;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Service;
import io.lynse.config.settings.ApiKeys;
import io.lynse.config.settings.NodeKeySettings;
import io.lynse.config.yaml.NodeConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.recovery.SavedImage;
import io.lynse.coordinator.recovery.SurvivorRecovery;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseException;
import io.lynse.http.app.ServiceApplication;
import io.lynse.metadata.ClusterImage;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.logging.LogLevel;
import org.springframework.boot.logging.LoggingSystem;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.IModelTransformer;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;

import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

/** Implements {@code lynse metadata recover --config FILE} for a cluster of equal nodes. */
@Command(
        name = NodeRecoverCommand.NAME,
        description = {
            "Rebuilds the metadata of a cluster of equal nodes from the surviving nodes, after a"
                + " quorum of the voters has lost its disks. Run it on a surviving node, with that"
                + " node's settings, while all survivors are running.",
            "For shard nodes and coordinators, see: lynse metadata recover --from-cache --help"
        },
        sortOptions = false,
        modelTransformer = NodeRecoverCommand.RecoveryFlagsOnly.class)
final class NodeRecoverCommand implements Callable<Integer> {

    static final String NAME = "lynse metadata recover";
    private static final String ACCEPT_DATA_LOSS = "--accept-data-loss";

    @Option(
            names = "--confirm-cluster",
            paramLabel = "ID",
            description =
                    "id of the cluster to recover; without it, the command only prints its plan")
    private @Nullable String confirmedClusterId;

    @Mixin private final ServeOptions serve = new ServeOptions(Service.NODE);

    private List<String> seeds = List.of();

    /** Only the command line counts, because a restore may have left the variable set. */
    private boolean acceptDataLoss;

    private NodeRecoverCommand() {}

    /**
     * Runs the command with the arguments after {@code metadata recover}, and returns the exit
     * code.
     */
    static int run(List<String> args, Map<String, String> environment) {
        // Without Spring's setup, every library would log at the debug level.
        LoggingSystem.get(NodeRecoverCommand.class.getClassLoader())
                .setLogLevel(LoggingSystem.ROOT_LOGGER_NAME, LogLevel.ERROR);
        var command = new NodeRecoverCommand();
        command.acceptDataLoss = args.contains(ACCEPT_DATA_LOSS);
        Path home = Path.of(environment.getOrDefault("HOME", System.getProperty("user.home")));
        return ServeCommand.run(
                command,
                command.serve,
                args,
                environment,
                file -> {
                    NodeConfig config = NodeConfig.read(file, args, environment, home);
                    var cluster = config.cluster();
                    if (cluster != null) command.seeds = cluster.seeds();
                    return config.flagDefaults();
                });
    }

    @Override
    public Integer call() throws InterruptedException {
        ServiceApplication.checkFiles(serve);
        String shardApiKey = serve.get(NodeKeySettings.class).key();
        String key = shardApiKey == null || shardApiKey.isEmpty() ? serve.apiKey() : shardApiKey;
        try (ShardClients clients =
                ShardClients.overNetwork(ApiKeys.of(key).own(), ServiceApplication.tls(serve))) {
            ClusterImage cached = readCache();
            var saved = new SavedImage(serve.process().dataDir());
            SurvivorRecovery recovery =
                    SurvivorRecovery.survey(saved.newest(cached), seeds, clients);
            return recover(cached.clusterId(), recovery, saved);
        } catch (ConfigException | UncheckedIOException fileError) {
            return fail(IoErrors.describe(fileError));
        } catch (LynseException failed) {
            return fail(
                    "the recovery did not finish: "
                            + failed.error().message()
                            + ". No data was deleted. Run the command again on this node, which has"
                            + " saved the newest metadata.");
        }
    }

    private ClusterImage readCache() {
        Path file = serve.process().dataDir().resolve(ClusterNodeSettings.STATE_FILE);
        return StateFile.peek(file)
                .filter(image -> image.topology() != null)
                .orElseThrow(() ->
                        new SettingsException(
                                file
                                        + " is not the metadata cache of an equal node. Run"
                                        + " the command on a surviving node, with its"
                                        + " --config or --data-dir. For shard nodes and"
                                        + " coordinators, use --from-cache"));
    }

    private int recover(String clusterId, SurvivorRecovery recovery, SavedImage saved)
            throws InterruptedException {
        if (!recovery.refusals().isEmpty()) {
            recovery.findings().forEach(System.out::println);
            return fail(
                    "cannot recover cluster "
                            + clusterId
                            + ". "
                            + String.join(" ", recovery.refusals()));
        }
        System.out.printf(
                "The newest surviving metadata of cluster %s has version %d.%n",
                clusterId, recovery.version());
        recovery.findings().forEach(finding -> System.out.println("  " + finding));
        recovery.notes().forEach(note -> System.out.println("  " + note));
        System.out.println("What may be lost:");
        System.out.println(
                "  Changes that only the lost nodes have seen. If a lost node still has its disk,"
                        + " start it instead, and run this command again.");
        recovery.losses().forEach(loss -> System.out.println("  " + loss));
        boolean needsAcceptance = !recovery.losses().isEmpty();
        if (!clusterId.equals(confirmedClusterId) || (needsAcceptance && !acceptDataLoss)) {
            System.err.println(
                    NAME
                            + ": nothing was changed. To recover, make sure that the lost nodes are"
                            + " not running elsewhere, and add --confirm-cluster "
                            + clusterId
                            + (needsAcceptance ? " --accept-data-loss" : ""));
            return CommandLine.ExitCode.USAGE;
        }
        recovery.execute(saved);
        System.out.println(
                "The metadata of cluster "
                        + clusterId
                        + " was recovered. The survivors resume without a restart; check lynse"
                        + " status. Start a replacement for each lost node, or remove it with"
                        + " 'lynse cluster forget'.");
        return 0;
    }

    private static int fail(@Nullable String reason) {
        System.err.println(NAME + ": " + reason);
        return 1;
    }

    /** Hides the server's flags that a recovery does not use. */
    static final class RecoveryFlagsOnly implements IModelTransformer {
        private static final String SHOWN =
                "--(confirm-cluster|accept-data-loss|config|data-dir|help|(shard-)?api-key|tls-(authority|certificate|private-key))";

        @Override
        public CommandSpec transform(CommandSpec command) {
            for (OptionSpec option : List.copyOf(command.options())) {
                OptionSpec.Builder changed =
                        option.toBuilder().hidden(!option.longestName().matches(SHOWN));
                if (option.longestName().equals("--config"))
                    changed.description("the node's YAML file");
                if (option.longestName().equals(ACCEPT_DATA_LOSS))
                    changed.description(
                            "also recover if the survivors may lack acknowledged writes; only the"
                                    + " flag counts, not the variable");
                command.remove(option).addOption(changed.build());
            }
            return command;
        }
    }
}
