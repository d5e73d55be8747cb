package io.lynse.tests.released;

import io.lynse.config.command.ServeCommand;
import io.lynse.config.command.ServeOptions;
import io.lynse.config.definition.Env;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import java.util.regex.Pattern;

/** Lists the flags of a picocli command, and the variables and configuration keys that set them. */
final class CommandInspector {

    private static final Pattern VARIABLE = Pattern.compile("LYNSE_[A-Z_]+");

    private CommandInspector() {}

    /** Creates the command without running it. Its constructor receives nulls. */
    static CommandSpec spec(Class<?> command) {
        try {
            Constructor<?> constructor = command.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            Object instance = constructor.newInstance(new Object[constructor.getParameterCount()]);
            return new CommandLine(instance).getCommandSpec();
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create " + command, e);
        }
    }

    /**
     * Returns the command, its flags and the variables that its help mentions, and the same for its
     * subcommands.
     */
    static List<String> flags(CommandSpec command) {
        String name = command.qualifiedName();
        var lines = new ArrayList<>(List.of(name));
        command.optionsMap().keySet().forEach(flag -> lines.add(name + " " + flag));
        command.negatedOptionsMap().keySet().forEach(flag -> lines.add(name + " " + flag));
        for (OptionSpec option : command.options()) {
            VARIABLE.matcher(String.join(" ", option.description()))
                    .results()
                    .forEach(variable -> lines.add(name + " $" + variable.group()));
        }
        command.subcommands()
                .values()
                .forEach(subcommand -> lines.addAll(flags(subcommand.getCommandSpec())));
        return lines;
    }

    /**
     * Returns {@code $VARIABLE sets --flag} and {@code key sets --flag} for each one that the
     * parser applies.
     */
    static List<String> sources(Class<?> command, Path directory) throws IOException {
        var lines = new ArrayList<String>();
        CommandSpec defaults = parse(command, List.of(), Map.of());
        for (OptionSpec option : spec(command).options()) {
            if (option.usageHelp()
                    || option.versionHelp()
                    || option.longestName().equals("--config")) {
                continue;
            }
            String value = otherValue(option);
            for (String flag : option.names()) {
                String key = flag.replaceFirst("^-+", "").replace('-', '_');
                Path file =
                        Files.writeString(
                                directory.resolve("config.json"),
                                "{\"" + key + "\": \"" + value + "\"}");
                List<String> arguments = List.of("--config", file.toString());
                CommandSpec parsed = parse(command, arguments, Map.of());
                if (differs(flag, defaults, parsed)) lines.add(key + " sets " + flag);
            }
            Env variables =
                    option.userObject() instanceof Field field
                            ? field.getAnnotation(Env.class)
                            : null;
            for (String variable : variables == null ? new String[0] : variables.value()) {
                CommandSpec parsed = parse(command, List.of(), Map.of(variable, value));
                if (differs(option.longestName(), defaults, parsed)) {
                    lines.add("$" + variable + " sets " + option.longestName());
                }
            }
        }
        return lines;
    }

    /**
     * Returns a value that is not the option's default. It need not be valid, because no server is
     * started.
     */
    private static String otherValue(OptionSpec option) {
        if (option.type() != boolean.class && option.type() != Boolean.class) return "42";
        return String.valueOf(!Boolean.parseBoolean(option.defaultValue()));
    }

    private static boolean differs(String flag, CommandSpec first, CommandSpec second) {
        return !Objects.toString(first.findOption(flag).getValue())
                .equals(Objects.toString(second.findOption(flag).getValue()));
    }

    private static CommandSpec parse(
            Class<?> command, List<String> arguments, Map<String, String> variables) {
        Callable<Integer> doNothing = () -> 0;
        CommandSpec parser =
                CommandSpec.wrapWithoutInspection(doNothing).addMixin("command", spec(command));
        ServeCommand.run(parser, new ServeOptions(), arguments, variables);
        return parser;
    }
}
