package io.lynse.http.tls;

import io.grpc.ChannelCredentials;
import io.grpc.InsecureServerCredentials;
import io.grpc.ServerCredentials;
import io.grpc.TlsChannelCredentials;
import io.grpc.TlsServerCredentials;
import io.lynse.http.text.TextFile;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.SslBundleRegistry;
import org.springframework.boot.ssl.pem.PemContent;

/**
 * The certificate that this process shows at its ports, and whose certificates it believes at those of other nodes. The files are read once: a
 * renewed certificate counts from the next start.
 */
public final class Tls {

    /** Shows no certificate, and believes those that Java does. */
    public static final Tls NONE = new Tls(null, false);

    /** The name by which the web server finds it. */
    public static final String BUNDLE = "node";

    private final @Nullable SslBundle bundle;
    private final boolean certified;

    private Tls(@Nullable SslBundle bundle, boolean certified) {
        this.bundle = bundle;
        this.certified = certified;
    }

    /** @throws IllegalArgumentException saying what is wrong with the files */
    public static Tls of(TlsSettings files) {
        if (files.certificate() == null && files.authority() == null) return NONE;
        var pem = new PemSslBundleProperties();
        try {
            pem.getKeystore().setCertificate(pemText(files.certificate()));
            pem.getKeystore().setPrivateKey(pemText(files.privateKey()));
            pem.getKeystore().setVerifyKeys(files.certificate() != null);
            pem.getTruststore().setCertificate(pemText(files.authority()));
            SslBundle bundle = PropertiesSslBundle.get(pem);
            bundle.createSslContext(); // reads what is read later otherwise
            return new Tls(bundle, files.certificate() != null);
        } catch (RuntimeException unusable) {
            Throwable deepest = unusable;
            while (deepest.getCause() != null) deepest = deepest.getCause();
            String more = deepest == unusable ? "" : " (" + deepest.getMessage() + ")";
            throw new IllegalArgumentException("--tls-certificate, --tls-private-key and --tls-authority need readable PEM files that fit: " + unusable.getMessage() + more, unusable);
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
        // Spring treats any other text as a location, and would print it (possibly a private key) in its error.
        if (!PemContent.isPresentInText(text)) {
            throw new IllegalArgumentException(file + " is not in PEM format: it has no BEGIN and END lines");
        }
        return text;
    }

    /** Whether this process shows a certificate. Then all nodes of its cluster do. */
    public boolean certified() {
        return certified;
    }

    /** What this process's gRPC port shows. */
    public ServerCredentials server() {
        if (bundle == null || !certified) return InsecureServerCredentials.create();
        return TlsServerCredentials.newBuilder().keyManager(bundle.getManagers().getKeyManagers()).build();
    }

    /** For the gRPC ports of nodes that show a certificate. */
    public ChannelCredentials client() {
        if (bundle == null) return TlsChannelCredentials.create();
        return TlsChannelCredentials.newBuilder().trustManager(bundle.getManagers().getTrustManagers()).build();
    }

    /** For their HTTP ports. */
    public SSLContext context() {
        try {
            return bundle == null ? SSLContext.getDefault() : bundle.createSslContext();
        } catch (NoSuchAlgorithmException none) {
            throw new IllegalStateException("this Java speaks no TLS", none);
        }
    }

    /** Gives the web server what it shows. */
    public void register(SslBundleRegistry registry) {
        if (bundle != null) registry.registerBundle(BUNDLE, bundle);
    }
}
