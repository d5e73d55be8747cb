package io.lynse.node.config;

import io.lynse.http.app.SettingsException;
import io.lynse.http.text.Spelling;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.io.StringReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The keys of one YAML document, with their values as text.
 *
 * <p>The reader stops at SnakeYAML's node tree and constructs no objects. Values therefore keep
 * their spelling: YAML 1.1 would turn {@code node_id: 010} into 8, and {@code zone: no} into false.
 */
final class YamlFile {

    /**
     * The value of a key.
     *
     * @param text the value; the items of a list are joined by commas
     * @param origin the file and line, or the environment variable, for error messages
     */
    record Entry(String text, String origin) {}

    private final String name;
    private final Map<ConfigKey, Entry> entries = new EnumMap<>(ConfigKey.class);
    private final Map<String, Integer> lineByPath = new HashMap<>();
    private final List<String> warnings = new ArrayList<>();

    private YamlFile(String name) {
        this.name = name;
    }

    /**
     * Parses a document.
     *
     * @param name the file's name, for messages
     * @throws SettingsException if the syntax is invalid, a key is repeated, or a value has the
     *     wrong shape
     */
    static YamlFile parse(String name, String text) {
        var file = new YamlFile(name);
        var options = new LoaderOptions();
        options.setMergeOnCompose(true);
        try {
            Node root = new Yaml(new SafeConstructor(options)).compose(new StringReader(text));
            if (root != null) file.readSection("", root);
        } catch (MarkedYAMLException invalid) {
            // The exception's own message quotes the line, which may contain a secret.
            var mark = invalid.getProblemMark();
            throw new SettingsException(
                    name
                            + (mark == null ? "" : ", line " + (mark.getLine() + 1))
                            + ": invalid YAML: "
                            + invalid.getProblem()
                            + ". Check the quotes, and indent with spaces.");
        } catch (YAMLException invalid) {
            throw new SettingsException(name + ": invalid YAML: " + invalid.getMessage());
        }
        return file;
    }

    Map<ConfigKey, Entry> entries() {
        return entries;
    }

    List<String> warnings() {
        return warnings;
    }

    /** Returns whether the document has a key or section, even an empty one. */
    boolean has(String path) {
        return lineByPath.containsKey(path);
    }

    private void readSection(String prefix, Node section) {
        if (section.getTag().equals(Tag.NULL)) return;
        if (!(section instanceof MappingNode mapping)) {
            String subject =
                    prefix.isEmpty() ? "the file" : prefix.substring(0, prefix.length() - 1);
            throw error(section, subject + " must contain lines of the form 'key: value'");
        }
        for (NodeTuple pair : mapping.getValue()) {
            if (!(pair.getKeyNode() instanceof ScalarNode keyNode)) {
                throw error(pair.getKeyNode(), "a key must be a plain name");
            }
            String path = prefix + keyNode.getValue();
            Integer firstLine = lineByPath.putIfAbsent(path, line(keyNode));
            if (firstLine != null) {
                throw error(
                        keyNode,
                        "duplicate key '"
                                + path
                                + "', first set on line "
                                + firstLine
                                + "; remove one of them");
            }
            Optional<ConfigKey> key = ConfigKey.at(path);
            if (key.isPresent()) {
                String text = text(key.get(), pair.getValueNode());
                if (!text.isEmpty()) entries.put(key.get(), new Entry(text, origin(keyNode)));
            } else if (ConfigKey.isSection(path)) {
                readSection(path + ".", pair.getValueNode());
            } else {
                warnings.add(
                        origin(keyNode)
                                + ": unknown key '"
                                + path
                                + "' is ignored"
                                + suggestion(prefix, keyNode.getValue()));
            }
        }
    }

    private String text(ConfigKey key, Node value) {
        if (value instanceof ScalarNode scalar) return text(scalar);
        if (!key.isList()) {
            throw error(value, key.path + " takes a single value, not a list or a section");
        }
        if (value instanceof SequenceNode list
                && list.getValue().stream().allMatch(ScalarNode.class::isInstance)) {
            return list.getValue().stream()
                    .map(item -> text((ScalarNode) item))
                    .collect(Collectors.joining(","));
        }
        throw error(value, key.path + " takes a list of plain values; put each value in quotes");
    }

    private static String text(ScalarNode scalar) {
        return scalar.getTag().equals(Tag.NULL) ? "" : scalar.getValue().strip();
    }

    /**
     * Suggests the section of a key that is indented wrongly, or else a similar key of the same
     * section.
     */
    private static String suggestion(String prefix, String unknown) {
        List<String> paths = Arrays.stream(ConfigKey.values()).map(key -> key.path).toList();
        for (String path : paths) {
            if (path.equals(unknown) || path.endsWith("." + unknown)) {
                return " (did you mean '" + path + "'? Check the indentation.)";
            }
        }
        return Spelling.suggestion(
                unknown,
                paths.stream()
                        .filter(path -> path.startsWith(prefix))
                        .map(path -> path.substring(prefix.length()).replaceFirst("\\..*", ""))
                        .toList());
    }

    private SettingsException error(Node at, String message) {
        return new SettingsException(origin(at) + ": " + message);
    }

    private String origin(Node node) {
        return name + ", line " + line(node);
    }

    private static int line(Node node) {
        return node.getStartMark().getLine() + 1;
    }
}
