package io.lynse.tests.chart;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.testkit.process.Repository;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;

import tools.jackson.databind.ObjectMapper;

import java.io.IOException;
import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;

/**
 * Checks that the table in the chart's README matches values.yaml and its comments. A mapping
 * without a comment is a section, and every other entry is a table row.
 */
class ChartReadmeTest {

    private static final ObjectMapper JSON = new ObjectMapper();
    private static final Path README = Helm.CHART.resolve("README.md");
    private static final String HEADING = "## Values\n\n";

    @Test
    void readmeTableMatchesValuesFile() throws IOException {
        String actual = Files.readString(README);
        String expected = actual.substring(0, actual.indexOf(HEADING)) + HEADING + table();
        Path proposal =
                Files.writeString(
                        Files.createDirectories(
                                        Repository.root().resolve("tests/repository/target"))
                                .resolve("chart-README.md"),
                        expected);
        assertThat(actual).as("copy %s over %s", proposal, README).isEqualTo(expected);
    }

    private static String table() throws IOException {
        var options = new LoaderOptions();
        options.setProcessComments(true);
        Node root =
                new Yaml(options)
                        .compose(
                                new StringReader(
                                        Files.readString(Helm.CHART.resolve("values.yaml"))));
        var rows = new ArrayList<String>();
        addRows("", (MappingNode) root, rows);
        return "| value | default | meaning |\n|---|---|---|\n" + String.join("", rows);
    }

    private static void addRows(String prefix, MappingNode mapping, List<String> rows) {
        for (NodeTuple entry : mapping.getValue()) {
            String name = prefix + ((ScalarNode) entry.getKeyNode()).getValue();
            String comment = comment(entry.getKeyNode());
            if (comment != null) {
                rows.add(
                        "| `%s` | `%s` | %s |\n"
                                .formatted(
                                        name,
                                        JSON.writeValueAsString(
                                                new Values().of(entry.getValueNode())),
                                        comment.replace("|", "\\|")));
            } else if (entry.getValueNode() instanceof MappingNode section) {
                addRows(name + ".", section, rows);
            } else {
                throw new AssertionError("values.yaml has no comment for " + name);
            }
        }
    }

    private static @Nullable String comment(Node key) {
        if (key.getBlockComments() == null) return null;
        String text =
                key.getBlockComments().stream()
                        .map(line -> line.getValue().strip())
                        .filter(line -> !line.isEmpty())
                        .collect(Collectors.joining(" "));
        return text.isEmpty() ? null : text;
    }

    /** Converts a YAML node to its Java value. */
    private static final class Values extends SafeConstructor {

        Values() {
            super(new LoaderOptions());
        }

        Object of(Node node) {
            return constructDocument(node);
        }
    }
}
