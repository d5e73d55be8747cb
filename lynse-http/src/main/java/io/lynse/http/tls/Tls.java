package io.lynse.http.tls;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.lynse.http.text.TextFile;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.pem.PemContent;

import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;

import javax.net.ssl.SSLContext;

/**
 * The TLS configuration of this process: its own certificate, and the CA certificates with which it
 * verifies other nodes. The files are read once, so a renewed certificate takes effect at the next
 * start.
 */
public final class Tls {

    /** No certificate of its own. Peers are verified with the JVM trust store. */
    public static final Tls NONE = new Tls(null, false);

    /** The name of the SSL bundle that the web server uses. */
    public static final String BUNDLE = "node";

    private final @Nullable SslBundle bundle;
    private final boolean hasCertificate;

    private Tls(@Nullable SslBundle bundle, boolean hasCertificate) {
        this.bundle = bundle;
        this.hasCertificate = hasCertificate;
    }

    /**
     * Loads the PEM files.
     *
     * @throws IllegalArgumentException if the files are unreadable, malformed or do not match
     */
    public static Tls of(TlsSettings files) {
        if (files.certificate() == null && files.authority() == null) return NONE;
        var pem = new PemSslBundleProperties();
        try {
            pem.getKeystore().setCertificate(pemText(files.certificate()));
            pem.getKeystore().setPrivateKey(pemText(files.privateKey()));
            pem.getKeystore().setVerifyKeys(files.certificate() != null);
            pem.getTruststore().setCertificate(pemText(files.authority()));
            SslBundle bundle = PropertiesSslBundle.get(pem);
            bundle.createSslContext(); // fail now instead of on first use
            return new Tls(bundle, files.certificate() != null);
        } catch (RuntimeException unusable) {
            Throwable rootCause = unusable;
            while (rootCause.getCause() != null) rootCause = rootCause.getCause();
            String detail = rootCause == unusable ? "" : " (" + rootCause.getMessage() + ")";
            throw new IllegalArgumentException(
                    "--tls-certificate, --tls-private-key and --tls-authority must be readable,"
                            + " matching PEM files: "
                            + unusable.getMessage()
                            + detail,
                    unusable);
        }
    }

    private static @Nullable String pemText(@Nullable Path file) {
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

    /**
     * Returns whether this process has a certificate. If it does, all nodes of the cluster must
     * have one.
     */
    public boolean hasCertificate() {
        return hasCertificate;
    }

    /** Returns the credentials for this process's gRPC port. */
    public ServerCredentials server() {
        if (bundle == null || !hasCertificate) return InsecureServerCredentials.create();
        return TlsServerCredentials.newBuilder()
                .keyManager(bundle.getManagers().getKeyManagers())
                .build();
    }

    /** Returns the credentials for connecting to the gRPC port of a node that uses TLS. */
    public ChannelCredentials client() {
        if (bundle == null) return TlsChannelCredentials.create();
        return TlsChannelCredentials.newBuilder()
                .trustManager(bundle.getManagers().getTrustManagers())
                .build();
    }

    /** Returns the context for connecting to the HTTP port of a node that uses TLS. */
    public SSLContext context() {
        try {
            return bundle == null ? SSLContext.getDefault() : bundle.createSslContext();
        } catch (NoSuchAlgorithmException unsupported) {
            throw new IllegalStateException("This JVM has no default TLS context", unsupported);
        }
    }

    /** Registers the certificate with the web server. */
    public void register(SslBundleRegistry registry) {
        if (bundle != null) registry.registerBundle(BUNDLE, bundle);
    }
}
