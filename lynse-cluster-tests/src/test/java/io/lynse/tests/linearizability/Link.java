package io.lynse.tests.linearizability;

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
import org.jspecify.annotations.Nullable;

/** A TCP proxy from one caller to one node. Several faults can break it at once, and it works again when all of them are healed. */
public final class Link implements AutoCloseable {

    public enum Cut {
        /** Traffic is held back without any error. Data in flight is delivered after healing, as with TCP retransmission. */
        SILENT,
        /** Open connections are closed, and new ones get "connection refused". */
        REFUSING
    }

    private static final int BUFFER_BYTES = 16 << 10;

    private final InetSocketAddress entrance;
    private final InetSocketAddress target;
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition heard = lock.newCondition();
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private int silent;
    private int refusing;
    private boolean closed;
    private @Nullable ServerSocket listening;

    public Link(InetSocketAddress entrance, InetSocketAddress target) throws IOException {
        this.entrance = entrance;
        this.target = target;
        listen();
    }

    public void cut(Cut how) {
        lock.lock();
        try {
            switch (how) {
                case SILENT -> silent++;
                case REFUSING -> {
                    if (refusing++ == 0) hangUp();
                }
            }
        } finally {
            lock.unlock();
        }
    }

    public void heal(Cut how) {
        lock.lock();
        try {
            switch (how) {
                case SILENT -> {
                    if (--silent == 0) heard.signalAll();
                }
                case REFUSING -> {
                    if (--refusing == 0 && !closed) listen();
                }
            }
        } catch (IOException taken) {
            throw new UncheckedIOException(taken);
        } finally {
            lock.unlock();
        }
    }

    private void listen() throws IOException {
        var server = new ServerSocket();
        server.setReuseAddress(true);
        server.bind(entrance);
        listening = server;
        Thread.ofVirtual().name("link " + entrance).start(() -> accept(server));
    }

    private void hangUp() {
        closeQuietly(listening);
        listening = null;
        open.forEach(Link::closeQuietly);
    }

    private void accept(ServerSocket server) {
        while (true) {
            try {
                Socket caller = server.accept();
                Thread.ofVirtual().start(() -> serve(caller));
            } catch (IOException over) {
                return;
            }
        }
    }

    private void serve(Socket caller) {
        var callee = new Socket();
        try (caller; callee) {
            if (!opens(caller, callee)) return;
            awaitHeard();
            callee.setTcpNoDelay(true);
            caller.setTcpNoDelay(true);
            callee.connect(target);
            Thread back = Thread.ofVirtual().start(() -> pump(callee, caller));
            pump(caller, callee);
            back.join();
        } catch (IOException broken) {
            // The caller sees the connection break.
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        } finally {
            open.remove(caller);
            open.remove(callee);
        }
    }

    /** Registers a connection, unless the link is down. A server socket may accept one more connection while it is being closed. */
    private boolean opens(Socket caller, Socket callee) {
        lock.lock();
        try {
            return refusing == 0 && !closed && open.add(caller) && open.add(callee);
        } finally {
            lock.unlock();
        }
    }

    /** Copies bytes until either socket is closed, then closes both. */
    private void pump(Socket from, Socket to) {
        byte[] buffer = new byte[BUFFER_BYTES];
        try (from; to) {
            InputStream in = from.getInputStream();
            OutputStream out = to.getOutputStream();
            for (int read = in.read(buffer); read >= 0; read = in.read(buffer)) {
                awaitHeard();
                out.write(buffer, 0, read);
            }
        } catch (IOException broken) {
            // The other end also sees the connection break.
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
        }
    }

    private void awaitHeard() throws InterruptedException {
        lock.lock();
        try {
            while (silent > 0 && !closed) heard.await();
        } finally {
            lock.unlock();
        }
    }

    private static void closeQuietly(@Nullable AutoCloseable socket) {
        try {
            if (socket != null) socket.close();
        } catch (Exception gone) {
            // The socket is unusable either way.
        }
    }

    @Override
    public void close() {
        lock.lock();
        try {
            closed = true;
            heard.signalAll();
            hangUp();
        } finally {
            lock.unlock();
        }
    }
}
