package io.lynse.config.yaml;

import io.lynse.config.definition.Definition;
import io.lynse.config.settings.AllSettings;

import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/** A key of the YAML file. */
record ConfigKey(String path, Definition setting) {

    static final List<ConfigKey> ALL =
            AllSettings.DEFINITIONS.stream()
                    .flatMap(
                            setting ->
                                    Stream.ofNullable(setting.yamlKey())
                                            .map(path -> new ConfigKey(path, setting)))
                    .toList();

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
}
