package io.lynse.config.yaml;

import io.lynse.config.definition.Definition;
import io.lynse.config.settings.AllSettings;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** A key of the YAML file. */
record ConfigKey(String path, Definition setting) {

    static final List<ConfigKey> ALL =
            AllSettings.DEFINITIONS.stream()
                    .flatMap(setting ->
                            Stream.ofNullable(setting.yamlKey())
                                    .map(path -> new ConfigKey(path, setting)))
                    .toList();

    /**
     * The keys whose near misses stop the process. Do not add to them: an unknown key or variable
     * that resembles a newer key must not stop a node after an upgrade.
     */
    private static final Set<String> STRICT =
            Set.of(
                    """
                    snapshot_root api_key accepted_api_keys api_keys_file tls_certificate
                    tls_private_key tls_authority tls_require_node_certificates retention
                    storage.compression storage.flush_threshold storage.cache_max_bytes
                    query.max_concurrent cluster.partition_count
                    ingest.es_compat.advertised_version ingest.otlp.http_listen
                    ingest.otlp.grpc_listen syslog.udp syslog.tcp syslog.tls_listen syslog.tls
                    syslog.index syslog.default_timezone syslog.max_message_size
                    syslog.max_connections syslog.max_memory syslog.stop_timeout
                    alerts.alertmanager_url alerts.alertmanager_token alerts.webhook_url
                    alerts.webhook_token qdrant.http_port qdrant.grpc_port qdrant.database
                    qdrant.cors_origins embeddings.url embeddings.model embeddings.api_key
                    embeddings.query_prefix embeddings.document_prefix embeddings.batch_size
                    embeddings.max_concurrent embeddings.timeout storage.s3_bucket
                    storage.s3_region storage.s3_prefix storage.s3_endpoint
                    storage.s3_force_path_style storage.object_store_dir storage.upload_interval
                    storage.gc_grace_period storage.segment_cache_size log_level log_format
                    shard_api_key accepted_shard_api_keys listen data_dir cluster.node_id
                    cluster.roles cluster.seeds cluster.grpc_port cluster.advertise cluster.zone
                    cluster.groups cluster.replication_factor
                    """
                            .strip()
                            .split("\\s+"));

    static Optional<ConfigKey> at(String path) {
        return ALL.stream().filter(key -> key.path.equals(path)).findFirst();
    }

    /** Returns whether a path, such as {@code cluster}, contains other keys. */
    static boolean isSection(String path) {
        return ALL.stream().anyMatch(key -> key.path.startsWith(path + "."));
    }

    /** Returns the variables that override a key. The first one that is set wins. */
    static List<String> variables(String path) {
        String suffix = path.replace('.', '_').toUpperCase(Locale.ROOT);
        return List.of("LYNSE_" + suffix, "LYNXDB_" + suffix);
    }

    /** Returns the protection that the key's presence in the file asks for. */
    Optional<Protection> protection() {
        return switch (path) {
            case "api_key", "api_keys_file" -> Optional.of(Protection.AUTHENTICATION);
            case "shard_api_key" -> Optional.of(Protection.NODE_AUTHENTICATION);
            case "tls_certificate", "tls_private_key" -> Optional.of(Protection.TLS);
            default -> Optional.empty();
        };
    }

    /** Returns whether the default, used by accident, would delete or hide the existing data. */
    boolean hasHarmfulDefault() {
        return path.equals("retention") || path.equals("data_dir");
    }

    boolean isList() {
        return setting.syntax().isList();
    }

    boolean rejectsNearMisses() {
        return STRICT.contains(path);
    }
}
