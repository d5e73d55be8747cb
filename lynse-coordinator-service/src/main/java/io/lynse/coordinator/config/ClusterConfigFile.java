package io.lynse.coordinator.config;

import io.lynse.config.file.JsonKeys;
import io.lynse.config.file.JsonMistakes;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.metadata.Durability;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.collection.Names;
import io.lynse.text.TextFile;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.json.JsonMapper;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Reads {@code cluster.json}. Every error is a {@link ConfigException} that names the file, the key
 * and the expected format.
 */
public final class ClusterConfigFile {

    private static final JsonMapper JSON = JsonMapper.shared();

    private ClusterConfigFile() {}

    /**
     * Reads the file and prints its warnings on standard error, because logging has not started
     * yet.
     */
    public static ClusterConfig read(Path path) {
        return read(path, warning -> System.err.println("lynse: warning: " + warning));
    }

    static ClusterConfig read(Path path, Consumer<String> warnings) {
        String text;
        try {
            text = TextFile.read(path);
        } catch (TextFile.UnreadableException e) {
            throw new ConfigException("cluster config " + e.getMessage());
        }
        ConfigValue file = parseJson(path, text);
        ClusterConfigKeys.ignoredApiKey(file)
                .ifPresent(problem -> {
                    throw new ConfigException("cluster config " + path + ": " + problem);
                });
        // Print warnings before validating, because a misspelled key often explains the error that
        // follows.
        Stream.concat(
                        ClusterConfigKeys.warnings(file).stream(),
                        JsonKeys.duplicateWarnings(text).stream())
                .forEach(warning -> warnings.accept("cluster config " + path + ": " + warning));
        return validate(path, file);
    }

    /**
     * Parses the text of a configuration file.
     *
     * @param path used only in error messages
     */
    public static ClusterConfig parse(Path path, String text) {
        return validate(path, parseJson(path, text));
    }

    private static ConfigValue parseJson(Path path, String text) {
        try {
            return new ConfigValue("", JSON.readTree(text));
        } catch (JacksonException malformed) {
            var at = malformed.getLocation();
            throw new ConfigException(
                    "cluster config "
                            + path
                            + (at == null
                                    ? ""
                                    : ", line " + at.getLineNr() + ", column " + at.getColumnNr())
                            + ": not JSON: "
                            + JsonMistakes.explain(text, malformed)
                                    .orElse(ConfigValue.parserMessage(malformed))
                            + "; expected an object like {\"shard_groups\": [{\"name\": \"sg0\","
                            + " \"primary\": \"http://HOST:PORT\"}]}");
        }
    }

    private static ClusterConfig validate(Path path, ConfigValue file) {
        try {
            return config(file);
        } catch (IllegalArgumentException invalid) {
            throw new ConfigException("cluster config " + path + ": " + invalid.getMessage());
        }
    }

    private static ClusterConfig config(ConfigValue file) {
        file.requireObject();
        // LynseDB accepts collection definitions here. Reject them instead of silently creating
        // empty collections.
        if (!file.get("collections").keys().isEmpty()) {
            throw file.get("collections")
                    .invalid("collections cannot be declared here: create them through the API");
        }
        ConfigValue groups = file.first("shard_groups", "shards");
        if (groups == null || groups.elements().isEmpty()) {
            throw new IllegalArgumentException("cluster config requires at least one shard group");
        }
        return new ClusterConfig(
                file.get("bucket_count").integer(ClusterConfig.DEFAULT_BUCKET_COUNT),
                new Durability(
                        file.get("write_mirror_replicas").bool(true),
                        file.get("min_active_members").integer(1)),
                groups(groups),
                file.get("databases").elements().stream().map(name -> database(name)).toList(),
                owners(file),
                path(file.get("state_path")),
                file.get("api_key").text(),
                file.get("shard_api_key").text(),
                file.get("coordinator_id").text(),
                file.get("coordinator_uri").text(),
                lease(file.get("coordinator_lease_secs")),
                limit(file.get("json_limit_mb")),
                limit(file.get("payload_limit_mb")),
                null);
    }

    private static List<ClusterConfig.Group> groups(ConfigValue list) {
        var groups = new ArrayList<ClusterConfig.Group>();
        for (ConfigValue entry : list.elements()) {
            entry.requireObject();
            String name = entry.get("name").text();
            if (name != null && name.isBlank()) {
                throw entry.get("name").invalid("must not be empty");
            }
            groups.add(
                    new ClusterConfig.Group(
                            name == null ? "sg" + groups.size() : name,
                            entry.get("primary").required(NodeAddress.EXPECTED).address(),
                            entry.get("primary_epoch").integer(1),
                            entry.get("replicas").elements().stream()
                                    .map(ClusterConfigFile::replica)
                                    .toList()));
        }
        return groups;
    }

    /** Parses a replica, which is a URI or an object with a URI and a requested state. */
    private static ClusterConfig.Replica replica(ConfigValue entry) {
        if (!entry.isObject()) {
            return new ClusterConfig.Replica(entry.address(), ReplicaState.ACTIVE);
        }
        ConfigValue state = entry.get("state");
        String requested = state.text();
        return new ClusterConfig.Replica(
                entry.get("uri").required(NodeAddress.EXPECTED).address(),
                requested == null
                        ? ReplicaState.ACTIVE
                        : ReplicaState.named(requested)
                                .orElseThrow(() ->
                                        state.invalid(
                                                "expected active or stale, got '"
                                                        + requested
                                                        + "'")));
    }

    private static List<NodeAddress> owners(ConfigValue file) {
        ConfigValue listed = file.first("metadata_owners", "metadata_owner");
        if (listed == null) listed = file.first("metadata", "metadata_store");
        if (listed == null) return List.of();
        if (listed.isObject()) listed = listed.first("owners", "owner");
        if (listed == null) return List.of();
        return addresses(listed);
    }

    private static List<NodeAddress> addresses(ConfigValue value) {
        return value.isText()
                ? List.of(value.address())
                : value.elements().stream().map(ConfigValue::address).toList();
    }

    private static String database(ConfigValue name) {
        String text = name.required("expected a database name").text();
        try {
            return Names.database(text == null ? "" : text);
        } catch (io.lynse.error.LynseException invalid) {
            throw name.invalid(invalid.error().message());
        }
    }

    private static @Nullable Path path(ConfigValue value) {
        String text = value.text();
        return text == null ? null : Path.of(text);
    }

    private static @Nullable Duration lease(ConfigValue value) {
        Double seconds = value.number();
        if (seconds == null) return null;
        if (!(seconds > 0)) {
            throw value.invalid("expected a number of seconds above 0, got " + seconds);
        }
        return Duration.ofMillis(Math.round(seconds * 1000));
    }

    private static @Nullable Integer limit(ConfigValue value) {
        if (value.isAbsent()) return null;
        int megabytes = value.integer(0);
        if (megabytes < 1) throw value.invalid("expected at least 1, got " + megabytes);
        return megabytes;
    }
}
