package io.lynse.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.Map;

/** Supplies the defaults of {@code --url} and {@code --port} for all commands. */
record DefaultPort(int port) implements IDefaultValueProvider {

    static final String VARIABLE = "LYNSE_DEFAULT_PORT";
    static final DefaultPort STANDARD = new DefaultPort(7637);

    private static final int PORT_MAX = 65_535;

    /**
     * Returns the port that {@value #VARIABLE} names, or the standard port if the variable is
     * unset.
     *
     * @throws IllegalArgumentException if the value is not a port number
     */
    static DefaultPort of(Map<String, String> environment) {
        String value = environment.get(VARIABLE);
        if (value == null) return STANDARD;
        int port = value.matches("[0-9]{1,5}") ? Integer.parseInt(value) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    VARIABLE
                            + " must be a port from 1 to "
                            + PORT_MAX
                            + ", not '"
                            + value
                            + "'. Correct or unset the variable.");
        }
        return new DefaultPort(port);
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) return null;
        return switch (option.longestName()) {
            case "--url" -> "http://127.0.0.1:" + port;
            case "--port" -> String.valueOf(port);
            default -> null;
        };
    }
}
