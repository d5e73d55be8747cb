package io.lynse.tests.overload;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.grpc.CallOptions;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.lynse.tests.overload.Outcome.Type;
import io.lynse.tests.overload.Request.Port;

import org.jspecify.annotations.Nullable;

import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends expensive requests to one node, each on its own connection. It speaks HTTP on a plain
 * socket, so that it can disconnect at any time, and can read a refusal that interrupts an upload.
 */
final class ExpensiveClient {
    /** A request that takes longer has ignored its time limit. */
    private static final Duration HANG_TIMEOUT = TrialNode.REQUEST_TIMEOUT.plusSeconds(50);

    private static final int KEPT_BYTES = 4096;

    /**
     * The server discards up to 2 MB of a refused body. Beyond that, a reset can hide its response.
     */
    private static final int DISCARDED_BYTES_MAX = 2 << 20;

    private static final MethodDescriptor.Marshaller<ByteString> BYTES =
            new MethodDescriptor.Marshaller<>() {
                @Override
                public InputStream stream(ByteString value) {
                    return value.newInput();
                }

                @Override
                public ByteString parse(InputStream ignored) {
                    return ByteString.EMPTY;
                }
            };

    private final TrialNode node;
    private final ScheduledExecutorService timer;

    ExpensiveClient(TrialNode node, ScheduledExecutorService timer) {
        this.node = node;
        this.timer = timer;
    }

    Outcome send(Request request, @Nullable Duration disconnectAfter) throws IOException {
        Duration wait = disconnectAfter == null ? HANG_TIMEOUT : disconnectAfter;
        Outcome outcome =
                switch (request.port()) {
                    case HTTP, QDRANT_REST, SYSLOG -> sendOnSocket(request, wait);
                    case QDRANT_GRPC, OTLP_GRPC -> call(request, wait);
                };
        return outcome.type() == Type.DISCONNECTED && disconnectAfter == null
                ? new Outcome(Type.FAULT, "no complete response within " + HANG_TIMEOUT)
                : outcome;
    }

    private Outcome sendOnSocket(Request request, Duration wait) throws IOException {
        var expired = new AtomicBoolean();
        try (var socket = new Socket()) {
            Future<?> closing =
                    timer.schedule(
                            () -> {
                                expired.set(true);
                                socket.close();
                                return socket;
                            },
                            wait.toMillis(),
                            TimeUnit.MILLISECONDS);
            var response = new ByteArrayOutputStream();
            String failure = "the connection was closed without a response";
            try {
                socket.connect(new InetSocketAddress("127.0.0.1", node.port(request.port())));
                if (request.port() == Port.SYSLOG) {
                    request.body().writeTo(socket.getOutputStream());
                    return new Outcome(Type.OK, "sent");
                }
                exchange(socket, request, response);
            } catch (IOException failed) {
                failure = failed.toString();
            }
            closing.cancel(false);
            if (expired.get()) return new Outcome(Type.DISCONNECTED, "");
            return outcome(request, response.toString(UTF_8), failure);
        }
    }

    private static Outcome outcome(Request request, String response, String failure) {
        int bodyStart = response.indexOf("\r\n\r\n");
        if (bodyStart < 0)
            return new Outcome(
                    request.body().size() > DISCARDED_BYTES_MAX ? Type.BUSY : Type.FAULT, failure);
        return Outcome.ofStatus(
                Integer.parseInt(response.substring(9, 12)), response.substring(bodyStart).strip());
    }

    private static void exchange(Socket socket, Request request, OutputStream response)
            throws IOException {
        var head = new StringBuilder("POST " + request.target() + " HTTP/1.1\r\n");
        head.append("Host: 127.0.0.1\r\nConnection: close\r\n");
        head.append("Authorization: Bearer " + TrialNode.EXPENSIVE_KEY + "\r\n");
        request.headers().forEach((name, value) -> head.append(name + ": " + value + "\r\n"));
        head.append("Content-Length: " + request.body().size() + "\r\n\r\n");
        try {
            var out = new BufferedOutputStream(socket.getOutputStream(), 64 << 10);
            out.write(head.toString().getBytes(UTF_8));
            request.body().writeTo(out);
            out.flush();
        } finally {
            // A write fails if the server has refused the request early.
            InputStream in = socket.getInputStream();
            byte[] buffer = new byte[64 << 10];
            int kept = 0;
            for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
                int added = Math.min(count, KEPT_BYTES - kept);
                response.write(buffer, 0, added);
                kept += added;
            }
        }
    }

    private Outcome call(Request request, Duration wait) {
        var headers = new Metadata();
        headers.put(key("authorization"), "Bearer " + TrialNode.EXPENSIVE_KEY);
        request.headers().forEach((name, value) -> headers.put(key(name), value));
        ManagedChannel channel =
                Grpc.newChannelBuilderForAddress(
                                "127.0.0.1",
                                node.port(request.port()),
                                InsecureChannelCredentials.create())
                        .disableRetry()
                        .maxInboundMessageSize(Integer.MAX_VALUE)
                        .intercept(MetadataUtils.newAttachHeadersInterceptor(headers))
                        .build();
        var method =
                MethodDescriptor.newBuilder(BYTES, BYTES)
                        .setType(MethodDescriptor.MethodType.UNARY)
                        .setFullMethodName(request.target())
                        .build();
        Future<?> closing =
                timer.schedule(channel::shutdownNow, wait.toMillis(), TimeUnit.MILLISECONDS);
        try {
            var _ =
                    ClientCalls.blockingUnaryCall(
                            channel, method, CallOptions.DEFAULT, request.body());
            return Outcome.ofGrpc(Status.OK);
        } catch (StatusRuntimeException failed) {
            return channel.isShutdown()
                    ? new Outcome(Type.DISCONNECTED, "")
                    : Outcome.ofGrpc(failed.getStatus());
        } finally {
            closing.cancel(false);
            channel.shutdownNow();
        }
    }

    private static Metadata.Key<String> key(String name) {
        return Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER);
    }
}
