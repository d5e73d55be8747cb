package io.lynse.config.command;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Layout;
import io.lynse.config.definition.Service;
import io.lynse.config.settings.AllSettings;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds the settings that have no effect or a suspicious value.
 *
 * @param given the text of each setting that the operator has set
 */
record SettingWarnings(Layout layout, Map<Definition, String> given) {

    List<String> all() {
        return AllSettings.DEFINITIONS.stream()
                .filter(given::containsKey)
                .flatMap(setting ->
                        problem(setting).map(problem -> name(setting) + " " + problem).stream())
                .toList();
    }

    private Optional<String> problem(Definition setting) {
        if (!setting.hasEffectIn(layout)) {
            String others =
                    Stream.of(Layout.values())
                            .filter(setting::hasEffectIn)
                            .map(other -> other.description)
                            .collect(Collectors.joining(" or "));
            String exception = setting.setting().exceptFor();
            return Optional.of(
                    "has no effect on "
                            + layout.description
                            + (exception.isEmpty() ? "" : ", except for " + exception)
                            + (others.isEmpty() ? "; remove it" : "; it applies to " + others));
        }
        List<String> flags = List.of(setting.setting().needs());
        List<Definition> needed =
                AllSettings.DEFINITIONS.stream()
                        .filter(other -> other.flags().stream().anyMatch(flags::contains))
                        .toList();
        if (!needed.isEmpty()
                && differsFromDefault(setting)
                && needed.stream().noneMatch(this::differsFromDefault)) {
            return Optional.of(
                    "has no effect without "
                            + needed.stream().map(this::name).collect(Collectors.joining(" or ")));
        }
        return ValueMistakes.find(setting, given.getOrDefault(setting, ""));
    }

    private boolean differsFromDefault(Definition setting) {
        String text = given.get(setting);
        return text != null && !text.equalsIgnoreCase(setting.defaultValue());
    }

    /** Returns the name that is usual in the layout, followed by the variable. */
    private String name(Definition setting) {
        String name = setting.flags().isEmpty() ? setting.property() : setting.flags().getFirst();
        if (name == null || (layout.service == Service.NODE && setting.yamlKey() != null))
            name = setting.yamlKey();
        List<String> variables = OptionSources.variables(setting);
        return name + (variables.isEmpty() ? "" : " (" + variables.getFirst() + ")");
    }
}
