package io.lynse.bench.cluster;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;

/** A loopback server that maps each route to a raw response. It closes after an HTTP/1.0 one. */
final class ScriptedServer implements AutoCloseable {

    final List<String> routes = new CopyOnWriteArrayList<>();
    final List<String> headers = new CopyOnWriteArrayList<>();
    final AtomicInteger connections = new AtomicInteger();

    private final ServerSocket listener =
            new ServerSocket(0, 50, InetAddress.ofLiteral("127.0.0.1"));
    private final UnaryOperator<String> script;

    ScriptedServer(UnaryOperator<String> script) throws IOException {
        this.script = script;
        Thread.ofPlatform().daemon().start(this::accept);
    }

    URI url() {
        return URI.create("http://127.0.0.1:" + listener.getLocalPort());
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }

    private void accept() {
        while (!listener.isClosed()) {
            try (Socket socket = listener.accept()) {
                connections.incrementAndGet();
                serve(socket);
            } catch (IOException closed) {
                // The client disconnected, or the test closed the listener.
            }
        }
    }

    private void serve(Socket socket) throws IOException {
        var in =
                new BufferedReader(
                        new InputStreamReader(
                                socket.getInputStream(), StandardCharsets.ISO_8859_1));
        for (String first = in.readLine(); first != null; first = in.readLine()) {
            long length = 0;
            for (String line = in.readLine();
                    line != null && !line.isEmpty();
                    line = in.readLine()) {
                headers.add(line);
                if (line.startsWith("Content-Length: "))
                    length = Long.parseLong(line.substring(16));
            }
            if (in.skip(length) < length) return;
            String route = first.split("[ ?]", -1)[1];
            routes.add(route);
            String response = script.apply(route);
            socket.getOutputStream().write(response.getBytes(StandardCharsets.ISO_8859_1));
            if (response.startsWith("HTTP/1.0")) return;
        }
    }
}
