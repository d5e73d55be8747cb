package io.lynse.tls;

import org.apache.tomcat.util.net.SSLContext;

import java.security.KeyManagementException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.function.Supplier;

import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.TrustManager;

/** Makes Tomcat accept each connection with the current certificate. */
record TomcatTlsContext(Supplier<TlsMaterial> current) implements SSLContext {

    @Override
    public void init(KeyManager[] keys, TrustManager[] trust, SecureRandom random)
            throws KeyManagementException {
        throw new KeyManagementException("the context is already initialized");
    }

    @Override
    public void destroy() {
        // A JDK context has no resources to release.
    }

    @Override
    public SSLSessionContext getServerSessionContext() {
        return current.get().context.getServerSessionContext();
    }

    @Override
    public SSLEngine createSSLEngine() {
        return current.get().context.createSSLEngine();
    }

    @Override
    public SSLServerSocketFactory getServerSocketFactory() {
        return current.get().context.getServerSocketFactory();
    }

    @Override
    public SSLParameters getSupportedSSLParameters() {
        return current.get().context.getSupportedSSLParameters();
    }

    @Override
    public X509Certificate[] getCertificateChain(String alias) {
        return current.get().chain.toArray(X509Certificate[]::new);
    }

    @Override
    public X509Certificate[] getAcceptedIssuers() {
        return current.get().trust.getAcceptedIssuers();
    }
}
