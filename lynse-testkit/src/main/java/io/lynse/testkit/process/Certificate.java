package io.lynse.testkit.process;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Map;

/** A self-signed certificate for 127.0.0.1 and its private key, as PEM files. */
public record Certificate(Path certificate, Path privateKey) {

    private static final char[] PASSWORD = "changeit".toCharArray();
    private static final String ALIAS = "node";

    /** Generates a certificate with the JDK's keytool. */
    public static Certificate generate(Path directory, String name) throws IOException {
        Path store = directory.resolve(name + ".p12");
        Process keytool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-genkeypair",
                                "-alias",
                                ALIAS,
                                "-keyalg",
                                "EC",
                                "-groupname",
                                "secp256r1",
                                "-dname",
                                "CN=" + name,
                                "-ext",
                                "san=ip:127.0.0.1",
                                "-validity",
                                "2",
                                "-keystore",
                                store.toString(),
                                "-storepass",
                                new String(PASSWORD))
                        .redirectErrorStream(true)
                        .start();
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
                            keys.getCertificate(ALIAS).getEncoded()),
                    write(
                            directory.resolve(name + ".key"),
                            "PRIVATE KEY",
                            keys.getKey(ALIAS, PASSWORD).getEncoded()));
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
