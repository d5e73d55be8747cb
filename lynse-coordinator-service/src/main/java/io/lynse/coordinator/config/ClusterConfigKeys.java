package io.lynse.coordinator.config;

import io.lynse.text.Spelling;

import tools.jackson.databind.JsonNode;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Finds the keys of {@code cluster.json} that {@link ClusterConfigFile} does not read. */
final class ClusterConfigKeys {

    private static final Set<String> TOP_LEVEL =
            Set.of(
                    "shard_groups",
                    "shards",
                    "bucket_count",
                    "write_mirror_replicas",
                    "min_active_members",
                    "databases",
                    "collections",
                    "metadata_owners",
                    "metadata_owner",
                    "metadata",
                    "metadata_store",
                    "state_path",
                    "api_key",
                    "shard_api_key",
                    "coordinator_id",
                    "coordinator_uri",
                    "coordinator_lease_secs",
                    "json_limit_mb",
                    "payload_limit_mb");
    private static final Set<String> GROUP = Set.of("name", "primary", "primary_epoch", "replicas");
    private static final Set<String> REPLICA = Set.of("uri", "state");
    private static final Set<String> METADATA = Set.of("owners", "owner");

    private static final List<String> API_KEYS = List.of("api_key", "shard_api_key");

    private ClusterConfigKeys() {}

    /**
     * Finds an API key that is misspelled or not at the top level. If it were ignored, the
     * coordinator would start without authentication.
     *
     * @return the problem and its fix
     */
    static Optional<String> ignoredApiKey(ConfigValue value) {
        var children = new ArrayList<>(elements(value));
        if (value.isObject()) {
            for (String key : value.keys()) {
                ConfigValue child = value.get(key);
                Optional<String> intended =
                        Spelling.closest(key, API_KEYS)
                                .filter(name -> Spelling.isWithin(1, key, name));
                if (intended.isPresent() && !child.path().equals(intended.get())) {
                    return Optional.of(
                            "unknown key '%s' (did you mean '%s' at the top level?); correct or remove it"
                                    .formatted(child.path(), intended.get()));
                }
                // The keys of these two are names that users choose.
                if (!key.equals("databases") && !key.equals("collections")) children.add(child);
            }
        }
        return children.stream().flatMap(child -> ignoredApiKey(child).stream()).findFirst();
    }

    /**
     * Returns one warning for each unknown key. Values of the wrong type are skipped: the parser
     * rejects them.
     */
    static List<String> warnings(ConfigValue file) {
        var warnings = new ArrayList<>(unknown(file, TOP_LEVEL));
        for (String alias : List.of("shard_groups", "shards")) {
            for (ConfigValue group : elements(file.get(alias))) {
                warnings.addAll(unknown(group, GROUP));
                for (ConfigValue replica : elements(group.get("replicas"))) {
                    warnings.addAll(unknown(replica, REPLICA));
                }
            }
        }
        for (String alias : List.of("metadata", "metadata_store")) {
            warnings.addAll(unknown(file.get(alias), METADATA));
        }
        return warnings;
    }

    private static List<ConfigValue> elements(ConfigValue value) {
        JsonNode node = value.node();
        return node != null && node.isArray() ? value.elements() : List.of();
    }

    private static List<String> unknown(ConfigValue object, Set<String> known) {
        if (!object.isObject()) return List.of();
        return object.keys().stream()
                .filter(key -> !known.contains(key))
                .map(key ->
                        "unknown key '"
                                + object.get(key).path()
                                + "' is ignored"
                                + hint(key, known))
                .toList();
    }

    private static String hint(String key, Set<String> known) {
        if (TOP_LEVEL.contains(key)) return " (it belongs at the top level)";
        if (GROUP.contains(key)) return " (it belongs in a shard group)";
        return Spelling.suggestion(key, known);
    }
}
