package io.lynse.config.settings;

import io.lynse.config.definition.Env;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.config.definition.Syntax;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The flags with which a coordinator finds its cluster, before {@code cluster.json} is merged in.
 */
@SettingGroup(topic = "coordinator", services = Service.COORDINATOR)
public record CoordinationSettings(
        @Env("LYNSE_CLUSTER_CONFIG")
                @Setting(
                        help =
                                "Path of [`cluster.json`](../operations/machines.md#clusterjson),"
                                    + " which lists the shard groups. To join an existing cluster,"
                                    + " `--metadata-owners` is enough.")
                @Nullable Path clusterConfig,
        @Env("LYNSE_CLUSTER_STATE")
                @Setting(
                        help =
                                "File in which this coordinator caches the cluster metadata. Each"
                                        + " coordinator needs its own file.")
                @DefaultValue("cluster_state.cache.json")
                Path statePath,
        @Env("LYNSE_COORDINATOR_URI")
                @Setting(
                        label = "URI",
                        defaultText = "built from `--host` and `--port`",
                        help =
                                "Address at which other coordinators reach this one. If `--host` is"
                                    + " `0.0.0.0` or `::`, the default uses `127.0.0.1`, so set"
                                    + " this flag when coordinators run on several machines. With"
                                    + " `--tls-certificate`, it must start with `https://`.")
                @Nullable String uri,
        @Env("LYNSE_COORDINATOR_ID")
                @Setting(
                        label = "ID",
                        defaultText = "the coordinator URI",
                        help = "Stable, unique name of this coordinator.")
                @Nullable String id,
        @Env("LYNSE_COORDINATOR_LEASE_SECS")
                @Setting(
                        services = {Service.COORDINATOR, Service.NODE},
                        lenient = true,
                        syntax = Syntax.SECONDS,
                        min = 1,
                        help =
                                "Duration of the [leader lease](../internals/coordinators.md). Use"
                                        + " the same value on all coordinators.")
                @DefaultValue("5s")
                Duration lease,
        @Setting(
                        flags = "--metadata-owners",
                        label = "URI",
                        defaultText =
                                "the first three primaries, or the first primary if there are fewer"
                                        + " than three groups",
                        help =
                                "URIs of the shard nodes that store the [cluster"
                                    + " metadata](../operations/metadata.md#choosing-the-owners)."
                                    + " The count must be odd. Without the flag, `cluster.json`"
                                    + " applies, and then `"
                                        + OWNERS_VARIABLE
                                        + "`. To change the owners of an existing cluster, use"
                                        + " `bin/lynse cluster change-owners`.")
                List<String> owners,
        @Env("LYNSE_METADATA_WAIT_SECS")
                @Setting(
                        syntax = Syntax.SECONDS,
                        min = 1,
                        help = "Maximum time to wait for the metadata owners at startup.")
                @DefaultValue("120s")
                Duration ownersWait) {

    /** Unlike other variables, this one ranks below {@code cluster.json}, as in LynseDB. */
    public static final String OWNERS_VARIABLE = "LYNSE_CLUSTER_METADATA_OWNERS";
}
