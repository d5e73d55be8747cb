package io.lynse.testkit.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;

import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;

/** A certificate for 127.0.0.1 and its private key, as PEM files. */
public record Certificate(Path certificate, Path privateKey) {

    private static final char[] PASSWORD = "changeit".toCharArray();
    private static final String ALIAS = "node";
    private static final String SIGNED_ALIAS = "signed";

    /** Generates a self-signed certificate with the JDK's keytool. */
    public static Certificate generate(Path directory, String name) throws IOException {
        return generate(directory, name, ALIAS, List.of());
    }

    /** Generates a self-signed certificate that has 3 of its 48 hours left. */
    public static Certificate expiring(Path directory, String name) throws IOException {
        return generate(directory, name, ALIAS, List.of("-startdate", "-45H"));
    }

    /** Generates a self-signed certificate for host names instead of 127.0.0.1. */
    public static Certificate forHosts(Path directory, String name, List<String> hosts)
            throws IOException {
        return generate(
                directory, name, ALIAS, List.of("-ext", "san=dns:" + String.join(",dns:", hosts)));
    }

    /** Generates a CA certificate, which can {@link #sign} others. */
    public static Certificate authority(Path directory, String name) throws IOException {
        return generate(directory, name, ALIAS, List.of("-ext", "bc:c"));
    }

    /**
     * Generates a certificate that this authority signs, in the same directory. Like many real
     * ones, it is valid only for server authentication.
     */
    public Certificate sign(String name) throws IOException {
        Path directory = Objects.requireNonNull(certificate.getParent());
        Files.copy(keyStore(), directory.resolve(name + ".p12"));
        return generate(
                directory, name, SIGNED_ALIAS, List.of("-signer", ALIAS, "-ext", "eku=serverAuth"));
    }

    /** Returns the TLS context of a server that presents this certificate. */
    public SSLContext serverContext() throws IOException {
        try {
            KeyStore keys = KeyStore.getInstance(keyStore().toFile(), PASSWORD);
            // The key store of a signed certificate also contains the authority's key.
            if (keys.containsAlias(SIGNED_ALIAS)) keys.deleteEntry(ALIAS);
            var managers = KeyManagerFactory.getInstance(KeyManagerFactory.getDefaultAlgorithm());
            managers.init(keys, PASSWORD);
            SSLContext context = SSLContext.getInstance("TLS");
            context.init(managers.getKeyManagers(), null, null);
            return context;
        } catch (GeneralSecurityException unreadable) {
            throw new IOException("cannot read the key store " + keyStore(), unreadable);
        }
    }

    private Path keyStore() {
        return Path.of(certificate.toString().replaceFirst("crt$", "p12"));
    }

    private static Certificate generate(
            Path directory, String name, String alias, List<String> options) throws IOException {
        Path store = directory.resolve(name + ".p12");
        var command = new ArrayList<String>();
        command.add(Path.of(System.getProperty("java.home"), "bin", "keytool").toString());
        command.addAll(List.of("-J-XX:TieredStopAtLevel=1", "-genkeypair", "-alias", alias));
        command.addAll(List.of("-keyalg", "EC", "-groupname", "secp256r1", "-validity", "2"));
        command.addAll(List.of("-dname", "CN=" + name, "-ext", "san=ip:127.0.0.1"));
        command.addAll(List.of("-keystore", store.toString(), "-storepass", new String(PASSWORD)));
        command.addAll(options);
        Process keytool = new ProcessBuilder(command).redirectErrorStream(true).start();
        String output = new String(keytool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (!Files.exists(store)) {
            throw new IOException("keytool failed to create a certificate: " + output);
        }
        try {
            KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD);
            return new Certificate(
                    write(
                            directory.resolve(name + ".crt"),
                            "CERTIFICATE",
                            keys.getCertificate(alias).getEncoded()),
                    write(
                            directory.resolve(name + ".key"),
                            "PRIVATE KEY",
                            keys.getKey(alias, PASSWORD).getEncoded()));
        } catch (GeneralSecurityException unreadable) {
            throw new IOException("cannot read the key store that keytool created", unreadable);
        }
    }

    private static Path write(Path file, String kind, byte[] content) throws IOException {
        String lines = Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(content);
        return Files.writeString(
                file, "-----BEGIN " + kind + "-----\n" + lines + "\n-----END " + kind + "-----\n");
    }

    /**
     * Returns the environment of a process that presents this certificate and trusts only {@code
     * authority}.
     */
    public Map<String, String> environment(Certificate authority) {
        return Map.of(
                "LYNSE_JAVA_OPTS",
                LynseProcess.FAST_START_OPTIONS,
                "LYNSE_TLS_CERTIFICATE",
                certificate.toString(),
                "LYNSE_TLS_PRIVATE_KEY",
                privateKey.toString(),
                "LYNSE_TLS_AUTHORITY",
                authority.certificate.toString());
    }
}
