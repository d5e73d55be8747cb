package io.lynse.cli.client;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

import java.net.URI;
import java.time.Duration;

import javax.net.ssl.SSLContext;

/** The options that select a server and its API key. Subcommands inherit them. */
public final class ConnectionOptions {

    @Option(
            names = "--url",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            description =
                    "the URL of any node or coordinator (LYNSE_URL); default ${DEFAULT-VALUE}")
    @SuppressWarnings("NullAway.Init") // picocli sets it, by default from DefaultAddress
    private String url;

    // As a second name of --url, the longer name would replace --url in every error message.
    @Option(
            names = "--server",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            description = "the same as --url")
    private @Nullable String server;

    @Option(
            names = "--api-key",
            scope = ScopeType.INHERIT,
            paramLabel = "KEY",
            defaultValue = "${env:LYNSE_API_KEY}",
            description = "the server's API key, if required (LYNSE_API_KEY)")
    private @Nullable String apiKey;

    @Mixin private final TrustOptions trust = new TrustOptions();

    @Option(
            names = {"-h", "--help"},
            scope = ScopeType.INHERIT,
            usageHelp = true,
            description = "show this help")
    @SuppressWarnings("UnusedVariable") // picocli reads it
    private boolean help;

    /** Validates the options and returns a client for the log routes. */
    public LogsClient connect(CommandLine command) {
        URI uri = uri(command);
        return new LogsClient(uri, key(command), trust.context(command, uri));
    }

    /** Validates the options and returns a client for the vector and cluster routes. */
    public LynseClient connect(CommandLine command, Duration callTimeout) {
        URI uri = uri(command);
        return new LynseClient(uri, key(command), callTimeout, trust.context(command, uri));
    }

    /** Returns the selected URL, for messages. */
    public String url() {
        return server == null ? url : server;
    }

    /** Returns the TLS context for another server of the command, or null for the JVM's default. */
    public @Nullable SSLContext tls(CommandLine command, URI other) {
        return trust.context(command, other);
    }

    /** Validates and returns the API key. */
    public @Nullable String key(CommandLine command) {
        if (apiKey != null && !isHeaderValue(apiKey)) {
            throw new ParameterException(command, "the API key must be printable ASCII");
        }
        return apiKey == null || apiKey.isEmpty() ? null : apiKey;
    }

    /** Validates and returns the URL. */
    public URI uri(CommandLine command) {
        if (server != null && command.getParseResult().hasMatchedOption("--url")) {
            throw new ParameterException(command, "--url and --server cannot be combined");
        }
        String address = url();
        String invalid =
                "LYNSE_URL or --url must have the form http://HOST:PORT or https://HOST:PORT";
        URI uri;
        try {
            uri = URI.create(address);
        } catch (IllegalArgumentException malformed) {
            throw new ParameterException(command, invalid, malformed);
        }
        if (!address.matches("(?i)https?://.*")
                || uri.getHost() == null
                || uri.getPort() > 65_535) {
            throw new ParameterException(command, invalid);
        }
        return uri;
    }

    /** Returns whether an HTTP header can carry the text unchanged. */
    public static boolean isHeaderValue(String text) {
        return text.chars().allMatch(c -> c >= ' ' && c <= '~');
    }
}
