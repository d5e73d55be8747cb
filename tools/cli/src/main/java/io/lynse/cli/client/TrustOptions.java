package io.lynse.cli.client;

import io.lynse.files.CaBundle;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

import java.net.URI;
import java.nio.file.Path;

import javax.net.ssl.SSLContext;

/** The option that adds a private CA to the JVM trust store. */
final class TrustOptions {

    @Option(
            names = "--tls-authority",
            scope = ScopeType.INHERIT,
            paramLabel = "FILE",
            defaultValue = "${env:LYNSE_TLS_AUTHORITY}",
            description = "PEM CA certificates to trust for https:// (LYNSE_TLS_AUTHORITY)")
    private @Nullable String authority;

    /**
     * Returns the TLS context for a server, or null for the JVM's default. The file is not read for
     * an {@code http://} address.
     *
     * @throws ParameterException if the file is unreadable or has no valid certificate
     */
    @Nullable SSLContext context(CommandLine command, URI server) {
        if (authority == null
                || authority.isEmpty()
                || !"https".equalsIgnoreCase(server.getScheme())) {
            return null;
        }
        String subject = "--tls-authority " + TerminalText.escape(authority);
        try {
            return CaBundle.read(subject, Path.of(authority)).context();
        } catch (IllegalArgumentException invalid) {
            throw new ParameterException(command, invalid.getMessage(), invalid);
        }
    }
}
