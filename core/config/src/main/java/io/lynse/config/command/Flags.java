package io.lynse.config.command;

import io.lynse.config.definition.Definition;
import io.lynse.config.definition.Syntax;

import picocli.CommandLine.Model.OptionSpec;

import java.util.List;
import java.util.regex.Pattern;

/** Creates picocli's options from the definitions of settings. */
final class Flags {

    private static final Pattern MARKUP = Pattern.compile("[`\\[]|]\\([^)]*\\)");

    private Flags() {}

    /** Returns an option whose value is null if no source sets it, unless it is a boolean. */
    static OptionSpec of(Definition setting) {
        Syntax syntax = setting.syntax();
        String fallback = setting.describeDefault();
        OptionSpec.Builder option =
                OptionSpec.builder(setting.flags().toArray(String[]::new))
                        .type(syntax.flagType)
                        .userObject(setting.field());
        if (!setting.label().isEmpty()) option.paramLabel(setting.label());
        if (syntax == Syntax.LIST) option.auxiliaryTypes(String.class).splitRegex(",");
        if (syntax.flagType == boolean.class) {
            // Without a fallback, picocli would invert the value of a variable or a key.
            option.initialValue(Boolean.valueOf(setting.defaultValue()))
                    .defaultValue(setting.defaultValue())
                    .fallbackValue("true")
                    .negatable(syntax == Syntax.NEGATABLE);
            if (syntax == Syntax.BOOLEAN) option.arity("1");
            if (syntax == Syntax.OPTIONAL_BOOLEAN) option.arity("0..1");
        }
        if (setting.flags().contains("--port")) {
            fallback = "${env:LYNSE_DEFAULT_PORT:-" + setting.defaultValue() + "}";
            option.defaultValue(fallback);
        }
        String help = setting.describe();
        if (!fallback.isEmpty()) help = help.replaceFirst("\\.$", "") + "; default " + fallback;
        return option.description(MARKUP.matcher(help).replaceAll("").replace("%", "%%")).build();
    }

    static List<OptionSpec> helpAndVersion() {
        return List.of(
                OptionSpec.builder("-V", "--version")
                        .versionHelp(true)
                        .description("Prints the version.")
                        .build(),
                OptionSpec.builder("-h", "--help")
                        .usageHelp(true)
                        .description("Shows this text.")
                        .build());
    }
}
