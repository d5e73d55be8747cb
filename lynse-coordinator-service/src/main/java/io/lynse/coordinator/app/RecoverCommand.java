package io.lynse.coordinator.app;

import io.lynse.config.SettingsException;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Service;
import io.lynse.coordinator.config.ClusterConfig;
import io.lynse.coordinator.config.ConfigException;
import io.lynse.coordinator.config.CoordinatorSettings;
import io.lynse.coordinator.metadata.MetadataRecovery;
import io.lynse.coordinator.metadata.StateFile;
import io.lynse.coordinator.shardclient.ShardClients;
import io.lynse.http.app.ServiceApplication;
import io.lynse.metadata.ClusterImage;
import io.lynse.model.request.Deadline;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.Callable;

/**
 * Implements {@code bin/lynse metadata recover --from-cache --confirm-cluster ID --cluster-config
 * cluster.json --cluster-state FILE}, the last resort when all metadata owners have lost their
 * data.
 *
 * <p>The command takes the flags of the coordinator whose cache it uses. That coordinator must be
 * stopped.
 */
@Command(
        name = "lynse metadata recover",
        description =
                "Recreates the cluster metadata from a coordinator's cache, after all metadata"
                        + " owners have lost their data.",
        sortOptions = false)
final class RecoverCommand implements Callable<Integer> {

    private static final Duration RECOVERY_TIMEOUT = Duration.ofSeconds(60);

    @Option(
            names = "--from-cache",
            required = true,
            description =
                    "recover from the --cluster-state file; metadata changes that it lacks are"
                            + " lost")
    @SuppressWarnings("UnusedVariable") // a required flag; its value is not used
    private boolean fromCache;

    @Option(
            names = "--confirm-cluster",
            paramLabel = "ID",
            description =
                    "id of the cluster to recover; without it, the command only prints the id")
    private @Nullable String confirmedClusterId;

    @Mixin final ServeOptions serve = new ServeOptions(Service.COORDINATOR);

    private final Map<String, String> environment;

    RecoverCommand(Map<String, String> environment) {
        this.environment = environment;
    }

    @Override
    public Integer call() {
        ServiceApplication.checkFiles(serve);
        var options = new CoordinatorOptions(serve, environment);
        try {
            ClusterConfig cluster = options.cluster();
            recover(cluster, options.settings(cluster));
            return 0;
        } catch (ConfigException invalid) {
            System.err.println("lynse metadata recover: " + invalid.getMessage());
            return 1;
        }
    }

    private void recover(ClusterConfig cluster, CoordinatorSettings settings) {
        try (StateFile cache = StateFile.open(settings.statePath());
                ShardClients shards =
                        ShardClients.overNetwork(
                                settings.shardKeys().own(), ServiceApplication.tls(serve))) {
            ClusterImage cached =
                    switch (cache.read()) {
                        case StateFile.Content.Image(ClusterImage image) -> image;
                        case StateFile.Content.Missing _ ->
                                throw new ConfigException("there is no cache at " + cache.path());
                        case StateFile.Content.Corrupt(String reason) ->
                                throw new ConfigException(
                                        "the cache at "
                                                + cache.path()
                                                + " is corrupt ("
                                                + reason
                                                + "): use the cache of another coordinator, or"
                                                + " restore it from a backup");
                    };
            if (!cached.clusterId().equals(confirmedClusterId)) {
                throw new SettingsException(
                        "cache "
                                + cache.path()
                                + " belongs to cluster "
                                + cached.clusterId()
                                + ", at version "
                                + cached.metaEpoch()
                                + ". To recreate the metadata on "
                                + settings.owners()
                                + ", add --confirm-cluster "
                                + cached.clusterId());
            }
            UUID id = UUID.randomUUID();
            byte[] proposer =
                    ByteBuffer.allocate(16)
                            .putLong(id.getMostSignificantBits())
                            .putLong(id.getLeastSignificantBits())
                            .array();
            new MetadataRecovery(
                            cluster, settings.owners(), proposer, node -> shards.at(node.uri()))
                    .recover(cached, Deadline.after(RECOVERY_TIMEOUT));
            System.out.println(
                    "The metadata of cluster "
                            + cached.clusterId()
                            + " was recreated on "
                            + settings.owners()
                            + ". Start the coordinators.");
        }
    }
}
