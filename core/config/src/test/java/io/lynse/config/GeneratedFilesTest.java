package io.lynse.config;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Syntax;
import io.lynse.config.settings.AllSettings;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Verifies the parts of the manual and of the Helm chart that derive from the settings. With {@code
 * -Dlynse.regenerate=true}, it rewrites them.
 */
class GeneratedFilesTest {

    private static final Pattern TABLE =
            Pattern.compile("(?m)^<!-- settings: (\\S+) -->\\n(?:\\|.*\\n)*");
    private static final Pattern SCHEMA_BLOCK =
            Pattern.compile(
                    "(?m)(?:^( +)\"LYNSE_\\w+\": \\{\"\\$ref\": \"#/definitions/setting\"},?\\n)+");

    /** The variables, besides secrets, that the chart sets itself or does not offer. */
    private static final Pattern NOT_IN_CHART =
            Pattern.compile(
                    "LYNSE_(ROLE|HOST|PORT|DATA_DIR|SERVER_WORKERS|DISABLE_INTERNAL_RPC|API_KEYS_FILE|TLS_.*|STORAGE_S3_.*|EMBEDDINGS_CA_BUNDLE|CLUSTER_(CONFIG|STATE)|COORDINATOR_(URI|ID)|ADOPT_COPY|STOP_WAIT|HOST_NAME|MACHINE|GRPC_PORT|HTTP_DRAIN_TIMEOUT|SWEEP_INTERVAL|QDRANT_(.*_PORT|DATABASE|CORS_ORIGINS)|INGEST_OTLP_GRPC_LISTEN|SYSLOG_(UDP|TCP|TLS_LISTEN))");

    @Test
    void theReferencePageListsEverySetting() throws IOException {
        Map<String, List<String>> tables = tables();
        verify(
                "docs/reference/configuration.md",
                TABLE,
                marker -> {
                    List<String> rows = tables.remove(marker.group(1));
                    assertThat(rows)
                            .as("the settings of the table %s", marker.group(1))
                            .isNotNull();
                    return "<!-- settings: " + marker.group(1) + " -->\n" + String.join("", rows);
                });
        assertThat(tables.keySet())
                .as("topics that need a <!-- settings: TOPIC --> line")
                .isEmpty();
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

    private static void verify(String name, Pattern part, Function<MatchResult, String> generator)
            throws IOException {
        Path file = Path.of("../..", name);
        String generated =
                part.matcher(Files.readString(file))
                        .replaceAll(match -> Matcher.quoteReplacement(generator.apply(match)));
        if (Boolean.getBoolean("lynse.regenerate")) Files.writeString(file, generated);
        assertThat(file)
                .as("%s is stale; run this test with -Dlynse.regenerate=true", name)
                .hasContent(generated);
    }

    private static String schemaBlock(List<Service> services, String indent) {
        return AllSettings.DEFINITIONS.stream()
                .filter(setting -> services.stream().allMatch(setting::appliesTo))
                .filter(setting -> !setting.setting().secret() && !isYamlOnly(setting))
                .flatMap(setting -> setting.allVariables().stream().limit(1))
                .filter(variable -> !NOT_IN_CHART.matcher(variable).matches())
                .map(
                        variable ->
                                indent
                                        + "\""
                                        + variable
                                        + "\": {\"$ref\": \"#/definitions/setting\"}")
                .collect(Collectors.joining(",\n", "", "\n"));
    }

    private static Map<String, List<String>> tables() {
        var tables = new HashMap<String, List<String>>();
        for (Definition setting : AllSettings.DEFINITIONS) {
            var cells = new LinkedHashMap<String, String>();
            String table = setting.topic();
            if (isYamlOnly(setting)) {
                cells.put("Key", "`" + setting.yamlKey() + "`");
            } else if (setting.flags().isEmpty()) {
                table = setting.appliesTo(Service.COORDINATOR) ? "properties" : "shard-properties";
                cells.put("Property", "`" + setting.property() + "`");
                cells.put("Variable", code(setting.allVariables()));
            } else {
                var flags = new ArrayList<>(setting.flags());
                if (setting.syntax() == Syntax.NEGATABLE)
                    flags.add("--no" + flags.getFirst().substring(1));
                cells.put("Flag", code(flags));
                boolean inHelp =
                        setting.variables().isEmpty() && setting.describe().contains("LYNSE_");
                cells.put(
                        "Variable", inHelp ? "see the description" : code(setting.allVariables()));
                String key = setting.yamlKey();
                cells.put("YAML key", code(key == null ? List.of() : List.of(key)));
            }
            String fallback =
                    setting.setting().required().isEmpty() ? setting.describeDefault() : "required";
            cells.put("Default", fallback.isEmpty() ? "none" : fallback);
            cells.put("Description", setting.describe());
            String header = row(cells.keySet()) + "|---".repeat(cells.size()) + "|\n";
            tables.computeIfAbsent(table, _ -> new ArrayList<>(List.of(header)))
                    .add(row(cells.values()));
        }
        return tables;
    }

    private static boolean isYamlOnly(Definition setting) {
        return setting.flags().isEmpty() && setting.yamlKey() != null;
    }

    private static String row(Collection<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }

    private static String code(List<String> names) {
        return names.isEmpty() ? "none" : "`" + String.join("`, `", names) + "`";
    }
}
