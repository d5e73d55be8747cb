package io.lynse.tls;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.autoconfigure.ssl.PemSslBundleProperties;
import org.springframework.boot.autoconfigure.ssl.PropertiesSslBundle;
import org.springframework.boot.ssl.SslBundle;
import org.springframework.boot.ssl.pem.PemContent;

import java.security.GeneralSecurityException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import javax.net.ssl.X509ExtendedKeyManager;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * One immutable version of the certificate, the key and the authority. Each version has its own
 * {@link SSLContext}, so an HTTP connection never resumes a session of an earlier version.
 */
final class TlsMaterial {

    final long version;
    final PemFiles files;
    final SslBundle bundle;

    /** This process's certificate and its intermediates; empty if the process has none. */
    final List<X509Certificate> chain;

    final X509ExtendedKeyManager keys;
    final X509ExtendedTrustManager trust;
    final SSLContext context;

    /** Whether this version's authority accepted its chain when the files were loaded. */
    private final boolean verified;

    /**
     * Parses the files.
     *
     * @throws RuntimeException if the files are malformed or do not match
     */
    TlsMaterial(long version, PemFiles files) {
        if (files.hasEncryptedKey()) {
            throw new IllegalArgumentException(
                    "the private key is encrypted; decrypt it with openssl pkey");
        }
        PemContent certificate = PemContent.of(files.certificate());
        this.chain = certificate == null ? List.of() : certificate.getCertificates();
        CertificateChains.requireOrdered(chain);
        var pem = new PemSslBundleProperties();
        pem.getKeystore().setCertificate(files.certificate());
        pem.getKeystore().setPrivateKey(files.privateKey());
        pem.getKeystore().setVerifyKeys(files.certificate() != null);
        pem.getTruststore().setCertificate(files.authority());
        this.version = version;
        this.files = files;
        this.bundle = PropertiesSslBundle.get(pem);
        this.keys = (X509ExtendedKeyManager) bundle.getManagers().getKeyManagers()[0];
        this.trust = (X509ExtendedTrustManager) bundle.getManagers().getTrustManagers()[0];
        try {
            this.context = SSLContext.getInstance("TLS");
            context.init(
                    new KeyManager[] {new NodeKeys(() -> this)},
                    new TrustManager[] {new NodeTrust(() -> this)},
                    null);
        } catch (GeneralSecurityException unsupported) {
            throw new IllegalStateException("This JVM does not support TLS", unsupported);
        }
        this.verified = verifiesOwnChain();
    }

    private boolean verifiesOwnChain() {
        try {
            return rejectionOf(chain) == null;
        } catch (RuntimeException emptyTrustStore) {
            return false;
        }
    }

    /**
     * Returns why this version must not replace the previous one, or null if it may. Without mutual
     * TLS, the authority can be unrelated to this process's chain. Its rejection then counts only
     * if the previous chain was accepted.
     */
    @Nullable String reasonToKeep(TlsMaterial previous, boolean mutual, Instant now) {
        if (verified || chain.isEmpty()) return null;
        boolean mustVerify = mutual || previous.verified;
        if (!mustVerify && chain.equals(previous.chain)) return null;
        String invalid = CertificateChains.validityFault(chain, now);
        if (invalid != null) return invalid;
        if (mustVerify) {
            return "--tls-certificate has no valid chain to "
                    + (files.authority() == null ? "the JVM trust store" : "--tls-authority")
                    + "; add the missing intermediate or CA certificates";
        }
        return CertificateChains.lacksIntermediate(previous.chain, chain)
                ? "the chain in --tls-certificate lacks an intermediate certificate; append the"
                        + " certificate of '"
                        + chain.getLast().getIssuerX500Principal()
                        + "'"
                : null;
    }

    /**
     * Verifies the certificate of a calling node. A certificate that is valid only for server
     * authentication is accepted too: otherwise a node could pass every probe and still be unable
     * to replicate.
     *
     * @return the cause of the rejection, in ASCII, or null if the certificate is accepted
     */
    @Nullable String rejectionOf(List<X509Certificate> presented) {
        if (presented.isEmpty()) return "no certificate was presented";
        X509Certificate[] certificates = presented.toArray(X509Certificate[]::new);
        try {
            presented.getFirst().checkValidity();
        } catch (CertificateException outsideValidity) {
            return "the certificate has expired or is not yet valid";
        }
        try {
            trust.checkServerTrusted(certificates, "UNKNOWN");
            return null;
        } catch (CertificateException notAServer) {
            try {
                trust.checkClientTrusted(certificates, "UNKNOWN");
                return null;
            } catch (CertificateException untrusted) {
                return "the certificate has no valid chain to the TLS authority";
            }
        }
    }
}
