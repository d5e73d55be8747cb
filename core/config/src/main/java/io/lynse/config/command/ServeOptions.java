package io.lynse.config.command;

import io.lynse.config.SettingsException;
import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Service;
import io.lynse.config.definition.Syntax;
import io.lynse.config.file.ConfigFile;
import io.lynse.config.settings.AllSettings;
import io.lynse.config.settings.LoggingSettings;
import io.lynse.config.settings.ProcessSettings;
import io.lynse.config.settings.QdrantSettings;
import io.lynse.config.settings.RestoreSettings;
import io.lynse.config.settings.StoreSettings;
import io.lynse.config.settings.TlsSettings;
import io.lynse.objectstore.store.ObjectStoreSettings;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.util.unit.DataSize;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Spec;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * A picocli mixin with a flag for each setting of a service. A command that uses it starts through
 * {@link ServeCommand#run}.
 *
 * <p>The order of precedence is: command line, environment, {@code --config} file, default.
 */
public final class ServeOptions {

    private final Map<Definition, OptionSpec> options = new LinkedHashMap<>();
    private OptionSources sources = new OptionSources(Map.of(), ConfigFile.NONE, false);

    /** Creates the flags that all services share. */
    public ServeOptions() {
        this(List.of(Service.values()));
    }

    public ServeOptions(Service service) {
        this(List.of(service));
    }

    private ServeOptions(List<Service> services) {
        for (Definition setting : AllSettings.DEFINITIONS) {
            if (!setting.flags().isEmpty() && services.stream().allMatch(setting::appliesTo)) {
                options.put(setting, Flags.of(setting));
            }
        }
    }

    /** Picocli calls this method when it reads the mixin. */
    @Spec
    void addFlags(CommandSpec mixin) {
        options.values().forEach(mixin::addOption);
        Flags.helpAndVersion().forEach(mixin::addOption);
    }

    /**
     * Returns a record of settings that all have a flag. The flags of other services have their
     * defaults.
     *
     * @throws SettingsException if a value is invalid
     */
    public <R extends Record> R get(Class<R> group) {
        return Definition.create(group, this::value);
    }

    public ProcessSettings process() {
        return get(ProcessSettings.class);
    }

    public @Nullable String apiKey() {
        return option("--api-key").getValue();
    }

    public List<String> acceptedApiKeys() {
        List<String> keys = option("--accepted-api-keys").getValue();
        return keys == null ? List.of() : keys;
    }

    public Optional<Path> apiKeysFile() {
        Path file = option("--api-keys-file").getValue();
        return Optional.ofNullable(file).filter(path -> !path.toString().isEmpty());
    }

    /** Returns whether the command line, a variable or the file sets a flag that takes a value. */
    public boolean isSet(String flag) {
        return option(flag).getValue() != null;
    }

    /**
     * Returns the location of the object store, for use before the application starts.
     *
     * @throws SettingsException if a flag has an invalid value
     */
    public Optional<ObjectStoreSettings> objectStore() {
        try {
            return get(StoreSettings.class).location();
        } catch (IllegalArgumentException invalid) {
            throw new SettingsException(String.valueOf(invalid.getMessage()));
        }
    }

    /**
     * Validates the values. It reads no file.
     *
     * @throws SettingsException if a flag has an invalid value
     */
    void check(OptionSources parsedSources) {
        sources = parsedSources;
        var _ = springProperties();
        var _ = get(RestoreSettings.class);
        var _ = objectStore();
        var _ = get(TlsSettings.class);
        if (get(QdrantSettings.class).uses(process().port())) {
            throw new SettingsException(
                    "--qdrant-http-port and --qdrant-grpc-port must differ from the HTTP port, "
                            + process().port());
        }
    }

    /** Returns these settings as Spring properties. */
    public Map<String, Object> springProperties() {
        var properties = new LinkedHashMap<>(process().springProperties());
        properties.putAll(get(LoggingSettings.class).springProperties());
        for (Definition setting : AllSettings.DEFINITIONS) {
            OptionSpec option = options.get(setting);
            if (setting.flags().isEmpty()) convertUnit(setting, properties);
            if (option == null || (sources.isLenient(option) && !sources.supplies(option)))
                continue;
            Object value = value(setting);
            String property = setting.property();
            if (property == null || value == null) continue;
            // Without a value or a default, the property stays open to Spring's own sources.
            boolean isUnset = isEmpty(value) ? !clearsVariable(setting) : value.equals(false);
            if (setting.defaultValue() == null && isUnset) continue;
            properties.put(property, setting.syntax().toSpring(value));
        }
        return properties;
    }

    /**
     * Lets a property have the units of the flags. A text that Spring accepts keeps its meaning.
     */
    private void convertUnit(Definition setting, Map<String, Object> properties) {
        String property = setting.property();
        String text = property == null ? "" : sources.property(property).orElse("").strip();
        if (property == null || text.isEmpty()) return;
        try {
            if (setting.syntax() == Syntax.SIZE) DataSize.parse(text);
            if (setting.syntax() == Syntax.DURATION) DurationStyle.detectAndParse(text);
        } catch (IllegalArgumentException unknownToSpring) {
            try {
                Object value = setting.parse(text);
                if (value != null) properties.put(property, setting.syntax().toSpring(value));
            } catch (SettingsException invalid) {
                // Spring reports the value if this process reads the property.
            }
        }
    }

    /** Returns one line for each setting that has no effect or a suspicious value. */
    public List<String> warnings(Layout layout) {
        var given = new HashMap<Definition, String>();
        for (Definition setting : AllSettings.DEFINITIONS) {
            givenText(setting)
                    .filter(text -> !text.isEmpty())
                    .ifPresent(text -> given.put(setting, text));
        }
        var warnings = new ArrayList<>(new SettingWarnings(layout, given).all());
        Map<String, Object> properties = springProperties();
        options.forEach((setting, option) -> {
            String property = setting.property();
            if (property != null
                    && properties.containsKey(property)
                    && !sources.supplies(option)
                    && sources.property(property).isPresent()) {
                warnings.add(
                        "%s (%s) has no effect; use %s"
                                .formatted(
                                        property,
                                        Definition.variableOf(property),
                                        option.longestName()));
            }
        });
        return warnings;
    }

    private Optional<String> givenText(Definition setting) {
        OptionSpec option = options.get(setting);
        if (option == null) {
            // LYNSE_DATA_DIR belongs to both a flag and a YAML key.
            boolean isOwn =
                    options.keySet().stream()
                            .allMatch(other ->
                                    Collections.disjoint(other.variables(), setting.variables()));
            return isOwn ? sources.withoutFlag(setting) : Optional.empty();
        }
        Object value = sources.supplies(option) ? option.getValue() : null;
        if (value instanceof List<?> items)
            return Optional.of(
                    items.stream().map(String::valueOf).collect(Collectors.joining(",")));
        if (setting.syntax() == Syntax.SWITCH && Boolean.FALSE.equals(value))
            return Optional.empty();
        return Optional.ofNullable(value).map(Object::toString);
    }

    /** Returns the text of each flag's effective value, without secrets. It is empty if unset. */
    public Map<Definition, String> printableValues() {
        var texts = new LinkedHashMap<Definition, String>();
        options.forEach((setting, option) -> {
            Object value = option.getValue();
            if (value == null && setting.setting().defaultText().isEmpty()) {
                value = setting.defaultValue();
                if (value != null && setting.syntax() == Syntax.SECONDS) {
                    value = Double.valueOf(value.toString());
                }
            }
            String text = value == null || isEmpty(value) ? "" : value.toString();
            // A URL can contain a password or a token.
            boolean hides = setting.setting().secret() || text.matches("\\w+://.*[@?].*");
            texts.put(setting, hides && !text.isEmpty() ? "(set, not shown)" : text);
        });
        return texts;
    }

    /**
     * Returns whether an empty value was given for a property that Spring also reads from the
     * setting's variable. If the property were left out, the variable would override the flag.
     */
    private boolean clearsVariable(Definition setting) {
        OptionSpec option = options.get(setting);
        String property = setting.property();
        if (option == null || option.getValue() == null || property == null) return false;
        return setting.allVariables().contains(Definition.variableOf(property));
    }

    private static boolean isEmpty(Object value) {
        return value.toString().isEmpty() || value.equals(List.of());
    }

    private @Nullable Object value(Definition setting) {
        OptionSpec option = options.get(setting);
        if (setting.flags().isEmpty())
            throw new IllegalStateException(setting.field() + " has no flag");
        Object given = option == null ? null : option.getValue();
        return setting.parse(given);
    }

    private OptionSpec option(String flag) {
        return options.values().stream()
                .filter(option -> option.longestName().equals(flag))
                .findFirst()
                .orElseThrow();
    }
}
