package io.lynse.tls;

import io.lynse.config.settings.TlsSettings;
import io.lynse.text.TextFile;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.pem.PemContent;

import java.nio.file.Path;
import java.util.Objects;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The content of the TLS files at one moment. A component is null if its file is not set. */
record PemFiles(
        @Nullable String certificate, @Nullable String privateKey, @Nullable String authority) {

    private static final Pattern BEGIN = Pattern.compile("-+BEGIN ");
    private static final Pattern END = Pattern.compile("-+END [^-\\n]+-+");

    /**
     * Reads the files, following symbolic links.
     *
     * @throws IllegalArgumentException if a file is unreadable or is not in PEM format
     */
    static PemFiles read(TlsSettings files) {
        return new PemFiles(
                text(files.certificate()), text(files.privateKey()), text(files.authority()));
    }

    private static @Nullable String text(@Nullable Path file) {
        if (file == null) return null;
        String text;
        try {
            text = TextFile.readLeniently(file);
        } catch (TextFile.UnreadableException e) {
            throw new IllegalArgumentException(e.getMessage());
        }
        // Spring treats any other text as a location, and would print it (possibly a private key)
        // in its error.
        if (!PemContent.isPresentInText(text)) {
            throw new IllegalArgumentException(
                    file + " is not in PEM format: it has no BEGIN and END lines");
        }
        return text;
    }

    /** Returns whether a file has an unterminated block, which the parser would skip silently. */
    boolean isTruncated() {
        return Stream.of(certificate, privateKey, authority)
                .filter(Objects::nonNull)
                .anyMatch(text -> count(BEGIN, text) != count(END, text));
    }

    /** Returns whether the key is encrypted, in the form of PKCS#8 or in OpenSSL's older form. */
    boolean hasEncryptedKey() {
        return privateKey != null
                && (privateKey.contains("BEGIN ENCRYPTED PRIVATE KEY")
                        || privateKey.contains("Proc-Type: 4,ENCRYPTED"));
    }

    private static long count(Pattern pattern, String text) {
        return pattern.matcher(text).results().count();
    }

    /** Omits the content, which includes a private key. */
    @Override
    public String toString() {
        return "PemFiles";
    }
}
