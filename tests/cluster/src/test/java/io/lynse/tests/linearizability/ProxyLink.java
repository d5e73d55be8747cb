package io.lynse.tests.linearizability;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A TCP proxy from one caller to one node. Several faults can break it at once, and it works again
 * when all of them are healed.
 */
public final class ProxyLink implements AutoCloseable {

    public enum FailureMode {
        /**
         * Traffic is held back without any error. Data in flight is delivered after healing, as
         * with TCP retransmission.
         */
        BLACKHOLE,
        /** Open connections are closed, and new ones get "connection refused". */
        RESET
    }

    private static final int BUFFER_BYTES = 16 << 10;

    private final InetSocketAddress listenAddress;
    private final InetSocketAddress target;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition unblocked = lock.newCondition();
    private final Set<Socket> openSockets = ConcurrentHashMap.newKeySet();
    private int blackholeFaults;
    private int resetFaults;
    private boolean closed;
    private @Nullable ServerSocket serverSocket;

    public ProxyLink(InetSocketAddress listenAddress, InetSocketAddress target) throws IOException {
        this.listenAddress = listenAddress;
        this.target = target;
        listen();
    }

    public void fail(FailureMode mode) {
        lock.lock();
        try {
            switch (mode) {
                case BLACKHOLE -> blackholeFaults++;
                case RESET -> {
                    if (resetFaults++ == 0) closeAllSockets();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    public void heal(FailureMode mode) {
        lock.lock();
        try {
            switch (mode) {
                case BLACKHOLE -> {
                    if (--blackholeFaults == 0) unblocked.signalAll();
                }
                case RESET -> {
                    if (--resetFaults == 0 && !closed) listen();
                }
            }
        } catch (IOException bindFailure) {
            throw new UncheckedIOException(bindFailure);
        } finally {
            lock.unlock();
        }
    }

    private void listen() throws IOException {
        var server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(listenAddress);
        serverSocket = server;
        Thread.ofVirtual().name("link " + listenAddress).start(() -> accept(server));
    }

    private void closeAllSockets() {
        closeQuietly(serverSocket);
        serverSocket = null;
        openSockets.forEach(ProxyLink::closeQuietly);
    }

    private void accept(ServerSocket server) {
        while (true) {
            try {
                Socket caller = server.accept();
                Thread.ofVirtual().start(() -> serve(caller));
            } catch (IOException serverClosed) {
                return;
            }
        }
    }

    private void serve(Socket caller) {
        var callee = new Socket();
        try (caller;
                callee) {
            if (!tryRegister(caller, callee)) return;
            awaitUnblocked();
            callee.setTcpNoDelay(true);
            caller.setTcpNoDelay(true);
            callee.connect(target);
            Thread back = Thread.ofVirtual().start(() -> pump(callee, caller));
            pump(caller, callee);
            back.join();
        } catch (IOException broken) {
            // The caller sees the connection break.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        } finally {
            openSockets.remove(caller);
            openSockets.remove(callee);
        }
    }

    /**
     * Registers a connection, unless the link is down. A server socket may accept one more
     * connection while it is being closed.
     */
    private boolean tryRegister(Socket caller, Socket callee) {
        lock.lock();
        try {
            return resetFaults == 0
                    && !closed
                    && openSockets.add(caller)
                    && openSockets.add(callee);
        } finally {
            lock.unlock();
        }
    }

    /** Copies bytes until either socket is closed, then closes both. */
    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from;
                to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                awaitUnblocked();
                out.write(buffer, 0, read);
            }
        } catch (IOException broken) {
            // The other end also sees the connection break.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitUnblocked() throws InterruptedException {
        lock.lock();
        try {
            while (blackholeFaults > 0 && !closed) unblocked.await();
        } finally {
            lock.unlock();
        }
    }

    private static void closeQuietly(@Nullable AutoCloseable socket) {
        try {
            if (socket != null) socket.close();
        } catch (Exception ignored) {
            // The socket is unusable either way.
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            unblocked.signalAll();
            closeAllSockets();
        } finally {
            lock.unlock();
        }
    }
}
