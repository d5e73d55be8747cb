package io.lynse.http.tomcat;

import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.openssl.ciphers.Cipher;
import org.apache.tomcat.util.net.openssl.ciphers.Group;
import org.apache.tomcat.util.net.openssl.ciphers.SignatureScheme;

import java.io.IOException;
import java.nio.channels.SocketChannel;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLEngine;

/**
 * An endpoint that closes its listening socket before it stops accepting.
 *
 * <p>Tomcat does these steps in the opposite order, some milliseconds apart. A connection that
 * arrives between them is reset after the client has sent its request, and a load balancer does not
 * retry such a POST. With this order, only a connection that is in the kernel's accept queue at the
 * instant of the close is reset.
 */
final class ListenerFirstEndpoint extends NioEndpoint {

    private static final long ACCEPTOR_WAIT_MILLIS = 1000;

    private final CountDownLatch acceptorIdle = new CountDownLatch(1);
    private final CountDownLatch acceptorStopped = new CountDownLatch(1);
    private volatile boolean closing;
    private volatile boolean requestsClientCertificates;

    void requestClientCertificates() {
        requestsClientCertificates = true;
    }

    /**
     * A browser can prompt its user if a server asks for a certificate. Every browser offers HTTP/2
     * in the handshake and no node does, so only clients that do not offer it are asked.
     */
    @Override
    protected SSLEngine createSSLEngine(
            String sniHostName,
            List<Cipher> ciphers,
            List<String> applicationProtocols,
            List<String> protocols,
            List<Group> groups,
            List<SignatureScheme> signatureSchemes) {
        SSLEngine engine =
                super.createSSLEngine(
                        sniHostName,
                        ciphers,
                        applicationProtocols,
                        protocols,
                        groups,
                        signatureSchemes);
        if (requestsClientCertificates && !applicationProtocols.contains("h2")) {
            engine.setWantClientAuth(true);
        }
        return engine;
    }

    /** Refuses new connections. Every connection that was accepted before is served. */
    void stopListening() throws IOException, InterruptedException {
        closing = true;
        try {
            doCloseServerSocket();
            // The wait times out only if the acceptor is blocked by the connection limit.
            var _ = acceptorIdle.await(ACCEPTOR_WAIT_MILLIS, TimeUnit.MILLISECONDS);
        } finally {
            closeServerSocketGraceful();
            acceptorStopped.countDown();
        }
    }

    @Override
    protected SocketChannel serverSocketAccept() throws Exception {
        try {
            return super.serverSocketAccept();
        } catch (IOException | RuntimeException failure) {
            if (!closing) throw failure;
            acceptorIdle.countDown();
            acceptorStopped.await();
            // A stopped acceptor discards this socket and exits. It would log an exception as an
            // error.
            return SocketChannel.open();
        }
    }

    /**
     * Tomcat wakes the acceptor by connecting to it, which is neither possible nor needed after the
     * close.
     */
    @Override
    protected void unlockAccept() {
        if (!closing) super.unlockAccept();
    }
}
