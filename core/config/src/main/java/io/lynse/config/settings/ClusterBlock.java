package io.lynse.config.settings;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.HostPort;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Setting;
import io.lynse.config.definition.SettingGroup;
import io.lynse.config.definition.Syntax;
import io.lynse.model.cluster.HostRole;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.bind.DefaultValue;

import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;

/**
 * The {@code cluster} block of an equal node's YAML file. Addresses have the form {@code
 * HOST:PORT}.
 */
@SettingGroup(topic = "node", services = Service.NODE, hasFlags = false)
public record ClusterBlock(
        @Env("LYNSE_CLUSTER_NODE_ID")
                @Setting(
                        section = "cluster",
                        syntax = Syntax.NAME,
                        required = "give each node its own name, such as node_id: \"node-1\"",
                        help =
                                "Unique, permanent name: up to 128 letters, digits, `.`, `_` and"
                                        + " `-`, starting with a letter or digit.")
                String nodeId,
        @Env("LYNSE_CLUSTER_ROLES")
                @Setting(
                        section = "cluster",
                        syntax = Syntax.ROLES,
                        required =
                                "for a node that does everything, set roles: [meta, ingest, query]",
                        help =
                                "One or more of the"
                                        + " [roles](../operations/equal-nodes.md#roles-and-zones)"
                                        + " `meta`, `ingest` and `query`.")
                Set<HostRole> roles,
        @Env("LYNSE_CLUSTER_SEEDS")
                @Setting(
                        section = "cluster",
                        syntax = Syntax.SEEDS,
                        required =
                                "list the same first nodes on every node, such as seeds:"
                                        + " [\"node-1:9400\", \"node-2:9400\", \"node-3:9400\"]",
                        help =
                                "The cluster ports of the first nodes, as `HOST:PORT`. The port"
                                        + " defaults to "
                                        + HostPort.CLUSTER_PORT
                                        + ". Put an IPv6 address in brackets.")
                List<String> seeds,
        @Env("LYNSE_CLUSTER_GRPC_PORT")
                @Setting(
                        section = "cluster",
                        min = 1,
                        max = 65_535,
                        help = "The cluster port of this node.")
                @DefaultValue("" + HostPort.CLUSTER_PORT)
                int grpcPort,
        @Env("LYNSE_CLUSTER_ADVERTISE")
                @Setting(
                        section = "cluster",
                        syntax = Syntax.ADDRESS,
                        defaultText = "the IP address that the seeds see",
                        help =
                                "`HOST` or `HOST:PORT` at which other nodes reach the cluster port."
                                        + " A seed uses its address in `cluster.seeds` instead.")
                @Nullable String advertise,
        @Env("LYNSE_CLUSTER_ZONE")
                @Setting(
                        section = "cluster",
                        syntax = Syntax.NAME,
                        help = "Failure domain. It has the syntax of `cluster.node_id`.")
                String zone,
        @Env("LYNSE_CLUSTER_GROUPS")
                @Setting(
                        section = "cluster",
                        min = 1,
                        max = 100,
                        help =
                                "Fixed number of shard groups of a new cluster. If unset, the"
                                        + " cluster has one group per `ingest` node, and gains"
                                        + " groups as nodes join.")
                @Nullable Integer groups,
        @Env("LYNSE_CLUSTER_REPLICATION_FACTOR")
                @Setting(
                        section = "cluster",
                        min = 1,
                        max = 9,
                        help =
                                "Members per group, including the primary. Used only when the"
                                        + " cluster forms or is restored.")
                @DefaultValue("3")
                int replicationFactor) {

    public ClusterBlock {
        roles = Collections.unmodifiableSet(new TreeSet<>(roles));
        seeds = List.copyOf(seeds);
        if (advertise != null) advertise = HostPort.parse(advertise, grpcPort).toString();
        zone = Objects.requireNonNullElse(zone, "");
    }

    /** Returns the configured number of shard groups, or 0 if the groups follow the nodes. */
    public int fixedGroups() {
        return Objects.requireNonNullElse(groups, 0);
    }

    /** Returns the text of each value by its key. The text of an unset value is empty. */
    public Map<String, String> byKey() {
        var texts = new LinkedHashMap<String, String>();
        for (Definition setting : Definition.of(ClusterBlock.class)) {
            texts.put(
                    Objects.requireNonNull(setting.yamlKey()),
                    Objects.toString(setting.valueIn(this), ""));
        }
        return texts;
    }
}
