package io.lynse.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.IDefaultValueProvider;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.OptionSpec;

import java.util.Map;

/** Supplies the defaults of {@code --url} and {@code --port} for all commands. */
record DefaultAddress(int port, String url) implements IDefaultValueProvider {

    static final String PORT_VARIABLE = "LYNSE_DEFAULT_PORT";
    static final String URL_VARIABLE = "LYNSE_URL";
    static final DefaultAddress STANDARD = of(Map.of());

    private static final int PORT_MAX = 65_535;

    /**
     * Reads {@value #PORT_VARIABLE} and {@value #URL_VARIABLE}. The URL is validated when it is
     * used.
     *
     * @throws IllegalArgumentException if the port is invalid
     */
    static DefaultAddress of(Map<String, String> environment) {
        String value = environment.getOrDefault(PORT_VARIABLE, "7637");
        int port = value.matches("[0-9]{1,5}") ? Integer.parseInt(value) : 0;
        if (port < 1 || port > PORT_MAX) {
            throw new IllegalArgumentException(
                    PORT_VARIABLE
                            + " must be a port from 1 to "
                            + PORT_MAX
                            + ", not '"
                            + value
                            + "'. Correct or unset the variable.");
        }
        String url = environment.getOrDefault(URL_VARIABLE, "").strip();
        return new DefaultAddress(port, url.isEmpty() ? "http://127.0.0.1:" + port : url);
    }

    @Override
    public @Nullable String defaultValue(ArgSpec argument) {
        if (!(argument instanceof OptionSpec option)) return null;
        return switch (option.longestName()) {
            case "--url" -> url;
            case "--port" -> String.valueOf(port);
            default -> null;
        };
    }
}
