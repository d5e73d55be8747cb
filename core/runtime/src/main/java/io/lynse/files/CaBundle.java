package io.lynse.files;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.TrustManagerFactory;
import javax.net.ssl.X509TrustManager;

/**
 * The CA certificates of a PEM file, added to the JVM trust store. The JVM's roots stay trusted,
 * because one variable can apply to several servers, of which some have public certificates.
 */
public final class CaBundle {

    private static final String AWS_VARIABLE = "AWS_CA_BUNDLE";
    private static final int FILE_BYTES_MAX = 4 << 20;
    private static final Pattern CERTIFICATE =
            Pattern.compile("-----BEGIN (?:TRUSTED )?CERTIFICATE-----([^-]*)");

    private final TrustManagerFactory trust;
    private final SSLContext context;

    private CaBundle(List<Certificate> authorities) throws GeneralSecurityException, IOException {
        var trusted = new ArrayList<>(authorities);
        var defaults = (X509TrustManager) trustOf(null).getTrustManagers()[0];
        trusted.addAll(List.of(defaults.getAcceptedIssuers()));
        KeyStore store = KeyStore.getInstance(KeyStore.getDefaultType());
        store.load(null, null);
        for (int i = 0; i < trusted.size(); i++)
            store.setCertificateEntry("ca" + i, trusted.get(i));
        trust = trustOf(store);
        context = SSLContext.getInstance("TLS");
        context.init(null, trust.getTrustManagers(), null);
    }

    /**
     * Reads the file of a setting. If the setting is empty, reads the file that {@code
     * AWS_CA_BUNDLE} names, if any.
     *
     * @throws IllegalArgumentException if the file is unreadable or invalid
     */
    public static Optional<CaBundle> configured(
            String key, @Nullable String file, Map<String, String> environment) {
        boolean explicit = file != null && !file.isBlank();
        String path = explicit ? file : environment.get(AWS_VARIABLE);
        if (path == null || path.isBlank()) return Optional.empty();
        String source = explicit ? key : AWS_VARIABLE;
        // The value is not repeated, because pasted content can include a private key.
        if (path.contains("-----BEGIN")) {
            throw new IllegalArgumentException(
                    source + " must be the path of a PEM file, not its content");
        }
        return Optional.of(read(source + " " + path.strip(), Path.of(path.strip())));
    }

    /**
     * Reads a file. Text and keys between the certificates are ignored.
     *
     * @param subject names the setting and the file in a message
     * @throws IllegalArgumentException if the file is unreadable or invalid
     */
    public static CaBundle read(String subject, Path file) {
        // The exceptions have no cause, because a failed start reports only the root cause.
        try (InputStream in = Files.newInputStream(file)) {
            return new CaBundle(parse(in.readNBytes(FILE_BYTES_MAX + 1)));
        } catch (IOException unreadable) {
            throw new IllegalArgumentException(
                    subject + " cannot be read: check the path and its permissions");
        } catch (GeneralSecurityException invalid) {
            throw new IllegalArgumentException(
                    subject + " is not a valid PEM certificate file: " + invalid.getMessage());
        }
    }

    public SSLContext context() {
        return context;
    }

    public TrustManager[] trustManagers() {
        return trust.getTrustManagers();
    }

    private static List<Certificate> parse(byte[] bytes) throws CertificateException {
        if (bytes.length > FILE_BYTES_MAX) throw new CertificateException("it exceeds 4 MiB");
        // PEM is ASCII, so removing the zero bytes also decodes UTF-16.
        Matcher blocks =
                CERTIFICATE.matcher(
                        new String(bytes, StandardCharsets.ISO_8859_1).replace("\0", ""));
        var factory = CertificateFactory.getInstance("X.509");
        var certificates = new ArrayList<Certificate>();
        while (blocks.find()) {
            try {
                byte[] der = Base64.getMimeDecoder().decode(blocks.group(1));
                certificates.add(factory.generateCertificate(new ByteArrayInputStream(der)));
            } catch (IllegalArgumentException | CertificateException invalid) {
                throw new CertificateException(
                        "certificate " + (certificates.size() + 1) + " is truncated or corrupt",
                        invalid);
            }
        }
        if (certificates.isEmpty()) throw new CertificateException("it has no CERTIFICATE block");
        return certificates;
    }

    private static TrustManagerFactory trustOf(@Nullable KeyStore store)
            throws GeneralSecurityException {
        var factory = TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        factory.init(store);
        return factory;
    }
}
