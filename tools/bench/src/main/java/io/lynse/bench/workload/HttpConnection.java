package io.lynse.bench.workload;

import io.lynse.bench.cluster.LoadConnection;
import io.lynse.bench.cluster.LoadTarget;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/** Sends encoded HTTP requests, each as its headers and an optional body. */
final class HttpConnection implements Requests.Connection {

    private final LoadConnection connection;
    private final IntFunction<ByteBuffer[]> requests;

    private HttpConnection(LoadTarget target, IntFunction<ByteBuffer[]> requests) {
        this.connection = new LoadConnection(target);
        this.requests = requests;
    }

    /** Returns a POST request for each JSON body. Each of the header lines must end in CRLF. */
    static Requests posts(String route, String headers, List<ByteBuffer> bodies) {
        return posts(route, headers, bodies.size(), () -> bodies::get);
    }

    /** Is like the other {@code posts}, with a source of bodies for each connection. */
    static Requests posts(
            String route, String headers, int count, Supplier<IntFunction<ByteBuffer>> sources) {
        return new Requests(
                count,
                target -> {
                    IntFunction<ByteBuffer> bodies = sources.get();
                    String head =
                            target.head("POST", route)
                                    + headers
                                    + "Content-Type: application/json\r\nContent-Length: ";
                    return new HttpConnection(
                            target,
                            i -> {
                                ByteBuffer body = bodies.apply(i);
                                return new ByteBuffer[] {
                                    encode(head + body.remaining() + "\r\n"), body
                                };
                            });
                },
                (_, _) -> {});
    }

    /** Returns a request without a body for each route. */
    static Requests calls(
            String method, List<String> routes, String headers, Requests.Verifier verifier) {
        return new Requests(
                routes.size(),
                target -> {
                    List<ByteBuffer> heads =
                            routes.stream()
                                    .map(route -> encode(target.head(method, route) + headers))
                                    .toList();
                    return new HttpConnection(target, i -> new ByteBuffer[] {heads.get(i)});
                },
                verifier);
    }

    private static ByteBuffer encode(String head) {
        return ByteBuffer.wrap((head + "\r\n").getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void send(int request) throws IOException {
        int status = connection.exchange(requests.apply(request));
        if (status / 100 != 2)
            throw new IOException("HTTP " + status + ": " + connection.bodyExcerpt());
    }

    @Override
    public byte[] response() {
        return connection.body();
    }

    @Override
    public void close() {
        connection.close();
    }
}
