package io.lynse.http.net;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Opens a TCP connection to check whether a process is listening. The probe is cheap, and its result is current, whereas a channel's state may be outdated. */
public final class Knock {

    private static final Duration PATIENCE = Duration.ofMillis(200);

    private Knock() {}

    /** Returns whether the host actively refuses connections to the port. Blocks for at most 400 ms. A timeout, including a slow DNS lookup, does not count as a refusal. */
    public static boolean isRefused(String host, int port) {
        return CompletableFuture.supplyAsync(() -> refuses(host, port), Thread::startVirtualThread)
                .completeOnTimeout(false, 2 * PATIENCE.toMillis(), TimeUnit.MILLISECONDS)
                .join();
    }

    private static boolean refuses(String host, int port) {
        try (var socket = new Socket()) {
            socket.connect(new InetSocketAddress(host, port), Math.toIntExact(PATIENCE.toMillis()));
            return false;
        } catch (ConnectException failed) {
            return String.valueOf(failed.getMessage()).contains("Connection refused");
        } catch (IOException | IllegalArgumentException unknown) {
            return false;
        }
    }
}
