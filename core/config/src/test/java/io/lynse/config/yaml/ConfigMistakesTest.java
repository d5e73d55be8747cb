package io.lynse.config.yaml;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.InstanceOfAssertFactories.STRING;

import io.lynse.config.SettingsException;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/** In the tables, a tilde separates lines. */
class ConfigMistakesTest {

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    api-key: hunter2                        | 'api_key' at the top level
                    apiKey: hunter2                         | 'api_key'
                    API_KEY: hunter2                        | 'api_key'
                    apikey: hunter2                         | 'api_key'
                    api key: hunter2                        | 'api_key'
                    api_keys: [hunter2]                     | 'api_key'
                    LYNSE_API_KEY: hunter2                  | 'api_key'
                    {api_key:hunter2}                       | 'api_key'
                    api: {key: hunter2}                     | 'api_key'
                    auth: {token: hunter2}                  | 'api_key'
                    auth: {enable: true}                    | 'api_key'
                    server: {api_key: hunter2}              | 'api_key' at the top level
                    security: {keys: [{api_key: hunter2}]}  | 'api_key' at the top level
                    profiles: {api_key: hunter2}            | 'api_key' at the top level
                    no_ui:~  api_key: hunter2               | 'api_key' at the top level
                    x: &unused {api_key: hunter2}           | 'api_key' at the top level
                    storage: {auth: {enabled: true}}        | 'api_key'
                    retension: 30d                          | 'retention'
                    retention_days: 30                      | 'retention'
                    storage:~  retention: 30d               | 'retention' at the top level
                    storage: {retension: 30d}               | 'retention' at the top level
                    clustr: {a: b}                          | 'cluster'
                    Storage: {a: b}                         | 'storage'
                    query: {storage: {a: b}}                | 'storage' at the top level
                    seeds: [a]                              | 'seeds' under 'cluster'
                    storage: {s3_buket: b}                  | 's3_bucket' under 'storage'
                    storage: {s3: {bucket: b}}              | 's3_bucket' under 'storage'
                    storage_s3_bucket: b                    | 's3_bucket' under 'storage'
                    tsl: {enabled: true}                    | 'tls_certificate'
                    ssl: true                               | 'tls_certificate'
                    tls_cert: a.pem                         | 'tls_certificate'
                    tls: {private_key: a.pem}               | 'tls_private_key'
                    retention:                              | retention is empty
                    data_dir: ''                            | data_dir is empty
                    listen: ':1'~---~api_key: hunter2       | line 3: a second YAML document
                    api_key: hunter2~api_key: hunter2       | duplicate key 'api_key'
                    log_level: info~  api_key:hunter2       | continues on the next line
                    api_key: !env hunter2                   | YAML tag
                    api_key: *hunter2                       | invalid YAML
                    api_key: !!hunter2                      | invalid YAML
                    """)
    void mistakeIsRejectedWithItsFixAndWithoutTheSecret(String yaml, String fix) {
        assertThatThrownBy(() -> parse(yaml, Map.of()))
                .isInstanceOf(SettingsException.class)
                .message()
                .contains("config.yaml, line", fix)
                .doesNotContain("hunter2")
                .hasLineCount(1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"''", "off", "false", "':4317'", "0.0.0.0:4317"})
    void aFileWithTheOtlpGrpcKeyOfLynxDbStarts(String value) {
        NodeConfig config = parse("ingest:\n  otlp:\n    grpc_listen: " + value, Map.of());

        assertThat(config.warnings()).isEmpty();
    }

    @Test
    void everyKeyOfLynxDbIsOnlyAWarning() {
        for (String path : LynxDbKeys.PATHS) {
            String key = path.replace("*", "production");
            var environment =
                    new HashMap<>(
                            Map.of(
                                    "LYNSE_CLUSTER_NODE_ID",
                                    "a",
                                    "LYNSE_CLUSTER_ROLES",
                                    "meta",
                                    "LYNSE_CLUSTER_SEEDS",
                                    "a"));
            environment.put(LynxDbKeys.variable(path), "false");
            String nested =
                    "{"
                            + key.replace(".", ": {")
                            + ": false"
                            + "}".repeat(key.split("\\.", -1).length);
            NodeConfig config = parse(nested, environment);
            assertThat(config.warnings()).singleElement(STRING).contains("'" + key + "'");
            assertThat(config.protections()).isEmpty();
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "comment: hunter2",
                "cluster_name: a",
                "version: 2",
                "labels: {team: a, name: b, ttl: 3}",
                "storage: {wal_sync_mode: a}",
                "{api_key: a,hunter2}",
                "x: &loop {y: *loop}",
                "x-common: &common {retention: 30d}~<<: *common",
                "---~future: a~---"
            })
    void unrelatedKeyIsAWarning(String yaml) {
        assertThat(parse(yaml, Map.of()).warnings())
                .singleElement(STRING)
                .doesNotContain("hunter2");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    api_key:                                    |                     | AUTHENTICATION
                    api_key: #secret                            |                     | AUTHENTICATION
                    api_keys_file:                              |                     | AUTHENTICATION
                    auth: {enabled: true}                       |                     | AUTHENTICATION
                    auth: yes                                   |                     | AUTHENTICATION
                    ingest: {splunk_hec: {require_token: true}} |                     | AUTHENTICATION
                    auth: {enabled: false}                      | LYNXDB_AUTH_ENABLED | AUTHENTICATION
                    shard_api_key:                              |                     | NODE_AUTHENTICATION
                    tls_certificate:                            |                     | TLS
                    tls: {enabled: true}                        |                     | TLS
                    tls: {cert_file: a, key_file: b}            |                     | TLS
                    log_level: info                             | LYNSE_TLS_ENABLED   | TLS
                    tls: {enabled: false, cert_file: a}         |                     |
                    auth: false                                 |                     |
                    """)
    void settingAsksForAProtection(
            String yaml, @Nullable String variable, @Nullable Protection expected) {
        NodeConfig config = parse(yaml, variable == null ? Map.of() : Map.of(variable, "true"));
        assertThat(config.protections().stream().map(Protection.Request::protection))
                .containsExactlyElementsOf(Stream.ofNullable(expected).toList());
    }

    @ParameterizedTest
    @CsvSource({
        "LYNSE_APIKEY, LYNSE_API_KEY",
        "lynse_api_key, LYNSE_API_KEY",
        "LYNSE_AUTH_TOKEN, LYNSE_API_KEY",
        "LYSNE_API_KEY, LYNSE_API_KEY",
        "LYNSE_API_KEY_FILE, LYNSE_API_KEYS_FILE",
        "LYNXDB_RETENSION, LYNXDB_RETENTION",
        "LYNSE_STORAGE_RETENTION, LYNSE_RETENTION",
        "LYNSE_TLS_CERT, LYNSE_TLS_CERTIFICATE",
        "LYNSE_S3_BUCKET, LYNSE_STORAGE_S3_BUCKET",
        "LYNSE_CLUSTER_SEED, LYNSE_CLUSTER_SEEDS"
    })
    void misspelledVariableIsRejected(String typed, String intended) {
        assertThatThrownBy(() -> parse("", Map.of(typed, "hunter2")))
                .isInstanceOf(SettingsException.class)
                .hasMessageContainingAll(typed, "did you mean " + intended + "?")
                .hasMessageNotContaining("hunter2");
    }

    @ParameterizedTest
    @CsvSource({
        "LYNSE_PORT, tcp://10.0.0.1:3100",
        "LYNSE_CLUSTER_GRPC_PORT, tcp://10.0.0.1:9400",
        "LYNSE_SERVICE_HOST, 10.0.0.1",
        "LYNSE_RETENTION_SERVICE_PORT_HTTP, 80",
        "LYNSE_PORT_3100_TCP_ADDR, 10.0.0.1",
        "LYNSE_CLUSTER_STATE, state.json",
        "LYNSE_URL, http://127.0.0.1:3100",
        "LYNSE_JAVA_OPTS, -Xmx1g",
        "LYNXDB_TOKEN, a",
        "LYNXDB_TLS_SKIP_VERIFY, true"
    })
    void unrelatedVariableChangesNothing(String name, String value) {
        assertThat(parse("", Map.of(name, value))).isEqualTo(parse("", Map.of()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"api_key: ${LYNSE_API_TOKEN}", "shard_api_key: ${env:LYNSE_API_TOKEN:-k}"})
    void variableThatTheFileRefersToIsKnown(String yaml) {
        assertThat(parse(yaml, Map.of("LYNSE_API_TOKEN", "hunter2")).warnings()).isEmpty();
    }

    @Test
    void nearMissIsAWarningIfTheFileOrAFlagHasTheSetting() {
        var days = Map.of("LYNSE_RETENTION_DAYS", "30");
        for (NodeConfig config :
                List.of(
                        parse("retention: 30d", days),
                        parse("", days, "--retention", "30d"),
                        parse("", days, "--retention=30d"))) {
            assertThat(config.warnings()).singleElement(STRING).contains("LYNSE_RETENTION_DAYS");
        }
        assertThatThrownBy(() -> parse("api_key:", Map.of("LYNSE_APIKEY", "k"), "--retention=30d"))
                .isInstanceOf(SettingsException.class);
    }

    @Test
    void variableFillsAnEmptyKey() {
        assertThat(parse("retention:", Map.of("LYNSE_RETENTION", "30d")).flagDefaults())
                .containsEntry("retention", "30d");
    }

    private static NodeConfig parse(String yaml, Map<String, String> environment, String... args) {
        return NodeConfig.parse(
                "config.yaml",
                yaml.replace('~', '\n'),
                List.of(args),
                environment,
                Path.of("/home/ann"));
    }
}
