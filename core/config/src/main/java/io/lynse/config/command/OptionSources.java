package io.lynse.config.command;

import io.lynse.config.SettingsException;
import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Env;
import io.lynse.config.definition.Setting;
import io.lynse.config.environment.Variables;
import io.lynse.config.file.ConfigFile;
import io.lynse.config.settings.AllSettings;
import io.lynse.config.settings.CoordinationSettings;
import io.lynse.text.Spelling;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.ParseResult;

import java.lang.reflect.Field;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Supplies the value of an option that is not on the command line. It tries the option's
 * environment variables (see {@link Env}), then the {@code --config} file, and otherwise keeps the
 * default. It records the source of each value for error messages.
 */
final class OptionSources implements IDefaultValueProvider {

    private static final String CONFIG = "--config";

    private final Map<String, String> environment;
    private final ConfigFile file;

    /** Whether the reader of the YAML file has already merged the variables into its values. */
    private final boolean isYaml;

    private final Set<String> matchedFlags = new HashSet<>();
    private final Map<String, String> origins = new HashMap<>();
    private final Map<String, String> unresolvedByFlag = new TreeMap<>();

    OptionSources(Map<String, String> environment, ConfigFile file, boolean isYaml) {
        this.isYaml = isYaml;
        this.environment = environment;
        this.file = file;
    }

    /**
     * Finds {@code --config} before parsing, because picocli requests default values before it
     * reads the arguments.
     */
    static OptionSources of(List<String> args, Map<String, String> environment) {
        return of(
                args,
                environment,
                path -> path == null ? ConfigFile.NONE : ConfigFile.read(path),
                false);
    }

    /**
     * Like {@link #of(List, Map)}, with a reader that gets null if there is no {@code --config}.
     */
    static OptionSources of(
            List<String> args,
            Map<String, String> environment,
            Function<@Nullable Path, ConfigFile> reader,
            boolean isYaml) {
        Path path = null;
        for (int i = 0; i < args.size(); i++) {
            String arg = args.get(i);
            if (arg.startsWith(CONFIG + "=")) {
                path = Path.of(arg.substring(CONFIG.length() + 1));
            } else if (arg.equals(CONFIG) && i + 1 < args.size()) path = Path.of(args.get(i + 1));
        }
        return new OptionSources(environment, reader.apply(path), isYaml);
    }

    @Override
    public @Nullable String defaultValue(ArgSpec arg) {
        if (!(arg instanceof OptionSpec option)) return null;
        for (String variable : isLenient(option) ? List.<String>of() : variables(option)) {
            String value = variable(variable).orElse(null);
            if (value != null) return from("environment variable " + variable, option, value);
        }
        for (String key : keys(option)) {
            String value = file.values().get(key);
            if (value != null) {
                String source = file.path() == null ? "" : "config file " + file.path() + ", ";
                return from(source + "key '" + key + "'", option, value);
            }
        }
        return null;
    }

    boolean isYaml() {
        return isYaml;
    }

    /** Returns whether {@link Setting#lenient} applies to the option in this command. */
    boolean isLenient(OptionSpec option) {
        return isYaml && setting(option).filter(setting -> setting.setting().lenient()).isPresent();
    }

    private static Optional<Definition> setting(OptionSpec option) {
        return AllSettings.DEFINITIONS.stream()
                .filter(setting -> setting.field().equals(option.userObject()))
                .findFirst();
    }

    /** Returns whether the command line, a variable or the file sets the option. */
    boolean supplies(OptionSpec option) {
        return origins.containsKey(option.longestName())
                || matchedFlags.contains(option.longestName());
    }

    private Optional<String> variable(String name) {
        return Optional.ofNullable(environment.get(name))
                .filter(value -> !value.isBlank() && !Variables.isServiceLink(name, value));
    }

    /** Returns the text that Spring finds for a property. */
    Optional<String> property(String name) {
        return Optional.ofNullable(System.getProperty(name))
                .or(() -> variable(Definition.variableOf(name)));
    }

    /** Returns the text of a setting for which the command has no flag. */
    Optional<String> withoutFlag(Definition setting) {
        return Optional.ofNullable(setting.property())
                .flatMap(this::property)
                .or(() ->
                        variables(setting).stream()
                                .flatMap(name -> variable(name).stream())
                                .findFirst())
                .or(() ->
                        keys(setting.flags()).stream()
                                .map(file.values()::get)
                                .filter(Objects::nonNull)
                                .findFirst());
    }

    static List<String> variables(Definition setting) {
        return setting.flags().contains("--metadata-owners")
                ? List.of(CoordinationSettings.OWNERS_VARIABLE)
                : setting.allVariables();
    }

    void recordFlags(ParseResult parsed) {
        parsed.matchedOptions().forEach(option -> matchedFlags.add(option.longestName()));
    }

    /**
     * Returns the source of the option's value as a prefix for an error message, or an empty string
     * for the command line.
     */
    String origin(@Nullable ArgSpec arg) {
        return arg instanceof OptionSpec option && origins.containsKey(option.longestName())
                ? origins.get(option.longestName()) + ": "
                : "";
    }

    /**
     * Checks the keys of the config file.
     *
     * @throws SettingsException if a key is used by neither this command nor the other server role
     */
    void checkKeys(List<OptionSpec> options) {
        var known = new HashSet<String>();
        // The keys of other services are tolerated, so that all roles can share one file.
        AllSettings.DEFINITIONS.forEach(setting -> known.addAll(keys(setting.flags())));
        options.forEach(option -> known.addAll(keys(option)));
        String unknown =
                file.values().keySet().stream()
                        .filter(key -> !known.contains(key))
                        .map(key -> "unknown key '" + key + "'" + Spelling.suggestion(key, known))
                        .collect(Collectors.joining(", "));
        if (unknown.isEmpty()) return;
        throw new SettingsException(
                "config file "
                        + file.path()
                        + ": "
                        + unknown
                        + "; keys are flag names with underscores");
    }

    /**
     * Checks the environment.
     *
     * @return a warning for each misspelled variable whose option is set by the file or a flag
     * @throws SettingsException if a variable is misspelled, or if a value refers to a missing one
     */
    List<String> checkVariables(ParseResult parsed) {
        var known = new ArrayList<String>();
        var supplied = new HashSet<String>();
        for (OptionSpec option : parsed.commandSpec().options()) {
            known.addAll(variables(option));
            // The reader of the YAML file has already checked the variables of its keys.
            if (parsed.hasMatchedOption(option)
                    || isInFile(option)
                    || setting(option)
                            .filter(setting -> isYaml && setting.yamlKey() != null)
                            .isPresent()) supplied.addAll(variables(option));
        }
        var values = new ArrayList<>(file.values().values());
        values.addAll(parsed.expandedArgs());
        List<String> warnings = Variables.checkSpelling(environment, known, supplied, values);
        unresolvedByFlag.forEach((flag, problem) -> {
            if (!parsed.hasMatchedOption(flag)) throw new SettingsException(problem);
        });
        return warnings;
    }

    private boolean isInFile(OptionSpec option) {
        return keys(option).stream()
                .anyMatch(key -> !file.values().getOrDefault(key, "").isBlank());
    }

    List<String> warnings() {
        return file.warnings().stream()
                .map(warning -> "config file " + file.path() + ": " + warning)
                .toList();
    }

    private String from(String origin, OptionSpec option, String value) {
        origins.put(option.longestName(), origin);
        Variables.unresolvedReference(value, environment)
                .ifPresent(problem ->
                        unresolvedByFlag.put(option.longestName(), origin + ": " + problem));
        if (option.type() != Boolean.class && option.type() != boolean.class) return value;
        return switch (value.strip().toLowerCase(Locale.ROOT)) {
            case "1", "yes", "on" -> "true";
            case "0", "no", "off" -> "false";
            default -> value;
        };
    }

    static List<String> variables(OptionSpec option) {
        if (!(option.userObject() instanceof Field field)) return List.of();
        Env env = field.getAnnotation(Env.class);
        return env == null ? List.of() : List.of(env.value());
    }

    private static List<String> keys(OptionSpec option) {
        return option.versionHelp() ? List.of() : keys(List.of(option.names()));
    }

    private static List<String> keys(List<String> flags) {
        return flags.stream()
                .filter(name -> name.startsWith("--"))
                .map(name -> name.substring(2).replace('-', '_'))
                .toList();
    }
}
