package io.lynse.cli.client;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ScopeType;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/** The option that adds a private CA to the JVM trust store. */
public final class TrustOptions {

    private static final int FILE_BYTES_MAX = 4 << 20;
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN CERTIFICATE-----[^-]*-----END CERTIFICATE-----");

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
    public @Nullable SSLContext context(CommandLine command, URI server) {
        if (authority == null
                || authority.isEmpty()
                || !"https".equalsIgnoreCase(server.getScheme())) {
            return null;
        }
        String subject = "--tls-authority " + TerminalText.escape(authority);
        try {
            return trusting(read(Path.of(authority)));
        } catch (IOException unreadable) {
            throw new ParameterException(
                    command,
                    subject + " cannot be read: check the path and its permissions",
                    unreadable);
        } catch (GeneralSecurityException invalid) {
            throw new ParameterException(
                    command,
                    subject + " is not a valid PEM certificate file: " + invalid.getMessage(),
                    invalid);
        }
    }

    private static List<Certificate> read(Path file) throws IOException, CertificateException {
        byte[] bytes;
        try (InputStream in = Files.newInputStream(file)) {
            bytes = in.readNBytes(FILE_BYTES_MAX + 1);
        }
        if (bytes.length > FILE_BYTES_MAX) throw new CertificateException("it exceeds 4 MiB");
        // PEM is ASCII, so removing the zero bytes also decodes UTF-16, which servers accept too.
        Matcher blocks =
                CERTIFICATE.matcher(
                        new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", ""));
        var factory = CertificateFactory.getInstance("X.509");
        var certificates = new ArrayList<Certificate>();
        while (blocks.find()) {
            byte[] block = blocks.group().getBytes(StandardCharsets.ISO_8859_1);
            certificates.add(factory.generateCertificate(new ByteArrayInputStream(block)));
        }
        if (certificates.isEmpty()) throw new CertificateException("it has no CERTIFICATE block");
        return certificates;
    }

    /**
     * The JVM's roots stay trusted: a node's environment sets the variable, and a command that runs
     * there may address a proxy with a public certificate.
     */
    private static SSLContext trusting(List<Certificate> authorities)
            throws GeneralSecurityException, IOException {
        var trusted = new ArrayList<>(authorities);
        trusted.addAll(
                List.of(
                        ((X509TrustManager) trustOf(null).getTrustManagers()[0])
                                .getAcceptedIssuers()));
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < trusted.size(); i++)
            store.setCertificateEntry("ca" + i, trusted.get(i));
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trustOf(store).getTrustManagers(), null);
        return context;
    }

    private static TrustManagerFactory trustOf(@Nullable KeyStore store)
            throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory;
    }
}
