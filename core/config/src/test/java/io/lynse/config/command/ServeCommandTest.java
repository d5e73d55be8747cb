package io.lynse.config.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.entry;

import io.lynse.config.definition.Env;
import io.lynse.config.settings.LogApiSettings;
import io.lynse.config.settings.LogFormat;
import io.lynse.model.version.ProductVersion;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.context.properties.bind.Binder;
import org.springframework.boot.context.properties.source.MapConfigurationPropertySource;
import org.springframework.util.unit.DataSize;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.Security;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;

class ServeCommandTest {

    @TempDir Path directory;

    @Command(name = "serve")
    static final class Serve implements Callable<Integer> {
        @Mixin final ServeOptions options = new ServeOptions();

        @Option(names = "--own")
        @Env("LYNSE_OWN")
        String own = "none";

        Map<String, Object> properties = Map.of();

        @Override
        public Integer call() {
            properties = options.springProperties();
            return 0;
        }
    }

    private record Run(int code, String error, Serve command) {}

    private static Run run(List<String> args, Map<String, String> environment) {
        var command = new Serve();
        var error = new ByteArrayOutputStream();
        PrintStream before = System.err;
        System.setErr(new PrintStream(error, true, StandardCharsets.UTF_8));
        try {
            int code = ServeCommand.run(command, command.options, args, environment);
            return new Run(code, error.toString(StandardCharsets.UTF_8), command);
        } finally {
            System.setErr(before);
        }
    }

    @Test
    void streamFlagsAndVariablesBecomeTheLogSettings() {
        Run run =
                run(
                        List.of(
                                "--retention=1d12h",
                                "--storage-compression=ZSTD",
                                "--storage-flush-threshold=1.5mb",
                                "--ingest-otlp-http-listen=:4318",
                                "--cluster-partition-count=10"),
                        Map.of(
                                "LYNSE_RETENTION",
                                "1h",
                                "LYNSE_STORAGE_CACHE_MAX_BYTES",
                                "0",
                                "LYNSE_QUERY_MAX_CONCURRENT",
                                "3",
                                "LYNSE_INGEST_ES_COMPAT_ADVERTISED_VERSION",
                                "9.0.0"));
        assertThat(logSettings(run.command().properties))
                .isEqualTo(
                        new LogApiSettings(
                                Duration.ofHours(36),
                                "zstd",
                                DataSize.ofKilobytes(1536),
                                DataSize.ofBytes(0),
                                3,
                                10,
                                "9.0.0",
                                "0.0.0.0:4318",
                                null));
    }

    @Test
    void streamFlagsHaveTheDefaultsOfTheLogSettings() {
        assertThat(logSettings(run(List.of(), Map.of()).command().properties))
                .isEqualTo(logSettings(Map.of()));
    }

    @Test
    void invalidStreamFlagIsNamed() {
        for (String flag :
                List.of(
                        "--retention=30",
                        "--storage-compression=gzip",
                        "--storage-flush-threshold=0",
                        "--storage-cache-max-bytes=big",
                        "--query-max-concurrent=0",
                        "--cluster-partition-count=65537",
                        "--ingest-otlp-http-listen=4318",
                        "--ingest-otlp-http-listen=localhost:70000")) {
            Run run = run(List.of(flag), Map.of());
            assertThat(run.code()).as(flag).isEqualTo(2);
            assertThat(run.error()).contains(flag.substring(0, flag.indexOf('=')));
        }
    }

    private static LogApiSettings logSettings(Map<String, Object> properties) {
        return new Binder(new MapConfigurationPropertySource(properties))
                .bindOrCreate("lynse.logs", LogApiSettings.class);
    }

    @Test
    void hasTheDocumentedDefaults() {
        var properties = run(List.of(), Map.of()).command().properties;
        assertThat(properties)
                .contains(
                        entry("server.address", "127.0.0.1"),
                        entry("server.port", 7637),
                        entry("lynse.data-dir", "."),
                        entry("server.tomcat.keep-alive-timeout", "75s"),
                        entry("lynse.http.request-timeout", "300000ms"),
                        entry("lynse.http.json-limit", "256MB"),
                        entry("lynse.http.payload-limit", "512MB"),
                        entry("lynse.http.slow-query", "1000ms"),
                        entry("lynse.http.max-top-k", 10_000),
                        entry("lynse.http.max-batch-vectors", 100_000),
                        entry("lynse.http.max-collection-vectors", 10_000_000L),
                        entry("lynse.http.max-collection-vector-bytes", 1_099_511_627_776L),
                        entry("lynse.http.audit-log", true),
                        entry("logging.level.root", "info"));
        assertThat(properties).doesNotContainKey("lynse.http.api-key");
    }

    /** With the JDK's default, other nodes would find a restarted node up to 10 s later. */
    @Test
    void cachesFailedDnsLookupsForOneSecond() {
        run(List.of(), Map.of());
        assertThat(Security.getProperty("networkaddress.cache.negative.ttl")).isEqualTo("1");
    }

    @Test
    void acceptsFlagsWithSpaceOrEqualsSign() {
        var properties =
                run(
                                List.of(
                                        "--port",
                                        "1",
                                        "--host=::1",
                                        "--root",
                                        "/r",
                                        "--no-audit-log",
                                        "--api-key=k"),
                                Map.of())
                        .command()
                        .properties;
        assertThat(properties)
                .contains(
                        entry("server.port", 1),
                        entry("server.address", "::1"),
                        entry("lynse.data-dir", "/r"),
                        entry("lynse.http.audit-log", false),
                        entry("lynse.http.api-key", "k"));
    }

    @Test
    void readsAcceptedKeysFromFlagEnvironmentAndFile() throws IOException {
        List<String> key = List.of("--api-key=k");
        Path file =
                Files.writeString(
                        directory.resolve("k.json"),
                        "{\"api_key\": \"k\", \"accepted_api_keys\": [\"a\", \"b\"]}");
        assertThat(
                        run(List.of("--api-key=k", "--accepted-api-keys=a,b"), Map.of())
                                .command()
                                .properties)
                .containsEntry("lynse.http.accepted-api-keys", List.of("a", "b"));
        assertThat(run(key, Map.of("LYNSE_ACCEPTED_API_KEYS", "a,b")).command().properties)
                .containsEntry("lynse.http.accepted-api-keys", List.of("a", "b"));
        assertThat(run(List.of("--config", file.toString()), Map.of()).command().properties)
                .containsEntry("lynse.http.accepted-api-keys", List.of("a", "b"));
        assertThat(run(key, Map.of()).command().properties)
                .doesNotContainKey("lynse.http.accepted-api-keys");
    }

    @Test
    void prefersFlagThenEnvironmentThenFileThenDefault() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("a.json"),
                        """
                        {"port": 4, "host": "h4", "data_dir": "d4", "json_limit_mb": 4, "own": "file",
                         "server": {"port": 3, "host": "h3", "data_dir": "d3"}, "cluster_config": "for the other role", "require_witness": false}\
                        """);
        var command =
                run(
                                List.of("--port=1", "--config", file.toString()),
                                Map.of("LYNSE_PORT", "2", "LYNSE_HOST", "h2", "LYNSE_API_KEY", ""))
                        .command();
        assertThat(command.properties)
                .contains(
                        entry("server.port", 1),
                        entry("server.address", "h2"),
                        entry("lynse.data-dir", "d3"),
                        entry("lynse.http.json-limit", "4MB"),
                        entry("lynse.http.payload-limit", "512MB"));
        assertThat(command.properties).doesNotContainKey("lynse.http.api-key");
        assertThat(command.own).isEqualTo("file");
    }

    @Test
    void ignoresAShardOnlyKeyInASharedFile() throws IOException {
        Path file =
                Files.writeString(directory.resolve("shared.ini"), "port = 4\nadopt_copy = true\n");
        var command = run(List.of("--config", file.toString()), Map.of()).command();
        assertThat(command.properties)
                .containsEntry("server.port", 4)
                .doesNotContainKey("lynse.adopt-copy");
    }

    @Test
    void readsIniFiles() throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve("a.ini"),
                        """
                        ; a comment
                        [other]
                        port = 9
                        [server]
                        port = 5
                        audit_log = no
                        # another
                        root=/x = y
                        """);
        assertThat(run(List.of("--config=" + file), Map.of()).command().properties)
                .contains(
                        entry("server.port", 5),
                        entry("lynse.http.audit-log", false),
                        entry("lynse.data-dir", "/x = y"));
    }

    @ParameterizedTest
    @CsvSource({"UTF-8,true", "UTF-16LE,true", "UTF-16LE,false", "UTF-16BE,true", "UTF-16BE,false"})
    void readsFilesSavedOnWindows(Charset charset, boolean byteOrderMark) throws IOException {
        var files =
                Map.of(
                        "a.ini", "[server]\r\napi_key = clé\r\n",
                        "a.json", "{\r\n\"api_key\": \"clé\"\r\n}\r\n",
                        "B.JSON", "{\"api_key\": \"clé\"}");
        for (var sample : files.entrySet()) {
            String text = (byteOrderMark ? "\uFEFF" : "") + sample.getValue();
            Run run =
                    run(
                            List.of(
                                    "--config="
                                            + Files.writeString(
                                                    directory.resolve(sample.getKey()),
                                                    text,
                                                    charset)),
                            Map.of());
            assertThat(run.error()).isEmpty();
            assertThat(run.command().properties).containsEntry("lynse.http.api-key", "clé");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            quoteCharacter = '`',
            textBlock =
                    """
                    a.ini  | prot = 1~apikey = k    | 2 | 'prot' (did you mean 'port'?), unknown key 'apikey' (did you mean 'api_key'?)
                    a.json | {"shard-api-key": "k"} | 2 | (did you mean 'shard_api_key'?)
                    a.json | {"sever": {"port": 1}} | 2 | (did you mean 'server'?)
                    a.json | {"version": true}      | 2 | unknown key 'version'
                    a.json | {"host": [{}]}         | 2 | key 'host'
                    a.json | {~"port": 1,~}         | 2 | line 3
                    a.txt  | {"port": 1}            | 2 | must end in .json
                    a.ini  | port = 1~# café        | 2 | not valid UTF-8: invalid byte on line 2
                    a.ini  | [Server]~port = 1      | 0 | unknown section [Server] on line 1 is ignored (did you mean 'server'?)
                    a.ini  | [Server]~api_key = k   | 2 | rename the section to [server]
                    a.ini  | api_key = ${NOT_SET}   | 2 | the variable NOT_SET, which is unset or empty
                    a.json | {"api_key": "$KEY"}    | 2 | placeholder
                    a.ini  | api_key = "k"          | 0 | 'api_key' on line 1 includes its quotes
                    a.ini  | api_key = k # new      | 0 | 'api_key' on line 1 includes the text after #
                    a.ini  | port = 1~port = 2      | 0 | duplicate key 'port' on line 2
                    a.json | {"port": 1,~"port": 2} | 0 | duplicate key 'port' on line 2
                    """)
    void reportsMistakesInAFile(String name, String lines, int exitCode, String message)
            throws IOException {
        Path file =
                Files.writeString(
                        directory.resolve(name),
                        lines.replace('~', '\n'),
                        StandardCharsets.ISO_8859_1);
        Run run = run(List.of("--config=" + file), Map.of());
        assertThat(run.error()).contains(file.toString(), message);
        assertThat(run.code()).isEqualTo(exitCode);
    }

    @Test
    void rejectsAMisspelledVariableUnlessTheRightOneIsSet() {
        Run run = run(List.of(), Map.of("LYNSE_APIKEY", "hunter2"));
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.error()).contains("LYNSE_API_KEY").doesNotContain("hunter2");
        assertThat(run(List.of(), Map.of("LYNSE_API_KEY", "a", "LYNSE_API_KEY2", "b")).code())
                .isZero();
    }

    @Test
    void onlyWarnsAboutANearMissIfAFlagOrTheFileHasTheSetting() throws IOException {
        var days = Map.of("LYNSE_RETENTION_DAYS", "30");
        Path file = Files.writeString(directory.resolve("a.ini"), "retention = 30d");
        for (String flag : List.of("--retention=30d", "--config=" + file)) {
            Run run = run(List.of(flag), days);
            assertThat(run.code()).isZero();
            assertThat(run.error()).contains("warning", "LYNSE_RETENTION_DAYS");
        }
        assertThat(run(List.of("--port=1"), days).code()).isEqualTo(2);
    }

    @Test
    void acceptsAVariableThatTheFileRefersTo() throws IOException {
        Path file = Files.writeString(directory.resolve("a.ini"), "api_key = ${LYNSE_API_TOKEN}");
        Run run = run(List.of("--config=" + file), Map.of("LYNSE_API_TOKEN", "hunter2"));
        assertThat(run.code()).isZero();
        assertThat(run.error()).isEmpty();
    }

    @Test
    void ignoresTheVariablesOfAKubernetesService() {
        var injected =
                Map.of("LYNSE_PORT", "tcp://10.0.0.1:7637", "LYNSE_SERVICE_HOST", "10.0.0.1");
        assertThat(run(List.of(), injected).code()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"auto,false,JSON", "auto,true,TEXT", "json,true,JSON", "TEXT,false,TEXT"})
    void logsTextOnATerminalUnlessAFormatIsSet(
            String setting, boolean terminal, LogFormat expected) {
        assertThat(LogFormat.choose(setting, terminal)).isEqualTo(expected);
    }

    @Test
    void theTextLogIncludesLibrariesOnlyBelowInfo() {
        Map<String, String> text = Map.of("LYNSE_LOG_FORMAT", "text");
        assertThat(run(List.of(), text).command().properties)
                .contains(
                        entry("logging.level.root", "warn"),
                        entry("logging.level.io.lynse", "info"));
        assertThat(run(List.of("--log-level=debug"), text).command().properties)
                .containsEntry("logging.level.root", "debug");
        assertThat(run(List.of("--log-format=xml"), text).error())
                .contains("--log-format must be auto, json or text");
    }

    @Test
    void printsTheVersionAndStartsNothing() {
        var out = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        try {
            Run run = run(List.of("--version"), Map.of());
            assertThat(run.code()).isZero();
            assertThat(run.command().properties).isEmpty();
        } finally {
            System.setOut(before);
        }
        assertThat(out.toString(StandardCharsets.UTF_8).lines())
                .containsExactly(ProductVersion.line());
    }

    @Test
    void anEmptyFlagOverridesItsVariable() {
        Run run =
                run(
                        List.of("--restore-from-backup=", "--tls-authority="),
                        Map.of(
                                "LYNSE_RESTORE_FROM_BACKUP", "nightly",
                                "LYNSE_TLS_AUTHORITY", "ca.pem"));

        assertThat(run.command().properties)
                .containsEntry("lynse.restore.from-backup", "")
                .containsEntry("lynse.tls.authority", "");
    }

    @Test
    void aSwitchIsOnIfBothItsFlagAndItsVariableAreSet() {
        assertThat(
                        run(List.of("--accept-data-loss"), Map.of("LYNSE_ACCEPT_DATA_LOSS", "true"))
                                .command()
                                .properties)
                .containsEntry("lynse.restore.accept-data-loss", true);
    }

    @Test
    void printableValuesOmitSecrets() {
        Run run =
                run(
                        List.of(
                                "--api-key=hunter2",
                                "--accepted-api-keys=hunter2",
                                "--storage-s3-endpoint=http://a:hunter2@b"),
                        Map.of());

        assertThat(run.command().options.printableValues().values())
                .contains("(set, not shown)", "zstd")
                .noneMatch(text -> text.contains("hunter2"));
    }

    @Test
    void readsAlternativeEnvironmentVariables() {
        assertThat(run(List.of(), Map.of("PORT", "8", "LYNSE_ROOT", "r")).command().properties)
                .contains(entry("server.port", 8), entry("lynse.data-dir", "r"));
        assertThat(run(List.of(), Map.of("PORT", "8", "LYNSE_PORT", "9")).command().properties)
                .contains(entry("server.port", 9));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "--nope | Unknown option: '--nope'",
                "--port=x | '--port'",
                "--port=70000 | --port must be 0 to 65535: 70000",
                "--port | Missing required parameter",
                "--max-top-k=-1 | --max-top-k must be at least 0: -1",
                "--role=both | --role must be single or coordinator: both",
                "--request-timeout-secs=0 | --request-timeout-secs must be above 0",
                "--log-level=loud | --log-level must be",
                "--tls-private-key=key.pem | --tls-certificate and --tls-private-key must be set"
                        + " together",
                "stray | Unmatched argument"
            })
    void rejectsInvalidFlagWithoutStackTrace(String arg, String reason) {
        Run run = run(List.of(arg), Map.of());
        assertThat(run.code()).isEqualTo(2);
        assertThat(run.error())
                .contains(reason)
                .startsWith("serve: ")
                .doesNotContain("\tat ")
                .contains("--help");
        assertThat(run.command().properties).isEmpty();
    }

    @Test
    void reportsSourceOfInvalidValue() throws IOException {
        assertThat(run(List.of(), Map.of("LYNSE_PORT", "x")).error())
                .contains("environment variable LYNSE_PORT")
                .contains("'x'");
        Path file =
                Files.writeString(
                        directory.resolve("b.json"), "{\"server\": {\"json_limit_mb\": \"much\"}}");
        assertThat(run(List.of("--config", file.toString()), Map.of()).error())
                .contains(file.toString())
                .contains("key 'json_limit_mb'")
                .contains("'much'");
    }

    @Test
    void rejectsMalformedFileAndNamesIt() throws IOException {
        Path file = directory.resolve("c.json");
        assertThat(run(List.of("--config", file.toString()), Map.of()).error())
                .contains(file.toString())
                .contains("does not exist");
        Files.writeString(file, "{\"port\":");
        assertThat(run(List.of("--config", file.toString()), Map.of()).error())
                .contains(file.toString())
                .contains("is not JSON");
        Files.writeString(file, "[1]");
        assertThat(run(List.of("--config", file.toString()), Map.of()).error())
                .contains("must hold a JSON object");
        Files.writeString(file, "{\"prot\": 1}");
        assertThat(run(List.of("--config", file.toString()), Map.of()).error())
                .contains("unknown key 'prot'");
        Path ini = Files.writeString(directory.resolve("c.ini"), "[server]\nport\n");
        assertThat(run(List.of("--config", ini.toString()), Map.of()).error())
                .contains(ini + ", line 2: expected key = value");
    }

    @Test
    void showsHelp() {
        Run run = run(List.of("--help", "--port=x"), Map.of());
        assertThat(run.code()).isNotEqualTo(1);
        var out = new ByteArrayOutputStream();
        PrintStream before = System.out;
        System.setOut(new PrintStream(out, true, StandardCharsets.UTF_8));
        try {
            assertThat(
                            ServeCommand.run(
                                    run.command(),
                                    run.command().options,
                                    List.of("--help"),
                                    Map.of()))
                    .isZero();
        } finally {
            System.setOut(before);
        }
        assertThat(out.toString(StandardCharsets.UTF_8).replaceAll("\\s+", " "))
                .contains(
                        "--data-dir", "--api-key", "--max-batch-vectors", "default 7637", "--own");
        assertThat(run.command().properties).isEmpty();
    }
}
