package io.lynse.http.tls;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.springframework.boot.ssl.DefaultSslBundleRegistry;

import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Base64;
import java.util.Objects;

class PemFilesIT {

    private static final String PASSWORD = "changeit";

    @TempDir static Path directory;

    private static byte[] certificate;
    private static byte[] privateKey;

    @BeforeAll
    static void generateKeyPair() throws Exception {
        Path store = directory.resolve("node.p12");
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
        KeyStore keys = KeyStore.getInstance(store.toFile(), PASSWORD.toCharArray());
        certificate = keys.getCertificate("node").getEncoded();
        privateKey = keys.getKey("node", PASSWORD.toCharArray()).getEncoded();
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

    private static String pem(String type, byte[] content) {
        String lines = Base64.getMimeEncoder().encodeToString(content);
        return "-----BEGIN " + type + "-----\r\n" + lines + "\r\n-----END " + type + "-----\r\n";
    }
}
