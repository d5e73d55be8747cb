package io.lynse.config.yaml;

import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The configuration keys of LynxDB that Lynse does not implement. A file that was written for
 * LynxDB must start, so these keys are never taken for misspellings.
 */
final class LynxDbKeys {

    /** From LynxDB's {@code pkg/config/config.go}. An asterisk stands for any name. */
    private static final String TABLE =
            """
            no_ui storage.row_group_size storage.flush_idle_timeout storage.max_columns_per_part
            storage.partition_by storage.compaction_interval storage.compaction_workers
            storage.compaction_rate_limit_mb storage.compaction_disable_bsi_on_output
            storage.l0_threshold storage.l1_threshold storage.l2_target_size
            storage.tiering_interval storage.tiering_parallelism storage.remote_fetch_timeout
            storage.cache_ttl query.sync_timeout query.max_query_runtime query.job_ttl
            query.job_gc_interval query.default_result_limit query.max_result_limit
            query.max_query_memory_bytes query.bitmap_selectivity_threshold
            query.global_query_pool_bytes query.spill_dir query.max_temp_dir_size_bytes
            query.dedup_exact query.slow_query_threshold_ms query.max_branch_parallelism
            query.max_query_length query.broad_source_lint_threshold
            query.broad_segment_lint_threshold query.preview_size ingest.max_body_size
            ingest.max_batch_size ingest.max_line_bytes ingest.es_compat.enabled
            ingest.es_compat.cluster_name ingest.es_compat.strip_logstash_date_suffix
            ingest.otlp.grpc_max_recv_bytes ingest.splunk_hec.enabled
            ingest.splunk_hec.require_token ingest.limits.max_compressed_body_bytes
            ingest.limits.max_decompressed_body_bytes ingest.staging.enabled
            ingest.staging.max_bytes ingest.staging.max_age ingest.staging.max_inflight_events
            ingest.staging.flush_retries ingest.staging.flush_backoff_max ingest.mode ingest.fsync
            ingest.dedup_enabled ingest.dedup_capacity http.idle_timeout http.shutdown_timeout
            http.read_header_timeout http.rate_limit
            syslog.parser syslog.framing syslog.trailer
            syslog.default_hostname syslog.sourcetype syslog.use_peer_as_source
            syslog.max_message_bytes syslog.udp_read_buffer syslog.tcp_idle_timeout
            syslog.tcp_max_connections syslog.batch_size syslog.batch_timeout
            tail.max_concurrent_sessions tail.max_session_duration tls.enabled tls.cert_file
            tls.key_file auth.enabled views.max_backfill_memory_bytes
            views.insert_max_memory_bytes views.backfill_backpressure_wait
            views.backfill_max_retries views.dispatch_batch_size views.dispatch_batch_delay
            views.backfill_timeout server.total_memory_pool_bytes server.cache_reserve_percent
            buffer_manager.enabled buffer_manager.max_memory_bytes buffer_manager.page_size
            buffer_manager.cache_target_percent buffer_manager.query_target_percent
            buffer_manager.batcher_target_percent buffer_manager.enable_off_heap
            buffer_manager.max_pinned_pages_per_query cluster.enabled cluster.heartbeat_interval
            cluster.lease_duration cluster.max_clock_skew cluster.virtual_partition_count
            cluster.time_bucket_size cluster.ack_level cluster.meta_loss_timeout
            cluster.max_concurrent_shard_queries cluster.shard_query_timeout
            cluster.partial_results cluster.partial_failure_threshold cluster.dc_hll_threshold
            profiles.*.url profiles.*.token
            """;

    static final List<String> PATHS = List.of(TABLE.strip().split("\\s+"));

    /** The switches that must not be ignored when they are on. */
    static final Map<String, Protection> SWITCHES =
            Map.of(
                    "auth.enabled", Protection.AUTHENTICATION,
                    "ingest.splunk_hec.require_token", Protection.AUTHENTICATION,
                    "tls.enabled", Protection.TLS);

    private LynxDbKeys() {}

    static boolean isKey(String path) {
        return PATHS.contains(withoutProfileName(path));
    }

    static boolean isSection(String path) {
        String prefix = withoutProfileName(path) + ".";
        return PATHS.stream().anyMatch(key -> key.startsWith(prefix));
    }

    static boolean isOff(String text) {
        return text.matches("(?i)|false|no|off|n|f|0");
    }

    static String variable(String path) {
        return "LYNXDB_" + path.replace('.', '_').toUpperCase(Locale.ROOT);
    }

    private static String withoutProfileName(String path) {
        return path.replaceFirst("^profiles\\.[^.]+", "profiles.*");
    }
}
