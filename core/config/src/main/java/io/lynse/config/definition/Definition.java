package io.lynse.config.definition;

import io.lynse.config.SettingsException;
import io.lynse.text.Quantities;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.util.unit.DataSize;

import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Parameter;
import java.lang.reflect.RecordComponent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;

/** The names, the default and the checks of one {@link Setting}. */
public final class Definition {

    private static final ClassValue<List<Definition>> BY_RECORD =
            new ClassValue<>() {
                @Override
                protected List<Definition> computeValue(Class<?> type) {
                    var definitions = new ArrayList<Definition>();
                    RecordComponent[] components = type.getRecordComponents();
                    Parameter[] parameters = constructor(type).getParameters();
                    for (int i = 0; i < components.length; i++) {
                        Field field = field(type, components[i].getName());
                        if (field.isAnnotationPresent(Setting.class)) {
                            definitions.add(new Definition(field, parameters[i], i));
                        }
                    }
                    return List.copyOf(definitions);
                }
            };

    private final Field field;
    private final int position;
    private final Setting setting;
    private final SettingGroup group;
    private final Syntax syntax;
    private final @Nullable String defaultValue;
    private final List<String> variables;
    private final List<String> flags;
    private final @Nullable String yamlKey;

    private Definition(Field field, Parameter parameter, int position) {
        this.field = field;
        this.position = position;
        setting = field.getAnnotation(Setting.class);
        group = field.getDeclaringClass().getAnnotation(SettingGroup.class);
        DefaultValue declared = parameter.getAnnotation(DefaultValue.class);
        defaultValue =
                declared == null || declared.value().length == 0 ? null : declared.value()[0];
        syntax =
                setting.syntax() == Syntax.OF_TYPE
                        ? Syntax.of(field.getType(), defaultValue)
                        : setting.syntax();

        Env env = field.getAnnotation(Env.class);
        variables = env == null ? List.of() : List.of(env.value());
        String name =
                env == null
                        ? ""
                        : variables
                                .getFirst()
                                .substring("LYNSE_".length())
                                .toLowerCase(Locale.ROOT);
        boolean derivesFlag = env != null && group.hasFlags() && setting.flags().length == 0;
        flags = derivesFlag ? List.of(flagOf(name)) : List.of(setting.flags());
        yamlKey = env != null && setting.yaml() && appliesTo(Service.NODE) ? inSection(name) : null;
    }

    private String inSection(String name) {
        String section = setting.section();
        if (section.isEmpty()) return name;
        if (!name.startsWith(section.replace('.', '_') + "_")) {
            throw new IllegalStateException(
                    "the variable of " + field + " must start with its section, " + section);
        }
        return section + "." + name.substring(section.length() + 1);
    }

    /** Returns the settings of a record, in the order of its components. */
    public static List<Definition> of(Class<? extends Record> type) {
        return BY_RECORD.get(type);
    }

    /** Returns the flag that is named after a key, such as {@code storage.s3_bucket}. */
    public static String flagOf(String key) {
        return "--" + key.replace('.', '-').replace('_', '-');
    }

    /**
     * Creates a record whose components are all settings.
     *
     * @param values returns the {@linkplain #parse parsed} value of a setting
     * @throws SettingsException if the record's constructor rejects the values
     */
    public static <R extends Record> R create(
            Class<R> type, Function<Definition, @Nullable Object> values) {
        Object[] arguments = of(type).stream().map(values).toArray();
        try {
            return constructor(type).newInstance(arguments);
        } catch (ReflectiveOperationException failed) {
            if (failed.getCause() instanceof IllegalArgumentException invalid) {
                throw new SettingsException(String.valueOf(invalid.getMessage()));
            }
            throw new IllegalStateException("cannot create " + type, failed);
        }
    }

    /**
     * Checks the bounds and choices of a record that Spring binds. The record's constructor calls
     * this method with all components.
     *
     * @throws IllegalArgumentException naming the property of an invalid value
     */
    public static void checkAll(Class<? extends Record> type, @Nullable Object... components) {
        if (components.length != type.getRecordComponents().length) {
            throw new IllegalStateException(type + " must pass all its components to checkAll");
        }
        for (Definition definition : of(type)) {
            Object value = components[definition.position];
            String rule = definition.brokenRule(value, true);
            if (rule == null) continue;
            String subject = definition.setting.subject();
            throw new IllegalArgumentException(
                    (subject.isEmpty() ? definition.property() : subject) + rule + ": " + value);
        }
    }

    /** Describes the default in Markdown, or returns an empty string if there is none. */
    public String describeDefault() {
        String fixed = defaultValue();
        if (syntax == Syntax.SWITCH) return "off";
        if (syntax == Syntax.NEGATABLE) return "true".equals(fixed) ? "on" : "off";
        if (fixed == null || fixed.isEmpty()) return setting.defaultText();
        return "`"
                + fixed
                + "`"
                + (setting.defaultText().isEmpty() ? "" : "; " + setting.defaultText());
    }

    /** Returns the help text in Markdown, followed by the choices or the bounds. */
    public String describe() {
        String unit = syntax == Syntax.DURATION ? "ms" : syntax == Syntax.SIZE ? "B" : "";
        String rule = "";
        if (setting.choices().length > 0) {
            rule = " One of `" + String.join("`, `", setting.choices()) + "`.";
        } else if (setting.max() != Long.MAX_VALUE) {
            rule = " From " + setting.min() + unit + " to " + setting.max() + unit + ".";
        } else if (setting.min() > (syntax == Syntax.INT ? 0 : 1)) {
            rule = " At least " + setting.min() + unit + ".";
        }
        return setting.help() + rule;
    }

    /** Returns this setting's component of a record. */
    public @Nullable Object valueIn(Record settings) {
        try {
            return settings.getClass()
                    .getRecordComponents()[position]
                    .getAccessor()
                    .invoke(settings);
        } catch (ReflectiveOperationException failed) {
            throw new IllegalStateException("cannot read " + field, failed);
        }
    }

    public Field field() {
        return field;
    }

    public Setting setting() {
        return setting;
    }

    public Syntax syntax() {
        return syntax;
    }

    public List<String> flags() {
        return flags;
    }

    /** Returns the variables of {@link Env}. The first one that is set wins. */
    public List<String> variables() {
        return variables;
    }

    /** Returns {@link #variables}, or else the variable from which Spring reads the property. */
    public List<String> allVariables() {
        String property = property();
        if (!variables.isEmpty() || property == null) return variables;
        return List.of(variableOf(property));
    }

    /** Returns the variable from which Spring reads a property. */
    public static String variableOf(String property) {
        return property.replaceAll("[.-]", "_").toUpperCase(Locale.ROOT);
    }

    /** Returns the path of the key in the YAML file, such as {@code storage.s3_bucket}, if any. */
    public @Nullable String yamlKey() {
        return yamlKey;
    }

    /** Returns the name of the Spring property, or null if Spring does not bind the record. */
    public @Nullable String property() {
        var bound = field.getDeclaringClass().getAnnotation(ConfigurationProperties.class);
        if (bound == null) return null;
        return bound.value()
                + "."
                + field.getName().replaceAll("[A-Z]", "-$0").toLowerCase(Locale.ROOT);
    }

    public String topic() {
        return setting.topic().isEmpty() ? group.topic() : setting.topic();
    }

    public String label() {
        return setting.label().isEmpty() ? syntax.label : setting.label();
    }

    public boolean appliesTo(Service service) {
        Service[] own = setting.services();
        return List.of(own.length == 0 ? group.services() : own).contains(service);
    }

    public boolean hasEffectIn(Layout layout) {
        if (!appliesTo(layout.service) || List.of(setting.ignoredIn()).contains(layout))
            return false;
        if (layout != Layout.STANDALONE) return true;
        // A standalone node is a shard node with the YAML keys for its address and its directory.
        return appliesTo(Service.SHARD) || (!group.hasFlags() && setting.section().isEmpty());
    }

    /** Returns the default as a user would write it, if the setting has a fixed default. */
    public @Nullable String defaultValue() {
        if (defaultValue == null || variables.isEmpty()) return defaultValue;
        return syntax.fromSpring(defaultValue);
    }

    /**
     * Returns the value of the record component.
     *
     * @param given the value of a flag, a variable or a key, or null for the default
     * @throws SettingsException naming the flag, if the value is invalid
     */
    public @Nullable Object parse(@Nullable Object given) {
        Object source = given != null ? given : defaultValue();
        if (source instanceof List<?>) return source;
        if (source == null && syntax.flagType == boolean.class) return false;
        if (source == null) return syntax == Syntax.LIST ? List.of() : null;
        String name = flags.isEmpty() ? yamlKey : flags.getFirst();
        Object value;
        try {
            value = parseText(source.toString());
        } catch (IllegalArgumentException invalid) {
            throw new SettingsException(name + ": " + invalid.getMessage());
        }
        String rule = brokenRule(value, false);
        if (rule != null) throw new SettingsException(name + rule + ": " + source);
        return value;
    }

    /**
     * Checks the value of a YAML key, which picocli has not converted.
     *
     * @throws IllegalArgumentException stating the expected form
     */
    public void checkYaml(String text) {
        if (setting.choices().length > 0) ValueSyntax.oneOf(text, setting.choices());
        if (syntax.flagType == boolean.class && !text.matches("(?i)yes|no|on|off|1|0"))
            ValueSyntax.oneOf(text, "true", "false");
        if (syntax == Syntax.URL) ValueSyntax.httpUrl(text);
        if (syntax == Syntax.INT || syntax == Syntax.LONG) {
            long typeMax = syntax == Syntax.INT ? Integer.MAX_VALUE : Long.MAX_VALUE;
            long min = Math.max(setting.min(), -typeMax);
            ValueSyntax.between(text, min, Math.min(setting.max(), typeMax));
        }
        String rule = brokenRule(parseText(text), false);
        if (rule != null) throw new IllegalArgumentException("'" + text + "'" + rule);
    }

    private @Nullable Object parseText(String text) {
        if (setting.choices().length > 0) return text.toLowerCase(Locale.ROOT);
        if (syntax == Syntax.SIZE && setting.min() > 0) {
            return DataSize.ofBytes(Quantities.positiveBytes(text));
        }
        return field.getType() == String.class && syntax == Syntax.PATH ? text : syntax.parse(text);
    }

    /** Returns the rule that a value breaks, such as {@code " must be at least 1"}, or null. */
    private @Nullable String brokenRule(@Nullable Object value, boolean isProperty) {
        return switch (value) {
            case String text -> brokenChoice(text);
            case Number number -> brokenBound(number.longValue(), "", isProperty);
            case Duration duration -> brokenBound(duration.toMillis(), "ms", isProperty);
            case DataSize size -> brokenBound(size.toBytes(), "B", isProperty);
            case null, default -> null;
        };
    }

    private @Nullable String brokenChoice(String text) {
        List<String> choices = List.of(setting.choices());
        if (choices.isEmpty() || choices.contains(text)) return null;
        return " must be "
                + String.join(", ", choices.subList(0, choices.size() - 1))
                + " or "
                + choices.getLast();
    }

    private @Nullable String brokenBound(long amount, String unit, boolean isProperty) {
        long min = setting.min();
        long max = setting.max();
        if (amount >= min && amount <= max) return null;
        if (max != Long.MAX_VALUE) return " must be " + min + unit + " to " + max + unit;
        if (!isProperty && syntax.flagType == Integer.class) return " must be at least " + min;
        if (min == 0 && isProperty) return " must not be negative";
        return min == 1 && !unit.isEmpty() ? " must be above 0" : " must be at least " + min + unit;
    }

    private static <T> Constructor<T> constructor(Class<T> type) {
        try {
            return type.getDeclaredConstructor(
                    Arrays.stream(type.getRecordComponents())
                            .map(RecordComponent::getType)
                            .toArray(Class<?>[]::new));
        } catch (NoSuchMethodException impossible) {
            throw new IllegalStateException("no canonical constructor in " + type, impossible);
        }
    }

    private static Field field(Class<?> type, String name) {
        try {
            return type.getDeclaredField(name);
        } catch (NoSuchFieldException impossible) {
            throw new IllegalStateException("no field " + name + " in " + type, impossible);
        }
    }
}
