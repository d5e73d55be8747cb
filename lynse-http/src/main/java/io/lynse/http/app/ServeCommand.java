package io.lynse.http.app;

import io.lynse.model.ProductVersion;
import java.security.Security;
import java.util.List;
import java.util.Map;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;

/** Parses and runs a serve command. A wrong setting is one clear line on standard error and exit code 2. */
public final class ServeCommand {

    private ServeCommand() {}

    /**
     * @param command     a picocli command with {@link ServeOptions} as a mixin
     * @param environment as {@link System#getenv()} gives it
     * @return the exit code
     */
    public static int run(Object command, ServeOptions options, List<String> args, Map<String, String> environment) {
        forgetNamesSoon();
        var line = new CommandLine(command).setHelpFactory(ServeCommand::help);
        line.getCommandSpec().version(ProductVersion.line());
        OptionSources sources;
        try {
            sources = OptionSources.of(args, environment);
        } catch (SettingsException wrong) {
            return refuse(line, wrong.getMessage());
        }
        sources.warnings().forEach(warning -> line.getErr().println("lynse: warning: " + warning));
        line.setDefaultValueProvider(sources);
        line.setParameterExceptionHandler((refused, _) -> refuse(line, sources.origin(refused.getArgSpec()) + refused.getMessage()));
        line.setExecutionStrategy(parsed -> {
            if (CommandLine.executeHelpRequest(parsed) instanceof Integer shown) return shown;
            try {
                sources.checkKeys(line.getCommandSpec().options());
                options.check();
            } catch (SettingsException wrong) {
                throw new ParameterException(line, wrong.getMessage());
            }
            return new CommandLine.RunLast().execute(parsed);
        });
        line.setExecutionExceptionHandler((failed, _, _) -> {
            if (failed instanceof SettingsException wrong) return refuse(line, wrong.getMessage());
            throw failed;
        });
        return line.execute(args.toArray(String[]::new));
    }

    /**
     * A container that comes back may have another address, and had no name while it was away. The JDK would believe the old answers for 30 s and for 10, gRPC
     * for 30. Both read this before they look up their first name.
     */
    private static void forgetNamesSoon() {
        Security.setProperty("networkaddress.cache.ttl", "2");
        Security.setProperty("networkaddress.cache.negative.ttl", "1");
        System.setProperty("networkaddress.cache.ttl", "2");
    }

    /** Tells of each flag the environment variables that stand in for it, too. */
    private static CommandLine.Help help(CommandSpec command, CommandLine.Help.ColorScheme colors) {
        return new CommandLine.Help(command, colors) {
            @Override
            public IOptionRenderer createDefaultOptionRenderer() {
                IOptionRenderer usual = super.createDefaultOptionRenderer();
                return (option, label, scheme) -> {
                    Ansi.Text[][] rows = usual.render(option, label, scheme); // the fifth column is the description
                    List<String> variables = OptionSources.variables(option);
                    if (!variables.isEmpty()) rows[rows.length - 1][4] = rows[rows.length - 1][4].concat(" (" + String.join(", ", variables) + ")");
                    return rows;
                };
            }
        };
    }

    private static int refuse(CommandLine line, String message) {
        line.getErr().println(line.getCommandName() + ": " + message);
        line.getErr().println("Run with --help for the settings.");
        return line.getCommandSpec().exitCodeOnInvalidInput();
    }
}
