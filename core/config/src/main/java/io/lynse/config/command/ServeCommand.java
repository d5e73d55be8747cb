package io.lynse.config.command;

import io.lynse.config.SettingsException;
import io.lynse.config.file.ConfigFile;
import io.lynse.model.version.ProductVersion;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

import java.nio.file.Path;
import java.security.Security;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Parses and runs a serve command. An invalid setting produces one line on standard error and exit
 * code 2.
 */
public final class ServeCommand {

    private ServeCommand() {}

    /**
     * Runs the command.
     *
     * @param command a picocli command with {@link ServeOptions} as a mixin
     * @param environment the environment variables, as from {@link System#getenv()}
     * @return the exit code
     */
    public static int run(
            Object command,
            ServeOptions options,
            List<String> args,
            Map<String, String> environment) {
        return run(command, options, args, () -> OptionSources.of(args, environment));
    }

    /**
     * Runs a command whose {@code --config} file has its own format.
     *
     * @param reader gets the file, or null if there is none, and returns the values of options by
     *     their names with underscores; it may throw {@link SettingsException}. The reader also
     *     prints the warnings about misspelled variables.
     * @return the exit code
     */
    public static int run(
            Object command,
            ServeOptions options,
            List<String> args,
            Map<String, String> environment,
            Function<@Nullable Path, Map<String, String>> reader) {
        return run(
                command,
                options,
                args,
                () ->
                        OptionSources.of(
                                args,
                                environment,
                                path -> new ConfigFile(path, reader.apply(path), List.of()),
                                true));
    }

    private static int run(
            Object command,
            ServeOptions options,
            List<String> args,
            Supplier<OptionSources> readSources) {
        shortenDnsCaching();
        var line = new CommandLine(command).setHelpFactory(ServeCommand::help);
        line.getCommandSpec().version(ProductVersion.line());
        OptionSources sources;
        try {
            sources = readSources.get();
        } catch (SettingsException invalid) {
            return reportUsageError(line, invalid.getMessage());
        }
        sources.warnings().forEach(warning -> warn(line, warning));
        line.setDefaultValueProvider(sources);
        line.setParameterExceptionHandler((rejected, _) ->
                reportUsageError(
                        line, sources.origin(rejected.getArgSpec()) + rejected.getMessage()));
        line.setExecutionStrategy(parsed -> {
            if (CommandLine.executeHelpRequest(parsed) instanceof Integer exitCode) {
                return exitCode;
            }
            try {
                sources.checkKeys(line.getCommandSpec().options());
                List<String> warnings = sources.checkVariables(parsed);
                if (!sources.isYaml()) warnings.forEach(warning -> warn(line, warning));
                sources.recordFlags(parsed);
                options.check(sources);
            } catch (SettingsException invalid) {
                throw new ParameterException(line, invalid.getMessage());
            }
            return new CommandLine.RunLast().execute(parsed);
        });
        line.setExecutionExceptionHandler((failed, _, _) -> {
            if (failed instanceof SettingsException invalid) {
                return reportUsageError(line, invalid.getMessage());
            }
            throw failed;
        });
        return line.execute(args.toArray(String[]::new));
    }

    /**
     * Shortens DNS caching. A restarted container may have a new address, and its name does not
     * resolve while it is down. By default, the JDK caches successful lookups for 30 s and failed
     * ones for 10 s, and gRPC caches for 30 s. Both read these properties before their first
     * lookup.
     */
    private static void shortenDnsCaching() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        System.setProperty("networkaddress.cache.ttl", "2");
    }

    /** Returns help output that also lists the environment variables of each flag. */
    private static CommandLine.Help help(CommandSpec command, CommandLine.Help.ColorScheme colors) {
        return new CommandLine.Help(command, colors) {
            @Override
            public IOptionRenderer createDefaultOptionRenderer() {
                IOptionRenderer standard = super.createDefaultOptionRenderer();
                return (option, label, scheme) -> {
                    // The fifth column is the description.
                    Ansi.Text[][] rows = standard.render(option, label, scheme);
                    List<String> variables = OptionSources.variables(option);
                    if (!variables.isEmpty()) {
                        rows[rows.length - 1][4] =
                                rows[rows.length - 1][4].concat(
                                        " (" + String.join(", ", variables) + ")");
                    }
                    return rows;
                };
            }
        };
    }

    private static void warn(CommandLine line, String warning) {
        line.getErr().println("lynse: warning: " + warning);
    }

    private static int reportUsageError(CommandLine line, String message) {
        line.getErr().println(line.getCommandName() + ": " + message);
        line.getErr().println("Run with --help for the settings.");
        return line.getCommandSpec().exitCodeOnInvalidInput();
    }
}
