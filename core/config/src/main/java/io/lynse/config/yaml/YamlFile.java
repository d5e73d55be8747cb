package io.lynse.config.yaml;

import io.lynse.config.SettingsException;
import io.lynse.text.TextFile;

import org.yaml.snakeyaml.LoaderOptions;
import org.yaml.snakeyaml.Yaml;
import org.yaml.snakeyaml.constructor.SafeConstructor;
import org.yaml.snakeyaml.error.MarkedYAMLException;
import org.yaml.snakeyaml.error.YAMLException;
import org.yaml.snakeyaml.events.Event;
import org.yaml.snakeyaml.events.ScalarEvent;
import org.yaml.snakeyaml.nodes.MappingNode;
import org.yaml.snakeyaml.nodes.Node;
import org.yaml.snakeyaml.nodes.NodeTuple;
import org.yaml.snakeyaml.nodes.ScalarNode;
import org.yaml.snakeyaml.nodes.SequenceNode;
import org.yaml.snakeyaml.nodes.Tag;

import java.io.StringReader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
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
    private final Map<String, Entry> entries = new HashMap<>();
    private final Map<String, Integer> lineByPath = new HashMap<>();
    private final Map<String, Entry> lynxDbEntries = new HashMap<>();
    private final List<UnknownKey> unknownKeys = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    /** An alias can make a node appear in several places, and even inside itself. */
    private final Set<Node> usedKeys = Collections.newSetFromMap(new IdentityHashMap<>());

    private final Set<Node> searchedValues = Collections.newSetFromMap(new IdentityHashMap<>());

    private record UnknownKey(String prefix, ScalarNode key) {}

    private YamlFile(String name) {
        this.name = name;
    }

    /**
     * Returns the text of a file. Only its comments may be in another encoding, such as Latin-1.
     */
    static String readText(Path file) throws TextFile.UnreadableException {
        try {
            return TextFile.read(file);
        } catch (TextFile.UnreadableException unreadable) {
            // A pipe cannot be read twice.
            if (!Files.isRegularFile(file)) throw unreadable;
            String text = TextFile.readLeniently(file);
            try {
                for (Event event : new Yaml().parse(new StringReader(text))) {
                    if (event instanceof ScalarEvent scalar && scalar.getValue().contains("\uFFFD"))
                        throw unreadable;
                }
            } catch (YAMLException malformed) {
                throw unreadable;
            }
            return text;
        }
    }

    /**
     * Parses a document.
     *
     * @param name the file's name, for messages
     * @throws SettingsException if the syntax is invalid, a key is repeated, misspelled or
     *     misplaced, or a value has the wrong shape
     */
    static YamlFile parse(String name, String text) {
        var file = new YamlFile(name);
        var options = new LoaderOptions();
        options.setMergeOnCompose(true);
        try {
            var yaml = new Yaml(new SafeConstructor(options));
            var documents = new ArrayList<Node>();
            yaml.composeAll(new StringReader(text)).forEach(documents::add);
            documents.removeIf(root -> root.getTag().equals(Tag.NULL));
            if (documents.size() > 1) {
                throw file.error(
                        documents.get(1),
                        "a second YAML document begins; remove the '---' before it");
            }
            if (!documents.isEmpty()) file.readSection("", documents.getFirst());
        } catch (MarkedYAMLException invalid) {
            // The exception's own message quotes the line, which may contain a secret.
            var mark = invalid.getProblemMark();
            throw new SettingsException(
                    name
                            + (mark == null ? "" : ", line " + (mark.getLine() + 1))
                            + ": invalid YAML: "
                            + String.valueOf(invalid.getProblem())
                                    .replaceFirst(
                                            "(undefined alias|tag is not allowed|undefined tag"
                                                    + " handle).*",
                                            "$1")
                            + ". Check the quotes, and indent with spaces.");
        } catch (YAMLException invalid) {
            throw new SettingsException(name + ": invalid YAML: " + invalid.getMessage());
        }
        file.rejectNearMisses();
        return file;
    }

    /** Returns the keys of Lynse by path, including those with an empty value. */
    Map<String, Entry> entries() {
        return entries;
    }

    /** Returns the keys that only LynxDB has, by path. */
    Map<String, Entry> lynxDbEntries() {
        return lynxDbEntries;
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
                                + printable(path)
                                + "', first set on line "
                                + firstLine
                                + "; remove one of them");
            }
            readKey(prefix, keyNode, pair.getValueNode());
        }
    }

    private void readKey(String prefix, ScalarNode keyNode, Node value) {
        String path = prefix + keyNode.getValue();
        Optional<ConfigKey> key = ConfigKey.at(path);
        if (key.isPresent()) {
            entries.put(path, new Entry(text(key.get(), value), origin(keyNode)));
        } else if (ConfigKey.isSection(path)
                || (LynxDbKeys.isSection(path)
                        && (value instanceof MappingNode || value.getTag().equals(Tag.NULL)))) {
            readSection(path + ".", value);
        } else if (LynxDbKeys.isKey(path)) {
            readLynxDbKey(path, keyNode, value);
        } else if (LynxDbKeys.SWITCHES.containsKey(path + ".enabled")) {
            readLynxDbKey(path + ".enabled", keyNode, value); // as in "tls: true"
        } else {
            unknownKeys.add(new UnknownKey(prefix, keyNode));
            searchIgnoredValue(path, value);
            // In {api_key: a,b} the second part of the value is a key without a value.
            String subject =
                    value.getTag().equals(Tag.NULL)
                            ? "without a value"
                            : "'" + printable(path) + "'";
            warnings.add(
                    origin(keyNode)
                            + ": unknown key "
                            + subject
                            + " is ignored"
                            + NearMisses.hint(printable(path)));
            return;
        }
        usedKeys.add(keyNode);
    }

    private void readLynxDbKey(String path, ScalarNode keyNode, Node value) {
        String text = value instanceof ScalarNode scalar ? text(scalar) : value.getNodeId().name();
        lynxDbEntries.put(path, new Entry(text, origin(keyNode)));
        searchIgnoredValue(path, value);
        warnings.add(origin(keyNode) + ": LynxDB's key '" + path + "' is ignored");
    }

    /** Collects the keys below an ignored one, because they may be indented too far. */
    private void searchIgnoredValue(String path, Node value) {
        if (!searchedValues.add(value)) return;
        if (value instanceof SequenceNode list) {
            list.getValue().forEach(item -> searchIgnoredValue(path, item));
        } else if (value instanceof MappingNode mapping) {
            for (NodeTuple pair : mapping.getValue()) {
                if (!(pair.getKeyNode() instanceof ScalarNode key)) continue;
                unknownKeys.add(new UnknownKey(path + ".", key));
                searchIgnoredValue(path + "." + key.getValue(), pair.getValueNode());
            }
        }
    }

    private void rejectNearMisses() {
        for (UnknownKey unknown : unknownKeys) {
            if (usedKeys.contains(unknown.key())) continue;
            String typed = unknown.key().getValue();
            Optional<String> intended = NearMisses.intended(unknown.prefix(), printable(typed));
            if (intended.isEmpty()) continue;
            throw error(
                    unknown.key(),
                    "unknown key '%s' (did you mean %s?); correct its spelling and indentation, or remove it"
                            .formatted(
                                    printable(unknown.prefix() + typed),
                                    NearMisses.describe(intended.get())));
        }
    }

    /** Removes the value from a key such as {@code api_key:secret}, which lacks the space. */
    private static String printable(String key) {
        return key.replaceFirst("(?s)\\s*[:=].*", "");
    }

    private String text(ConfigKey key, Node value) {
        if (!value.getTag().startsWith(Tag.PREFIX)) {
            throw error(
                    value,
                    key.path()
                            + " has a YAML tag, which is not supported; if the value starts with"
                            + " '!', put it in quotes");
        }
        if (value instanceof ScalarNode scalar) {
            if (!key.isList()
                    && scalar.isPlain()
                    && scalar.getEndMark().getLine() > scalar.getStartMark().getLine()) {
                throw error(
                        value,
                        key.path()
                                + " continues on the next line; check the indentation and the space"
                                + " after each colon");
            }
            return text(scalar);
        }
        if (!key.isList()) {
            throw error(value, key.path() + " takes a single value, not a list or a section");
        }
        if (value instanceof SequenceNode list
                && list.getValue().stream().allMatch(ScalarNode.class::isInstance)) {
            return list.getValue().stream()
                    .map(item -> text((ScalarNode) item))
                    .collect(Collectors.joining(","));
        }
        throw error(value, key.path() + " takes a list of plain values; put each value in quotes");
    }

    private static String text(ScalarNode scalar) {
        return scalar.getTag().equals(Tag.NULL) ? "" : scalar.getValue().strip();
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
