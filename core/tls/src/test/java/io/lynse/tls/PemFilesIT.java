package io.lynse.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.config.settings.TlsSettings;
import io.lynse.tls.TlsReloader.Outcome;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.List;
import java.util.Objects;

class PemFilesIT {

    private static final String PASSWORD = "changeit";

    @TempDir static Path directory;

    private static byte[] certificate;
    private static byte[] privateKey;
    private static byte[] otherCertificate;
    private static byte[] otherKey;

    @BeforeAll
    static void generateKeyPairs() throws Exception {
        KeyStore keys = generate("node.p12");
        certificate = keys.getCertificate("node").getEncoded();
        privateKey = keys.getKey("node", PASSWORD.toCharArray()).getEncoded();
        KeyStore other = generate("other.p12");
        otherCertificate = other.getCertificate("node").getEncoded();
        otherKey = other.getKey("node", PASSWORD.toCharArray()).getEncoded();
    }

    private static KeyStore generate(String name) throws Exception {
        Path store = directory.resolve(name);
        Process keytool =
                new ProcessBuilder(
                                Path.of(System.getProperty("java.home"), "bin", "keytool")
                                        .toString(),
                                "-genkeypair",
                                "-alias",
                                "node",
                                "-keyalg",
                                "EC",
                                "-dname",
                                "CN=node",
                                "-keystore",
                                store.toString(),
                                "-storepass",
                                PASSWORD)
                        .redirectErrorStream(true)
                        .redirectOutput(directory.resolve("log").toFile())
                        .start();
        assertThat(keytool.waitFor()).isZero();
        return KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8,false",
        "UTF-8,true",
        "UTF-16LE,false",
        "UTF-16LE,true",
        "UTF-16BE,false",
        "UTF-16BE,true",
        "ISO-8859-1,false"
    })
    void readsPemFilesInEveryEncoding(Charset charset, boolean byteOrderMark) throws Exception {
        String start = byteOrderMark ? "\uFEFF" : "subject=Zürich\r\n";
        Path crt =
                Files.writeString(
                        directory.resolve("node.crt"),
                        start + pem("CERTIFICATE", certificate),
                        charset);
        Path key =
                Files.writeString(
                        directory.resolve("node.key"),
                        start + pem("PRIVATE KEY", privateKey),
                        charset);

        var registry = new DefaultSslBundleRegistry();
        Tls.of(new TlsSettings(crt, key, crt)).register(registry);

        KeyStore loaded =
                Objects.requireNonNull(registry.getBundle(Tls.BUNDLE).getStores().getKeyStore());
        assertThat(loaded.getCertificate(loaded.aliases().nextElement()).getEncoded())
                .isEqualTo(certificate);
    }

    @Test
    void namesAFileThatIsNotPemWithoutPrintingTheKey() throws Exception {
        String bareKey = Base64.getEncoder().encodeToString(privateKey);
        Path crt =
                Files.writeString(directory.resolve("node.crt"), pem("CERTIFICATE", certificate));
        Path key = Files.writeString(directory.resolve("node.key"), bareKey);
        assertThatThrownBy(() -> Tls.of(new TlsSettings(crt, key, null)))
                .hasMessageContaining(key + " is not in PEM format")
                .hasMessageNotContaining(bareKey);
    }

    @ParameterizedTest
    @ValueSource(strings = {"mismatched", "truncated", "empty", "missing", "corrupt", "untrusted"})
    void unusableFilesWarnOnceAndKeepThePreviousOnes(String fault, @TempDir Path files)
            throws Exception {
        String first = pem("CERTIFICATE", certificate);
        String second = pem("CERTIFICATE", otherCertificate);
        Path crt = Files.writeString(files.resolve("crt"), first);
        Path key = Files.writeString(files.resolve("key"), pem("PRIVATE KEY", privateKey));
        Path authority = Files.writeString(files.resolve("authority"), first);
        var settings = new TlsSettings(crt, key, authority, true);
        Tls tls = Tls.of(settings);
        TlsMaterial before = tls.current();
        try (var reloader = new TlsReloader(tls, settings, () -> {})) {
            assertThat(reloader.poll()).isEqualTo(Outcome.UNCHANGED);
            switch (fault) {
                case "mismatched" -> Files.writeString(key, pem("PRIVATE KEY", otherKey));
                case "truncated" -> Files.writeString(authority, first + second.substring(0, 99));
                case "empty" -> Files.writeString(crt, "");
                case "missing" -> Files.delete(key);
                case "corrupt" -> Files.writeString(authority, pem("CERTIFICATE", new byte[99]));
                default -> Files.writeString(authority, second);
            }
            assertThat(List.of(reloader.poll(), reloader.poll(), reloader.poll()))
                    .containsExactly(Outcome.WAITING, Outcome.WARNED, Outcome.STILL_UNUSABLE);
            assertThat(tls.current()).isSameAs(before);

            Files.writeString(crt, second);
            Files.writeString(key, pem("PRIVATE KEY", otherKey));
            Files.writeString(authority, first + second);
            assertThat(List.of(reloader.poll(), reloader.poll(), reloader.poll()))
                    .containsExactly(Outcome.WAITING, Outcome.RELOADED, Outcome.UNCHANGED);
            assertThat(tls.current().chain.getFirst().getEncoded()).isEqualTo(otherCertificate);
        }
    }

    @Test
    void nodeCertificatesRequireAnAuthority() {
        assertThatThrownBy(() -> new TlsSettings(Path.of("crt"), Path.of("key"), null, true))
                .hasMessageContaining("--tls-authority");
    }

    private static String pem(String type, byte[] content) {
        String lines = Base64.getMimeEncoder().encodeToString(content);
        return "-----BEGIN " + type + "-----\r\n" + lines + "\r\n-----END " + type + "-----\r\n";
    }
}
