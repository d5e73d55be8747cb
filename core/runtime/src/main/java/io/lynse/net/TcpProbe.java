package io.lynse.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Proxy;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * Opens a TCP connection to check whether a process is listening. The probe is cheap, and its
 * result is current, whereas a channel's state may be outdated.
 */
public final class TcpProbe {

    private static final Duration CONNECT_TIMEOUT = Duration.ofMillis(200);

    private TcpProbe() {}

    /**
     * Returns whether the host actively refuses connections to the port. Blocks for at most 400 ms.
     * A timeout, including a slow DNS lookup, does not count as a refusal.
     */
    public static boolean isRefused(String host, int port) {
        return CompletableFuture.supplyAsync(
                        () -> connectIsRefused(host, port), Thread::startVirtualThread)
                .completeOnTimeout(false, 2 * CONNECT_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static boolean connectIsRefused(String host, int port) {
        try (var socket = new Socket(Proxy.NO_PROXY)) {
            socket.connect(
                    new InetSocketAddress(host, port), Math.toIntExact(CONNECT_TIMEOUT.toMillis()));
            return false;
        } catch (ConnectException failed) {
            return String.valueOf(failed.getMessage()).contains("Connection refused");
        } catch (IOException | IllegalArgumentException unknown) {
            return false;
        }
    }
}
