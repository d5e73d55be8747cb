package io.lynse.http.tomcat;

import org.apache.tomcat.util.net.NioEndpoint;
import org.apache.tomcat.util.net.SocketWrapperBase;
import org.apache.tomcat.util.net.openssl.ciphers.Cipher;
import org.apache.tomcat.util.net.openssl.ciphers.Group;
import org.apache.tomcat.util.net.openssl.ciphers.SignatureScheme;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Lock;

import javax.net.ssl.SSLEngine;

/**
 * An endpoint that closes its listening socket before it stops accepting.
 *
 * <p>Tomcat does these steps in the opposite order, some milliseconds apart. A connection that
 * arrives between them is reset after the client has sent its request, and a load balancer does not
 * retry such a POST. With this order, only a connection that is in the kernel's accept queue at the
 * instant of the close is reset.
 *
 * <p>At its connection limit, the endpoint closes idle connections, which would otherwise block
 * health checks until their timeout.
 */
final class ListenerFirstEndpoint extends NioEndpoint {

    private static final long ACCEPTOR_WAIT_MILLIS = 1000;
    private static final long FULL_POLL_MILLIS = 20;

    /** A client that was active more recently could be sending a request during the close. */
    private static final long IDLE_MILLIS_MIN = 2000;

    /** One scan closes at most one connection in this many. */
    private static final int EVICTION_DIVISOR = 16;

    private final CountDownLatch acceptorIdle = new CountDownLatch(1);
    private final CountDownLatch acceptorStopped = new CountDownLatch(1);
    private volatile boolean closing;
    private volatile boolean full;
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

    boolean isFull() {
        return full;
    }

    /** The acceptor calls this method before it waits for the next connection. */
    @Override
    protected void countUpOrAwaitConnection() throws InterruptedException {
        try {
            while (isAtLimit() && isRunning() && !isPaused() && !closing) {
                full = true;
                closeLongestIdle();
                if (isAtLimit()) Thread.sleep(FULL_POLL_MILLIS);
            }
        } finally {
            full = false;
        }
        super.countUpOrAwaitConnection();
    }

    private boolean isAtLimit() {
        return getMaxConnections() > 0 && getConnectionCount() >= getMaxConnections();
    }

    private void closeLongestIdle() {
        record Idle(NioSocketWrapper connection, long sinceMillis) {}
        long latest = System.currentTimeMillis() - IDLE_MILLIS_MIN;
        List<Idle> candidates =
                getConnections().stream()
                        .map(NioSocketWrapper.class::cast)
                        // A request that waits for a thread has no read interest.
                        .filter(each -> each.interestOpsHas(SelectionKey.OP_READ))
                        .map(each ->
                                new Idle(each, Math.max(each.getLastRead(), each.getLastWrite())))
                        .filter(idle -> idle.sinceMillis() <= latest)
                        .sorted(Comparator.comparingLong(Idle::sinceMillis))
                        .toList();
        int remaining = Math.ceilDiv(getMaxConnections(), EVICTION_DIVISOR);
        for (Idle candidate : candidates) {
            // A request that waits for its body is a candidate too, and stays open.
            closeIfIdle(candidate.connection());
            if (candidate.connection().isClosed() && --remaining == 0) return;
        }
    }

    /** A client notices a closed connection before it sends a request, and connects again. */
    static void closeIfIdle(SocketWrapperBase<?> connection) {
        Lock processing = connection.getLock();
        if (!processing.tryLock()) return;
        try {
            if (connection.getCurrentProcessor() == null) connection.close();
        } finally {
            processing.unlock();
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
