package io.lynse.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;

import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Verifies servers with the current authority, and defers the verification of callers to {@link
 * NodeCertificateInterceptor} and the HTTP port's filter.
 *
 * <p>In TLS 1.3, a caller whose certificate fails the handshake often sees only a connection reset.
 * That is indistinguishable from a crash, and would cause a failover. The handshake therefore only
 * proves that the caller holds the certificate's key, and the call gets an explicit error.
 */
final class NodeTrust extends X509ExtendedTrustManager {

    private final Supplier<TlsMaterial> current;

    NodeTrust(Supplier<TlsMaterial> current) {
        this.current = current;
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, SSLEngine engine) {
        // A resumed session would keep this certificate after the caller has replaced it.
        engine.getHandshakeSession().invalidate();
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current.get().trust.checkClientTrusted(chain, authType, socket);
    }

    @Override
    public void checkClientTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        current.get().trust.checkClientTrusted(chain, authType);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, SSLEngine engine)
            throws CertificateException {
        current.get().trust.checkServerTrusted(chain, authType, engine);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType, Socket socket)
            throws CertificateException {
        current.get().trust.checkServerTrusted(chain, authType, socket);
    }

    @Override
    public void checkServerTrusted(X509Certificate[] chain, String authType)
            throws CertificateException {
        current.get().trust.checkServerTrusted(chain, authType);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current.get().trust.getAcceptedIssuers();
    }
}
