package io.lynse.tests.docs;

import io.lynse.testkit.process.Repository;

import org.springframework.util.ClassUtils;

import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;

import java.io.IOException;
import java.lang.reflect.Constructor;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;

/**
 * The commands of {@code bin/lynse} and their flags. A command is named in full: {@code lynse
 * backup list}.
 */
final class KnownCommands {

    private static final Pattern LAUNCHER_VERBS =
            Pattern.compile("(?ms)^  ([a-z |]+)\\)$(.*?)^    ;;$");
    private static final Pattern FLAG = Pattern.compile("--[a-z-]+");

    private final Map<String, Set<String>> flagsByCommand = new HashMap<>();
    private final Map<String, CommandSpec> programs = new HashMap<>();
    private final Set<String> groups = new HashSet<>();
    private final Set<String> allFlags = new HashSet<>();

    private KnownCommands() {}

    /** Reads the picocli commands that the main sources declare, and the launcher's verbs. */
    static KnownCommands read(List<Path> mainSources)
            throws IOException, ReflectiveOperationException {
        var known = new KnownCommands();
        for (Path source : mainSources) {
            if (!Files.readString(source).contains("@Command(")) continue;
            String name =
                    source.toString()
                            .replaceAll(".*/src/main/java/|\\.java$", "")
                            .replace('/', '.');
            Class<?> type = ClassUtils.resolveClassName(name, null);
            Command command = type.getAnnotation(Command.class);
            if (command == null || !command.name().startsWith("lynse")) continue;
            Constructor<?> constructor = type.getDeclaredConstructors()[0];
            constructor.setAccessible(true);
            Object instance = constructor.newInstance(new Object[constructor.getParameterCount()]);
            CommandSpec spec = new CommandLine(instance).getCommandSpec();
            known.programs.put(command.name(), spec);
            known.add(command.name(), spec);
        }
        known.addLauncher(Files.readString(Repository.root().resolve("bin/lynse")));
        known.flagsByCommand.values().forEach(known.allFlags::addAll);
        return known;
    }

    private void add(String command, CommandSpec spec) {
        add(command, spec.optionsMap().keySet());
        add(command, spec.negatedOptionsMap().keySet());
        if (!spec.subcommands().isEmpty() && spec.positionalParameters().isEmpty())
            groups.add(command);
        spec.subcommands()
                .forEach((name, subcommand) ->
                        add(command + " " + name, subcommand.getCommandSpec()));
    }

    private void add(String command, Set<String> flags) {
        flagsByCommand.computeIfAbsent(command, _ -> new HashSet<>()).addAll(flags);
    }

    private void addLauncher(String script) {
        for (var branch : LAUNCHER_VERBS.matcher(script).results().toList()) {
            for (String verb : List.of(branch.group(1).split(" \\| "))) {
                // Only a verb that no program implements takes its flags from the launcher.
                if (exists("lynse " + verb)) continue;
                add(
                        "lynse " + verb,
                        Set.copyOf(
                                FLAG.matcher(branch.group(2))
                                        .results()
                                        .map(flag -> flag.group())
                                        .toList()));
            }
        }
        // The launcher passes these commands to another program than the one that lists them.
        groups.add("lynse metadata");
        add("lynse run", flags("lynse serve"));
        for (String offline : List.of("list", "verify", "import", "restore", "check-store")) {
            add("lynse backup " + offline, flags("lynse backup"));
        }
        add("lynse backup restore", flags("lynse serve"));
        add("lynse backup restore", flags("lynse server"));
    }

    /** Returns the top-level command of a program, such as {@code lynse bench}. */
    CommandSpec program(String name) {
        return Objects.requireNonNull(programs.get(name), name);
    }

    boolean exists(String command) {
        return flagsByCommand.containsKey(command);
    }

    /** Returns whether the word after the command must be a subcommand. */
    boolean isGroup(String command) {
        return groups.contains(command);
    }

    Set<String> flags(String command) {
        return Objects.requireNonNull(flagsByCommand.get(command), command);
    }

    Set<String> allFlags() {
        return allFlags;
    }
}
