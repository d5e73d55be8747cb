package io.lynse.tests.docs;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.EnumValueDescriptor;

import io.lynse.config.definition.Service;
import io.lynse.config.settings.AllSettings;
import io.lynse.testkit.process.Repository;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Verifies the parts of the manual and of the Helm chart that derive from the code. With {@code
 * -Dlynse.regenerate=true}, it rewrites them.
 *
 * <p>A generated table follows a line {@code <!-- KIND: TOPIC -->}. If the line lists several
 * topics, they share the table.
 */
class GeneratedFilesTest {

    private static final String REGENERATE =
            "mvn -pl tests/repository -am test -Dtest=GeneratedFilesTest -Dlynse.regenerate=true";
    private static final Pattern SCHEMA_BLOCK =
            Pattern.compile(
                    "(?m)(?:^( +)\"LYNSE_\\w+\": \\{\"\\$ref\": \"#/definitions/setting\"},?\\n)+");

    /** The variables, besides secrets, that the chart sets itself or does not offer. */
    private static final Pattern NOT_IN_CHART =
            Pattern.compile(
                    "LYNSE_(ROLE|HOST|PORT|DATA_DIR|SERVER_WORKERS|DISABLE_INTERNAL_RPC|API_KEYS_FILE|TLS_.*|STORAGE_S3_.*|EMBEDDINGS_CA_BUNDLE|CLUSTER_(CONFIG|STATE)|COORDINATOR_(URI|ID)|ADOPT_COPY|STOP_WAIT|HOST_NAME|MACHINE|GRPC_PORT|HTTP_DRAIN_TIMEOUT|SWEEP_INTERVAL|QDRANT_(.*_PORT|DATABASE|CORS_ORIGINS)|INGEST_OTLP_GRPC_LISTEN|SYSLOG_(UDP|TCP|TLS_LISTEN))");

    @Test
    void theManualListsEverySetting() throws IOException {
        verifyTables("settings", SettingTables.read(), "docs/reference/configuration.md");
    }

    @Test
    void theManualListsEveryCommand() throws IOException, ReflectiveOperationException {
        verifyTables(
                "commands",
                InterfaceTables.commands(),
                "docs/reference/cli.md",
                "docs/internals/benchmark-commands.md");
    }

    @Test
    void theManualListsEveryRoute() throws IOException {
        verifyTables(
                "routes",
                InterfaceTables.routes(),
                "docs/reference/http-api.md",
                "docs/reference/log-api.md");
    }

    @Test
    void theManualListsEveryMetric() throws IOException {
        verifyTables("metrics", InterfaceTables.metrics(), "docs/reference/metrics.md");
    }

    @Test
    void theManualListsEveryErrorCode() throws IOException {
        verifyTables(
                "errors",
                CodeTables.errors(),
                "docs/reference/errors.md",
                "docs/reference/log-api.md");
    }

    @Test
    void theManualListsEveryProblemCode() throws IOException {
        verifyTables("problems", CodeTables.problems(), "docs/operations/troubleshooting.md");
    }

    @Test
    void theManualListsEveryMemoryShare() throws IOException {
        verifyTables("shares", LimitTables.shares(), "docs/operations/memory.md");
    }

    @Test
    void theManualListsEveryLimitedResource() throws IOException {
        verifyTables("resources", LimitTables.resources(), "docs/operations/troubleshooting.md");
    }

    /** The effects in that table are written by hand. */
    @Test
    void theManualDescribesEveryLogEntryType() throws IOException {
        String page = Files.readString(Repository.root().resolve("docs/internals/file-formats.md"));
        String table = page.substring(page.indexOf("| type | message | effect |")).split("\n\n")[0];
        assertThat(
                        table.lines()
                                .skip(2)
                                .flatMap(row -> Stream.of(row.split("\\|")[1].split(",")))
                                .map(type -> Integer.valueOf(type.strip())))
                .containsExactlyInAnyOrderElementsOf(
                        EntryType.getDescriptor().getValues().stream()
                                .map(EnumValueDescriptor::getNumber)
                                .filter(type -> type > 0)
                                .toList());
    }

    /** The Qdrant-compatible API is exempt, because its responses have no codes. */
    @Test
    void noRouteUsesAnUndeclaredErrorCode() throws IOException {
        var literal =
                Pattern.compile("new (?:HttpRejection|HttpError|LogError)\\([^,]+,\\s*\"(\\w+)\"");
        List<String> declared = CodeTables.errorCodes();
        for (Path source : RepositoryFiles.endingWith(".java")) {
            if (!source.toString().matches(".*/src/main/java/io/lynse/(?!qdrant/).*")) continue;
            assertThat(
                            literal.matcher(Files.readString(source))
                                    .results()
                                    .map(code -> code.group(1)))
                    .as("the codes in %s need constants in ErrorCodes or LogErrorCodes", source)
                    .isSubsetOf(declared);
        }
    }

    /** The schema has the blocks for all pods, shard nodes, coordinators and equal nodes. */
    @Test
    void theChartAcceptsEverySetting() throws IOException {
        var blocks =
                new ArrayList<>(
                        List.of(
                                List.of(Service.values()),
                                List.of(Service.SHARD),
                                List.of(Service.COORDINATOR),
                                List.of(Service.NODE)));
        verify(
                "helm/lynse/values.schema.json",
                SCHEMA_BLOCK,
                block -> schemaBlock(blocks.removeFirst(), block.group(1)));
        assertThat(blocks).isEmpty();
    }

    private static void verifyTables(String kind, Tables tables, String... pages)
            throws IOException {
        var table = Pattern.compile("(?m)^(<!-- " + kind + ": (.+) -->\\n)(?:\\|.*\\n)*");
        for (String page : pages) {
            verify(
                    page,
                    table,
                    match -> match.group(1) + tables.take(List.of(match.group(2).split(", "))));
        }
        assertThat(tables.topics())
                .as("topics that need a line <!-- %s: TOPIC --> in %s", kind, List.of(pages))
                .isEmpty();
    }

    private static void verify(String name, Pattern part, Function<MatchResult, String> generator)
            throws IOException {
        Path file = Repository.root().resolve(name);
        String generated =
                part.matcher(Files.readString(file))
                        .replaceAll(match -> Matcher.quoteReplacement(generator.apply(match)));
        if (Boolean.getBoolean("lynse.regenerate")) Files.writeString(file, generated);
        assertThat(file)
                .as("%s is stale. Edit its source in the code, and run: %s", name, REGENERATE)
                .hasContent(generated);
    }

    private static String schemaBlock(List<Service> services, String indent) {
        return AllSettings.DEFINITIONS.stream()
                .filter(setting -> services.stream().allMatch(setting::appliesTo))
                .filter(setting ->
                        !setting.setting().secret() && !SettingTables.isYamlOnly(setting))
                .flatMap(setting -> setting.allVariables().stream().limit(1))
                .filter(variable -> !NOT_IN_CHART.matcher(variable).matches())
                .map(variable ->
                        indent + "\"" + variable + "\": {\"$ref\": \"#/definitions/setting\"}")
                .collect(Collectors.joining(",\n", "", "\n"));
    }
}
