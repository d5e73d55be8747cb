package io.lynse.http.tomcat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Int32Value;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.lynse.http.grpc.GrpcResponses;
import io.lynse.memory.MemoryBudget;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.apache.catalina.LifecycleException;
import org.apache.catalina.startup.Tomcat;
import org.apache.tomcat.util.threads.VirtualThreadExecutor;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.io.BufferedInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Tests the limits and the idle timeout of a connection. The gRPC client never retries. */
class GrpcProtocolIT {
    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration TIMEOUT = Duration.ofMinutes(2);
    private static final MethodDescriptor.Marshaller<Int32Value> NUMBER =
            ProtoUtils.marshaller(Int32Value.getDefaultInstance());
    private static final MethodDescriptor<Int32Value, Int32Value> ECHO =
            MethodDescriptor.newBuilder(NUMBER, NUMBER)
                    .setType(MethodDescriptor.MethodType.UNARY)
                    .setFullMethodName("test/Echo")
                    .build();

    /** The handler of this number does not return until the test releases it. */
    private static final int BLOCKS = -1;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_HEADERS = 4;
    private static final byte[] MARKER = {1, 2, 3, 4, 5, 6, 7, 8};

    /** HPACK for POST, http, the path / and the authority x. */
    private static final byte[] REQUEST_HEADERS = HexFormat.of().parseHex("838684010178");

    private final MemoryBudget buffers = new MemoryBudget("of the test", 1L << 30);
    private final GrpcProtocol protocol = new GrpcProtocol(buffers);
    private final EchoServlet servlet = new EchoServlet();
    private final Tomcat tomcat = new Tomcat();
    @TempDir private Path directory;

    @SuppressWarnings("NullAway.Init")
    private ManagedChannel channel;

    @AfterEach
    void stop() throws LifecycleException {
        channel.shutdownNow();
        tomcat.stop();
        tomcat.destroy();
    }

    @Test
    void acceptsEveryCallOfAClientThatStaysAtTheStreamLimit() throws Exception {
        protocol.setMaxConcurrentStreams(1);
        connect();

        var responses = IntStream.range(0, 2000).mapToObj(this::echo).toList();

        for (int i = 0; i < responses.size(); i++) {
            assertThat(responses.get(i).get().getValue()).isEqualTo(i);
        }
    }

    @Test
    void refusesCallsWhileTheirBuffersFillTheBudgetAndThenRecovers() throws Exception {
        connect();
        await().atMost(TIMEOUT).until(() -> buffers.usedBytes() == 0);
        try (MemoryBudget.Share otherConnections = buffers.share()) {
            otherConnections.grow(buffers.bytesMax() - 300_000);
            Future<Int32Value> blocked = echo(BLOCKS);
            await().atMost(TIMEOUT).until(() -> buffers.usedBytes() > otherConnections.bytes());

            Throwable refused = catchThrowable(echo(1)::get);

            assertThat(Status.fromThrowable(refused).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            servlet.release.complete(true);
            assertThat(blocked.get().getValue()).isEqualTo(BLOCKS);
        }
        assertThat(echo(2).get().getValue()).isEqualTo(2);
        await().atMost(TIMEOUT).until(() -> buffers.usedBytes() == 0);
    }

    @Test
    void closesAnIdleConnection() throws Exception {
        connect();
        assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);
        protocol.setKeepAliveTimeout(2000);

        echo(1).get();

        await().atMost(TIMEOUT).until(() -> channel.getState(false) == ConnectivityState.IDLE);
    }

    @Test
    void manyParallelAndCancelledCallsKeepTheirConnection() throws Exception {
        connect();
        ClientCall<Int32Value, Int32Value> open = channel.newCall(ECHO, CallOptions.DEFAULT);
        var answer = new CompletableFuture<Status>();
        open.start(
                new ClientCall.Listener<>() {
                    @Override
                    public void onClose(Status status, Metadata trailers) {
                        answer.complete(status);
                    }
                },
                new Metadata());
        open.request(1);

        for (int round = 0; round < 10; round++) {
            var calls = IntStream.range(0, 200).mapToObj(this::echo).toList();
            calls.subList(0, 100).forEach(call -> call.cancel(true));
            for (int i = 100; i < 200; i++) assertThat(calls.get(i).get().getValue()).isEqualTo(i);
        }

        open.sendMessage(Int32Value.of(1));
        open.halfClose();
        assertThat(answer.get().getCode()).isEqualTo(Status.Code.OK);
    }

    @Test
    void cancelledCallsCountUntilTheirHandlersReturn() throws Exception {
        connect();
        try {
            int accepted = 0;
            for (; accepted < 1000; accepted++) {
                var started = new CompletableFuture<Boolean>();
                servlet.onBlocked = () -> started.complete(true);
                var call =
                        ClientCalls.futureUnaryCall(
                                channel.newCall(
                                        ECHO, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT)),
                                Int32Value.of(BLOCKS));
                call.addListener(() -> started.complete(false), Runnable::run);
                if (!started.get()) break;
                call.cancel(true);
            }
            assertThat(accepted).isEqualTo(512);
        } finally {
            servlet.release.complete(true);
        }

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> echo(1).get().getValue() == 1);
    }

    /** The HTTP/2 frames that carry no part of a call. */
    enum Overhead {
        RESETS,
        EMPTY_DATA,
        PINGS,
        SETTINGS,
        SMALL_WINDOW_UPDATES,
        UNKNOWN_TYPE
    }

    @ParameterizedTest
    @EnumSource
    void anExcessOfOverheadFramesClosesOnlyThatConnection(Overhead overhead) throws Exception {
        connect();
        try (var socket =
                new Socket(
                        InetAddress.getLoopbackAddress(), tomcat.getConnector().getLocalPort())) {
            socket.setSoTimeout((int) TIMEOUT.toMillis());
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            OutputStream out = socket.getOutputStream();
            out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            out.write(frame(SETTINGS, 0, 0, new byte[0]));
            out.write(frame(HEADERS, END_HEADERS, 1, REQUEST_HEADERS));

            // Each batch ends with a ping, whose acknowledgement shows that the connection is open.
            int sent = 0;
            boolean open = true;
            while (open && sent < 100_000) {
                var batch = new ByteArrayOutputStream();
                for (int i = 0; i < 500; i++) write(overhead, sent++, batch);
                batch.write(frame(PING, 0, 0, MARKER));
                open = survives(batch.toByteArray(), out, in);
            }

            assertThat(sent).isBetween(1000, 99_999);
        }
        assertThat(echo(7).get().getValue()).isEqualTo(7);
    }

    /** Stream 1 is open at first. Each reset cancels the open stream, and opens the next one. */
    private static void write(Overhead overhead, int number, OutputStream out) throws IOException {
        out.write(
                switch (overhead) {
                    case RESETS -> frame(RESET, 0, 2 * number + 1, new byte[] {0, 0, 0, 8});
                    case EMPTY_DATA -> frame(DATA, 0, 1, new byte[0]);
                    case PINGS -> frame(PING, 0, 0, new byte[8]);
                    case SETTINGS -> frame(SETTINGS, 0, 0, new byte[0]);
                    case SMALL_WINDOW_UPDATES ->
                            frame(WINDOW_UPDATE, 0, 0, new byte[] {0, 0, 0, 1});
                    case UNKNOWN_TYPE -> frame(99, 0, 0, new byte[0]);
                });
        if (overhead == Overhead.RESETS)
            out.write(frame(HEADERS, END_HEADERS, 2 * number + 3, REQUEST_HEADERS));
    }

    private static boolean survives(byte[] batch, OutputStream out, DataInputStream in)
            throws IOException {
        try {
            out.write(batch);
            while (true) {
                int lengthAndType = in.readInt();
                in.skipNBytes(5);
                byte[] payload = in.readNBytes(lengthAndType >>> 8);
                if ((lengthAndType & 0xff) == PING && Arrays.equals(payload, MARKER)) return true;
            }
        } catch (EOFException | SocketException closed) {
            return false;
        }
    }

    private static byte[] frame(int type, int flags, int stream, byte[] payload) {
        return ByteBuffer.allocate(9 + payload.length)
                .putInt(payload.length << 8 | type)
                .put((byte) flags)
                .putInt(stream)
                .put(payload)
                .array();
    }

    private void connect() throws Exception {
        tomcat.setBaseDir(directory.toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", LOOPBACK);
        tomcat.getConnector().addUpgradeProtocol(protocol);
        Tomcat.addServlet(tomcat.addContext("", null), "echo", servlet).addMapping("/");
        tomcat.getConnector().getProtocolHandler().setExecutor(new VirtualThreadExecutor("call-"));
        tomcat.start();
        int port = tomcat.getConnector().getLocalPort();
        channel =
                Grpc.newChannelBuilderForAddress(
                                LOOPBACK, port, InsecureChannelCredentials.create())
                        .disableRetry()
                        .build();
        echo(0).get();
    }

    private Future<Int32Value> echo(int number) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(ECHO, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT)),
                Int32Value.of(number));
    }

    private static final class EchoServlet extends HttpServlet {
        final CompletableFuture<Boolean> release = new CompletableFuture<>();
        volatile Runnable onBlocked = () -> {};

        @Override
        protected void doPost(HttpServletRequest request, HttpServletResponse response)
                throws IOException {
            request.getInputStream().skipNBytes(5); // The compression flag and the length.
            Int32Value number = Int32Value.parseFrom(request.getInputStream());
            if (number.getValue() == BLOCKS) {
                onBlocked.run();
                release.join();
            }
            GrpcResponses.send(response, number);
        }
    }
}
