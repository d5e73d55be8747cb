package io.lynse.config.yaml;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Service;
import io.lynse.config.settings.AllSettings;
import io.lynse.text.Spelling;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Decides which setting an unknown key of the YAML file was meant to be. */
final class NearMisses {

    private static final List<String> KEYS =
            ConfigKey.ALL.stream()
                    .filter(ConfigKey::rejectsNearMisses)
                    .map(ConfigKey::path)
                    .toList();

    private static final List<String> SECTIONS =
            KEYS.stream()
                    .filter(path -> path.contains("."))
                    .map(path -> path.substring(0, path.lastIndexOf('.')))
                    .flatMap(path -> Stream.of(path, path.replaceFirst("\\..*", "")))
                    .distinct()
                    .toList();

    /** Words of other products for settings whose absence opens a port or loses data. */
    private static final List<Map.Entry<String, List<String>>> SYNONYMS =
            List.of(
                    Map.entry(
                            "api_key",
                            List.of(
                                    "auth",
                                    "authentication",
                                    "auth_key",
                                    "auth_token",
                                    "api_token",
                                    "token",
                                    "password")),
                    Map.entry(
                            "tls_certificate",
                            List.of(
                                    "tls",
                                    "ssl",
                                    "https",
                                    "tls_enabled",
                                    "cert_file",
                                    "tls_cert_file",
                                    "certificate")),
                    Map.entry(
                            "tls_private_key",
                            List.of("tls_key", "key_file", "tls_key_file", "private_key")),
                    Map.entry("tls_authority", List.of("tls_ca", "ca_file", "tls_ca_file")),
                    Map.entry("data_dir", List.of("data_path")));

    private NearMisses() {}

    /**
     * Returns the full path of the intended key or section, or empty if the key resembles none.
     *
     * @param prefix the section that contains the key, with a final dot, or an empty string
     */
    static Optional<String> intended(String prefix, String unknown) {
        String path = (prefix + unknown).replaceFirst("(?i)^(--|lynse[_.]|lynxdb[_.])", "");
        String name = lastName(path);
        return first(KEYS, key -> Spelling.isWithin(0, path, key))
                .or(() -> first(KEYS, key -> Spelling.isWithin(0, name, lastName(key))))
                .or(() -> first(KEYS, key -> Spelling.isWithin(1, path, key)))
                .or(() ->
                        first(
                                SECTIONS,
                                section ->
                                        Spelling.isWithin(
                                                lastName(section).length() < 7 ? 1 : 2,
                                                name,
                                                lastName(section))))
                .or(() -> synonym(name))
                .or(() -> similarKey(name))
                // Whatever else these two sections contain was meant to protect the node.
                .or(() ->
                        path.matches("(auth|tls)\\..*")
                                ? synonym(path.replaceFirst("\\..*", ""))
                                : Optional.empty());
    }

    /** Returns the advice for an ignored key, to append to its warning, or an empty string. */
    static String hint(String path) {
        for (Definition setting : AllSettings.DEFINITIONS) {
            if (setting.yamlKey() != null || setting.allVariables().isEmpty()) continue;
            String variable = setting.allVariables().getFirst();
            if (setting.flags().contains(Definition.flagOf(path))
                    || ConfigKey.variables(path).contains(variable)) {
                return setting.appliesTo(Service.NODE)
                        ? "; set the variable " + variable
                        : "; it applies only to lynse serve";
            }
        }
        return Spelling.suggestion(
                lastName(path),
                ConfigKey.ALL.stream()
                        .filter(key -> !key.rejectsNearMisses())
                        .map(ConfigKey::path)
                        .toList());
    }

    /** Describes a key or section and its place, such as {@code 'seeds' under 'cluster'}. */
    static String describe(String path) {
        int dot = path.lastIndexOf('.');
        return dot < 0
                ? "'" + path + "' at the top level"
                : "'%s', which is '%s' under '%s'"
                        .formatted(path, lastName(path), path.substring(0, dot));
    }

    private static Optional<String> synonym(String name) {
        return SYNONYMS.stream()
                .filter(words -> words.getValue().stream().anyMatch(word -> isTypoOf(name, word)))
                .map(Map.Entry::getKey)
                .findFirst();
    }

    /** Some unrelated words are one edit away, such as {@code http} from {@code https}. */
    private static boolean isTypoOf(String name, String word) {
        if (name.matches("(?i)ttl|http")) return false;
        return Spelling.isWithin(1, name, word);
    }

    private static Optional<String> similarKey(String name) {
        return Spelling.closest(name, KEYS.stream().map(NearMisses::lastName).toList())
                .flatMap(similar -> first(KEYS, key -> lastName(key).equals(similar)));
    }

    private static Optional<String> first(List<String> paths, Predicate<String> matches) {
        return paths.stream().filter(matches).findFirst();
    }

    private static String lastName(String path) {
        return path.substring(path.lastIndexOf('.') + 1);
    }
}
