package io.lynse.config.yaml;

import io.lynse.config.SettingsException;
import io.lynse.config.definition.Definition;
import io.lynse.config.environment.Variables;
import io.lynse.config.settings.ClusterBlock;
import io.lynse.config.settings.ServerSettings;
import io.lynse.config.yaml.YamlFile.Entry;
import io.lynse.text.TextFile;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The validated configuration of {@code lynse server}. The environment overrides the file, and the
 * file overrides the defaults.
 *
 * @param flagDefaults the values for flags that are not on the command line, by flag name with
 *     underscores; may contain API keys
 * @param cluster the {@code cluster} block, or null for a single node
 * @param protections the protections that the settings ask for but may not provide
 * @param warnings one line for each ignored setting
 */
public record NodeConfig(
        Map<String, String> flagDefaults,
        @Nullable ClusterBlock cluster,
        List<Protection.Request> protections,
        List<String> warnings) {

    public NodeConfig {
        flagDefaults = Map.copyOf(flagDefaults);
        protections = List.copyOf(protections);
        warnings = List.copyOf(warnings);
    }

    /**
     * Reads the configuration.
     *
     * @param file the YAML file, or null if there is none
     * @param args the command line, whose flags can supply a setting
     * @param home the directory that {@code ~} stands for in {@code data_dir} and {@code
     *     snapshot_root}
     * @throws SettingsException if the file cannot be read, a name is misspelled or a value is
     *     invalid
     */
    public static NodeConfig read(
            @Nullable Path file, List<String> args, Map<String, String> environment, Path home) {
        if (file == null) return parse("configuration", "", args, environment, home);
        try {
            return parse(file.toString(), YamlFile.readText(file), args, environment, home);
        } catch (TextFile.UnreadableException unreadable) {
            throw new SettingsException("config file " + unreadable.getMessage());
        }
    }

    static NodeConfig parse(
            String name,
            String yaml,
            List<String> args,
            Map<String, String> environment,
            Path home) {
        YamlFile file = YamlFile.parse(name, yaml);
        var warnings = new ArrayList<>(file.warnings());
        warnings.addAll(checkVariableNames(file, args, environment));
        Map<Definition, String> values = validatedValues(file, environment, warnings);

        var flags = new HashMap<String, String>();
        values.forEach((setting, text) -> {
            if (!setting.flags().isEmpty())
                flags.put(setting.flags().getFirst().substring(2).replace('-', '_'), text);
        });
        var server =
                Definition.create(
                        ServerSettings.class, setting -> setting.parse(values.get(setting)));
        flags.put("host", server.listen().host());
        flags.put("port", String.valueOf(server.listen().port()));
        flags.put("data_dir", expandHome(server.dataDir(), home));
        flags.computeIfPresent("snapshot_root", (_, root) -> expandHome(root, home));

        boolean clustered =
                file.has("cluster")
                        || values.keySet().stream()
                                .anyMatch(key -> key.setting().section().equals("cluster"));
        for (String variable : ConfigKey.variables("api_key")) {
            if (environment.getOrDefault(variable, "unset").isBlank()) {
                warnings.add("environment variable " + variable + " is empty and is ignored");
            }
        }
        return new NodeConfig(
                flags,
                clustered ? cluster(name, values, file.warnings()) : null,
                protections(file, environment),
                warnings);
    }

    private static List<String> checkVariableNames(
            YamlFile file, List<String> args, Map<String, String> environment) {
        var others = new HashMap<>(environment);
        LynxDbKeys.PATHS.forEach(path -> others.remove(LynxDbKeys.variable(path)));
        var known = new ArrayList<String>();
        var supplied = new ArrayList<String>();
        var values = new ArrayList<>(args);
        for (ConfigKey key : ConfigKey.ALL) {
            known.addAll(ConfigKey.variables(key.path()));
            Entry entry = file.entries().get(key.path());
            if (entry != null) values.add(entry.text());
            String flag = Definition.flagOf(key.path());
            if (!key.rejectsNearMisses()
                    || (entry != null && !entry.text().isEmpty())
                    || args.stream()
                            .anyMatch(arg -> arg.equals(flag) || arg.startsWith(flag + "="))) {
                supplied.addAll(ConfigKey.variables(key.path()));
            }
        }
        return Variables.checkSpelling(others, known, supplied, values);
    }

    private static List<Protection.Request> protections(
            YamlFile file, Map<String, String> environment) {
        var requests = new ArrayList<Protection.Request>();
        for (ConfigKey key : ConfigKey.ALL) {
            Entry entry = file.entries().get(key.path());
            if (entry == null) continue;
            // A reference with a default, such as ${NAME:-}, can still turn out to be empty.
            if (!entry.text().isEmpty() && !entry.text().contains("${")) continue;
            String cause = entry.origin() + ": " + key.path() + " is empty";
            key.protection()
                    .ifPresent(
                            protection -> requests.add(new Protection.Request(protection, cause)));
        }
        for (String path : LynxDbKeys.PATHS) {
            Protection protection = LynxDbKeys.SWITCHES.get(path);
            if (protection == null) continue;
            Entry entry = lynxDbSetting(path, file, environment);
            // Without the switch, a certificate shows the intent.
            if (entry == null && protection == Protection.TLS) {
                entry = lynxDbSetting("tls.cert_file", file, environment);
            }
            if (entry == null || LynxDbKeys.isOff(entry.text())) continue;
            String cause =
                    entry.origin()
                            + ": Lynse ignores LynxDB's '"
                            + path.substring(0, path.lastIndexOf('.'))
                            + "' settings";
            requests.add(new Protection.Request(protection, cause));
        }
        return requests;
    }

    private static @Nullable Entry lynxDbSetting(
            String path, YamlFile file, Map<String, String> environment) {
        return overridden(
                file.lynxDbEntries().get(path),
                List.of(
                        LynxDbKeys.variable(path),
                        LynxDbKeys.variable(path).replace("LYNXDB_", "LYNSE_")),
                environment);
    }

    /** Returns the first of the variables that is set, or else the entry of the file. */
    private static @Nullable Entry overridden(
            @Nullable Entry entry, List<String> variables, Map<String, String> environment) {
        for (String variable : variables) {
            String text = environment.getOrDefault(variable, "").strip();
            if (!text.isEmpty() && !Variables.isServiceLink(variable, text)) {
                return new Entry(text, "environment variable " + variable);
            }
        }
        return entry;
    }

    private static String expandHome(String path, Path home) {
        return path.equals("~") || path.startsWith("~/") ? home + path.substring(1) : path;
    }

    private static Map<Definition, String> validatedValues(
            YamlFile file, Map<String, String> environment, List<String> warnings) {
        var values = new HashMap<Definition, String>();
        for (ConfigKey key : ConfigKey.ALL) {
            Entry entry =
                    overridden(
                            file.entries().get(key.path()),
                            ConfigKey.variables(key.path()),
                            environment);
            if (entry == null) continue;
            if (entry.text().isEmpty()) {
                if (!key.hasHarmfulDefault()) continue;
                throw new SettingsException(
                        entry.origin()
                                + ": "
                                + key.path()
                                + " is empty; set a value, or remove the key to use the default");
            }
            try {
                key.setting().checkYaml(entry.text());
            } catch (IllegalArgumentException invalid) {
                String problem = entry.origin() + ": " + key.path() + ": " + invalid.getMessage();
                if (!key.setting().setting().lenient()) throw new SettingsException(problem);
                warnings.add(problem + "; the setting is ignored");
                continue;
            }
            values.put(key.setting(), entry.text());
        }
        return values;
    }

    private static ClusterBlock cluster(
            String name, Map<Definition, String> values, List<String> unknownKeys) {
        for (Definition setting : Definition.of(ClusterBlock.class)) {
            String fix = setting.setting().required();
            if (fix.isEmpty() || values.containsKey(setting)) continue;
            // A misspelt or wrongly indented key is the likely cause.
            String hint = unknownKeys.isEmpty() ? "" : ". See " + unknownKeys.getFirst();
            throw new SettingsException(
                    name + ": " + setting.yamlKey() + " is missing; " + fix + hint);
        }
        return Definition.create(ClusterBlock.class, setting -> setting.parse(values.get(setting)));
    }

    /** Omits the flags, because they may contain API keys. */
    @Override
    public String toString() {
        return "NodeConfig[cluster=" + cluster + "]";
    }
}
