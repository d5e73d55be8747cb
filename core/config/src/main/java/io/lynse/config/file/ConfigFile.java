package io.lynse.config.file;

import io.lynse.config.SettingsException;
import io.lynse.text.Spelling;
import io.lynse.text.TextFile;

import org.jspecify.annotations.Nullable;

import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The file named by {@code --config}. It is JSON if its name ends in {@code .json}, and INI
 * otherwise. Keys are the flag names with underscores, at the top level or in a {@code server}
 * section, which takes precedence. Other INI sections are ignored.
 *
 * @param warnings describe the parts of the file that have no effect
 */
public record ConfigFile(@Nullable Path path, Map<String, String> values, List<String> warnings) {

    public static final ConfigFile NONE = new ConfigFile(null, Map.of(), List.of());
    private static final String SECTION = "server";

    /** The keys whose absence opens a port or deletes data. */
    private static final Pattern PROTECTIVE_KEY =
            Pattern.compile(".*api_keys?(_file)?|tls_.*|retention");

    /**
     * Reads a config file.
     *
     * @throws SettingsException if the file is unreadable or malformed
     */
    public static ConfigFile read(Path path) {
        String text;
        try {
            text = TextFile.read(path);
        } catch (TextFile.UnreadableException e) {
            throw new SettingsException("config file " + e.getMessage());
        }
        return path.toString().toLowerCase(Locale.ROOT).endsWith(".json")
                ? json(path, text)
                : ini(path, text);
    }

    private static ConfigFile json(Path path, String text) {
        JsonNode root;
        try {
            root = JsonMapper.shared().readTree(text);
        } catch (JacksonException malformed) {
            var at = malformed.getLocation();
            throw new SettingsException(
                    "config file "
                            + path
                            + " is not JSON: "
                            + JsonMistakes.explain(text, malformed)
                                    .orElse(malformed.getOriginalMessage())
                            + (at == null
                                    ? ""
                                    : " (line "
                                            + at.getLineNr()
                                            + ", column "
                                            + at.getColumnNr()
                                            + ")"));
        }
        if (!(root instanceof ObjectNode top)) {
            throw new SettingsException("config file " + path + " must hold a JSON object");
        }
        var values = new LinkedHashMap<String, String>();
        put(path, top, values);
        if (top.get(SECTION) instanceof ObjectNode section) put(path, section, values);
        return new ConfigFile(path, values, JsonKeys.duplicateWarnings(text));
    }

    private static void put(Path path, ObjectNode from, Map<String, String> into) {
        from.forEachEntry((key, value) -> {
            if (value.isArray() && value.valueStream().allMatch(JsonNode::isValueNode)) {
                into.put(
                        key,
                        value.valueStream()
                                .map(JsonNode::asString)
                                .collect(Collectors.joining(",")));
            } else if (value.isValueNode()) {
                if (!value.isNull()) into.put(key, value.asString());
            } else if (!key.equals(SECTION)) {
                throw new SettingsException(
                        "config file "
                                + path
                                + ": key '"
                                + key
                                + "' must be a text, a number, a boolean or a list"
                                + (value.isObject()
                                        ? Spelling.suggestion(key, List.of(SECTION))
                                        : " of these"));
            }
        });
    }

    private static ConfigFile ini(Path path, String text) {
        var top = new LinkedHashMap<String, String>();
        var section = new LinkedHashMap<String, String>();
        Map<String, String> current = top;
        var warnings = new ArrayList<String>();
        String misspelledSection = null;
        int number = 0;
        for (String raw : text.lines().toList()) {
            number++;
            String line = raw.strip();
            if (line.isEmpty() || line.startsWith("#") || line.startsWith(";")) continue;
            if (line.startsWith("[")) {
                if (!line.endsWith("]")) {
                    throw new SettingsException(
                            "config file " + path + ", line " + number + ": expected [section]");
                }
                String name = line.substring(1, line.length() - 1);
                current = name.equals(SECTION) ? section : new LinkedHashMap<>();
                misspelledSection =
                        !name.equals(SECTION) && Spelling.isWithin(1, name, SECTION) ? line : null;
                if (!name.equals(SECTION)) {
                    warnings.add(
                            "unknown section "
                                    + line
                                    + " on line "
                                    + number
                                    + " is ignored"
                                    + Spelling.suggestion(name, List.of(SECTION)));
                }
                continue;
            }
            int equals = line.indexOf('=');
            if (equals < 1) {
                throw new SettingsException(
                        "config file "
                                + path
                                + ", line "
                                + number
                                + ": expected key = value"
                                + (line.startsWith("{")
                                        ? " (the name of a JSON file must end in .json)"
                                        : ""));
            }
            String key = line.substring(0, equals).strip();
            String value = line.substring(equals + 1).strip();
            if (misspelledSection != null && PROTECTIVE_KEY.matcher(key).matches()) {
                throw new SettingsException(
                        "config file %s, line %d: '%s' has no effect in section %s; rename the section to [server]"
                                .formatted(path, number, key, misspelledSection));
            }
            if (current.put(key, value) != null) {
                warnings.add(JsonKeys.duplicateWarning(key, number));
            }
            String extra = probablyUnintended(value);
            if (extra != null) {
                warnings.add("the value of '" + key + "' on line " + number + " includes " + extra);
            }
        }
        top.putAll(section);
        return new ConfigFile(path, top, warnings);
    }

    /**
     * INI values are literal, because an API key can contain any character. Some characters still
     * merit a warning.
     */
    private static @Nullable String probablyUnintended(String value) {
        if (value.matches("([\"']).*\\1")) return "its quotes; INI values are not quoted";
        if (value.matches(".*\\s[#;].*")) {
            return "the text after # or ;. Put a comment on its own line";
        }
        if (value.contains("\u00a0")) return "a non-breaking space";
        return null;
    }
}
