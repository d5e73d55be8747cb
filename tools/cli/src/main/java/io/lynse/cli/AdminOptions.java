package io.lynse.cli;

import io.lynse.cli.client.LynseClient;
import io.lynse.cli.client.TrustOptions;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.ScopeType;

import java.net.URI;
import java.time.Duration;

/**
 * The connection options of a command that works with every layout. Its subcommands inherit them.
 */
final class AdminOptions {
    @Option(
            names = "--url",
            scope = ScopeType.INHERIT,
            paramLabel = "URL",
            description =
                    "the URL of a standalone node, a coordinator or an equal node; default"
                            + " ${DEFAULT-VALUE}")
    @SuppressWarnings("NullAway.Init") // picocli sets it, by default from DefaultPort
    private URI url;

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

    URI url() {
        return url;
    }

    LynseClient connect(CommandLine command, Duration timeout) {
        return new LynseClient(url, apiKey, timeout, trust.context(command, url));
    }
}
