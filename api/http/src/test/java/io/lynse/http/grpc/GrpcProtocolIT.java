package io.lynse.http.grpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.assertj.core.api.Assertions.assertThatNoException;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import com.google.protobuf.Int32Value;
import com.google.protobuf.UnknownFieldSet;

import io.grpc.CallOptions;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptors;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.grpc.stub.MetadataUtils;
import io.lynse.http.error.HttpErrors;
import io.lynse.http.routetable.RouteTable;
import io.lynse.http.routetable.SeparatePort;
import io.lynse.memory.MemoryBudget;
import io.lynse.net.TrustedProxies;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tls.Tls;

import jakarta.servlet.FilterChain;
import jakarta.servlet.ServletRequest;
import jakarta.servlet.ServletResponse;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.context.LifecycleProcessor;
import org.springframework.context.support.DefaultLifecycleProcessor;
import org.springframework.context.support.GenericApplicationContext;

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
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;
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

    /** The handler of this number returns a megabyte. */
    private static final int LARGE = -2;

    /** The handler of this number throws. */
    private static final int FAILS = -3;

    private static final int CONNECTIONS_MAX = 3;

    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RESET = 3;
    private static final int SETTINGS = 4;
    private static final int PING = 6;
    private static final int WINDOW_UPDATE = 8;
    private static final int END_STREAM = 1;
    private static final int END_HEADERS = 4;
    private static final byte[] MARKER = {1, 2, 3, 4, 5, 6, 7, 8};

    /** HPACK for POST, http, the path / and the authority x. */
    private static final byte[] REQUEST_HEADERS = HexFormat.of().parseHex("838684010178");

    private final MemoryBudget buffers = new MemoryBudget("of the test", 1L << 30);
    private final EchoHandler handler = new EchoHandler();
    private final int port = FreePorts.find(1).getFirst();

    private int callsMax = 256;
    private Duration idleTimeout = Duration.ofHours(1);
    private Duration ioTimeout = TIMEOUT;

    @SuppressWarnings("NullAway.Init")
    private GrpcServer server;

    @SuppressWarnings("NullAway.Init")
    private ManagedChannel channel;

    @AfterEach
    void stop() {
        handler.release.complete(true);
        channel.shutdownNow();
        server.close();
        await().until(() -> buffers.usedBytes() == 0);
    }

    @Test
    void acceptsEveryCallOfAClientThatStaysAtTheStreamLimit() throws Exception {
        callsMax = 1;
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
            handler.release.complete(true);
            assertThat(blocked.get().getValue()).isEqualTo(BLOCKS);
        }
        assertThat(echo(2).get().getValue()).isEqualTo(2);
        await().atMost(TIMEOUT).until(() -> buffers.usedBytes() == 0);
    }

    @Test
    void closesAnIdleConnection() throws Exception {
        idleTimeout = Duration.ofSeconds(2);
        connect();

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
                handler.onBlocked = () -> started.complete(true);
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
            handler.release.complete(true);
        }

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> echo(1).get().getValue() == 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {16_000, 131_060, 131_072, 262_144, 3_000_000})
    void messagesBeyondTheWindowsArriveWhole(int bytes) throws Exception {
        connect();
        Int32Value message = padded(1, bytes);

        var responses = IntStream.range(0, 8).mapToObj(_ -> echo(message)).toList();

        for (Future<Int32Value> response : responses)
            assertThat(response.get().equals(message)).isTrue();
    }

    @Test
    void aHandlerSeesThatItsCallIsCancelled() throws Exception {
        connect();
        var started = new CompletableFuture<Boolean>();
        handler.onBlocked = () -> started.complete(true);
        Future<Int32Value> call = echo(BLOCKS);
        started.get();
        assertThat(handler.cancelled.getAsBoolean()).isFalse();

        call.cancel(true);

        await().until(handler.cancelled::getAsBoolean);
    }

    @Test
    void anExceptionOfAHandlerFailsOnlyItsCall() throws Exception {
        connect();

        Throwable failure = catchThrowable(echo(FAILS)::get);

        assertThat(Status.fromThrowable(failure).getCode()).isEqualTo(Status.Code.INTERNAL);
        assertThat(echo(1).get().getValue()).isEqualTo(1);
    }

    @Test
    void aTrustedProxyNamesTheClient() throws Exception {
        connect();
        assertThat(handler.client).isEqualTo(LOOPBACK);
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("x-forwarded-for", Metadata.ASCII_STRING_MARSHALLER), "192.0.2.7");

        var _ =
                ClientCalls.blockingUnaryCall(
                        ClientInterceptors.intercept(
                                channel, MetadataUtils.newAttachHeadersInterceptor(headers)),
                        ECHO,
                        CallOptions.DEFAULT,
                        Int32Value.of(1));

        assertThat(handler.client).isEqualTo("192.0.2.7");
    }

    @Test
    void aStoppingServerCompletesItsCallsAndRefusesNewOnes() throws Exception {
        connect();
        var started = new CompletableFuture<Boolean>();
        handler.onBlocked = () -> started.complete(true);
        Future<Int32Value> running = echo(BLOCKS);
        started.get();
        var stopped = new CompletableFuture<Boolean>();

        new GrpcDrain(server).stop(() -> stopped.complete(true));

        await().until(() -> channel.getState(false) != ConnectivityState.READY);
        Throwable refused = catchThrowable(echo(1)::get);
        assertThat(Status.fromThrowable(refused).getCode()).isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(stopped).isNotDone();
        handler.release.complete(true);
        assertThat(running.get().getValue()).isEqualTo(BLOCKS);
        assertThat(stopped).succeedsWithin(TIMEOUT);
    }

    @Test
    void aCallThatOutlastsTheDrainIsCancelledBeforeAnyBeanIsDestroyed() throws Exception {
        create();
        var started = new CompletableFuture<Boolean>();
        handler.onBlocked = () -> started.complete(true);
        var cancelledInTime = new CompletableFuture<Boolean>();
        DisposableBean engine = () -> cancelledInTime.complete(handler.cancelled.getAsBoolean());
        var lifecycles = new DefaultLifecycleProcessor();
        lifecycles.setTimeoutPerShutdownPhase(1);

        try (var context = new GenericApplicationContext()) {
            context.registerBean("lifecycleProcessor", LifecycleProcessor.class, () -> lifecycles);
            context.registerBean(GrpcServer.class, () -> server);
            context.registerBean(GrpcDrain.class, () -> new GrpcDrain(server));
            context.registerBean(DisposableBean.class, () -> engine);
            context.refresh();
            var _ = echo(BLOCKS);
            started.get();
        }

        assertThat(cancelledInTime).isCompletedWithValue(true);
    }

    @Test
    void closesAConnectionThatStallsInItsPreface() throws Exception {
        ioTimeout = Duration.ofSeconds(1);
        start();

        try (Socket socket = openSocket()) {
            socket.getOutputStream().write("PRI * ".getBytes(StandardCharsets.US_ASCII));

            assertThatNoException().isThrownBy(socket.getInputStream()::readAllBytes);
        }
    }

    /** The server answers each data frame of a closed stream with a reset. */
    @Test
    void closesAConnectionWhoseClientLetsTheRepliesPileUp() throws Exception {
        connect();
        var batch = new ByteArrayOutputStream();
        for (int i = 0; i < 1000; i++) batch.write(frame(DATA, 0, 1, new byte[64]));

        try (Socket socket = openStream()) {
            OutputStream out = socket.getOutputStream();
            out.write(frame(RESET, 0, 1, new byte[] {0, 0, 0, 8}));

            assertThatIOException()
                    .isThrownBy(() -> {
                        // The replies exceed the largest buffers of a socket.
                        for (int i = 0; i < 3000; i++) batch.writeTo(out);
                    });
        }
        assertThat(echo(7).get().getValue()).isEqualTo(7);
    }

    @Test
    void aCallThatSendsNothingEndsAndFreesItsBuffers() throws Exception {
        ioTimeout = Duration.ofSeconds(1);
        start();

        try (Socket socket = openStream()) {
            assertThat(awaitFrame(socket, RESET)).containsExactly(0, 0, 0, 0); // NO_ERROR
            await().until(() -> buffers.usedBytes() == 0);
        }
    }

    /** The client never extends its window of 64 KiB. */
    @Test
    void aCallWhoseResponseIsNotAcceptedEndsAndFreesItsBuffers() throws Exception {
        ioTimeout = Duration.ofSeconds(1);
        start();
        byte[] number = Int32Value.of(LARGE).toByteArray();
        var message = ByteBuffer.allocate(5 + number.length).put((byte) 0).putInt(number.length);

        try (Socket socket = openStream()) {
            socket.getOutputStream().write(frame(DATA, END_STREAM, 1, message.put(number).array()));

            assertThat(awaitFrame(socket, RESET)).hasSize(4);
            await().until(() -> buffers.usedBytes() == 0);
        }
    }

    @Test
    void aClientOfHttp1GetsAnError() throws Exception {
        connect();

        try (Socket socket = openSocket()) {
            socket.getOutputStream()
                    .write("GET / HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();

            assertThat(socket.getInputStream())
                    .asString(StandardCharsets.US_ASCII)
                    .startsWith("HTTP/1.1 415")
                    .endsWith("only gRPC");
        }
    }

    @Test
    void aConnectionBeyondTheLimitWaitsForAFreeOne() throws Exception {
        connect();
        try (Socket second = openStream();
                Socket _ = openStream()) {
            // Each open stream holds buffers.
            await().until(() -> buffers.usedBytes() == 2L * GrpcConnection.BUFFER_BYTES_PER_CALL);
            try (Socket waiting = openStream()) {
                waiting.getOutputStream().write(frame(DATA, END_STREAM, 1, new byte[5]));
                assertThat(echo(1).get().getValue()).isEqualTo(1);
                assertThat(waiting.getInputStream().available()).isZero();

                second.shutdownOutput();

                assertThat(awaitFrame(waiting, DATA)).hasSize(5);
            }
        }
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
        try (Socket socket = openStream()) {
            var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
            OutputStream out = socket.getOutputStream();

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
        start();
        echo(0).get();
    }

    private void start() {
        create();
        server.start();
    }

    private void create() {
        var listener =
                new GrpcListener(
                        new TextErrors(),
                        LOOPBACK,
                        port,
                        false,
                        "only gRPC",
                        reason -> {
                            throw new AssertionError(reason);
                        });
        server =
                new GrpcServer(
                        List.of(listener),
                        null,
                        Tls.NONE,
                        new TrustedProxies(List.of(LOOPBACK)),
                        new GrpcConnection.Limits(buffers, 8192, callsMax, idleTimeout, ioTimeout),
                        () -> handler);
        server.limitConnections(CONNECTIONS_MAX);
        channel =
                Grpc.newChannelBuilderForAddress(
                                LOOPBACK, port, InsecureChannelCredentials.create())
                        .disableRetry()
                        .build();
    }

    private Future<Int32Value> echo(int number) {
        return echo(Int32Value.of(number));
    }

    private Future<Int32Value> echo(Int32Value message) {
        return ClientCalls.futureUnaryCall(
                channel.newCall(ECHO, CallOptions.DEFAULT.withDeadlineAfter(TIMEOUT)), message);
    }

    private Socket openSocket() throws IOException {
        var socket = new Socket(InetAddress.getLoopbackAddress(), port);
        socket.setSoTimeout((int) TIMEOUT.toMillis());
        return socket;
    }

    /** Opens a connection on which stream 1 has sent its headers. */
    private Socket openStream() throws IOException {
        Socket socket = openSocket();
        OutputStream out = socket.getOutputStream();
        out.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
        out.write(frame(SETTINGS, 0, 0, new byte[0]));
        out.write(frame(HEADERS, END_HEADERS, 1, REQUEST_HEADERS));
        return socket;
    }

    /** Reads frames until one of this type arrives on stream 1, and returns its payload. */
    private static byte[] awaitFrame(Socket socket, int type) throws IOException {
        var in = new DataInputStream(socket.getInputStream());
        while (true) {
            int lengthAndType = in.readInt();
            in.skipNBytes(1);
            int stream = in.readInt();
            byte[] payload = in.readNBytes(lengthAndType >>> 8);
            if (stream == 1 && (lengthAndType & 0xff) == type) return payload;
        }
    }

    private static final class EchoHandler implements FilterChain {
        final CompletableFuture<Boolean> release = new CompletableFuture<>();
        volatile Runnable onBlocked = () -> {};
        volatile String client = "";
        volatile BooleanSupplier cancelled = () -> false;

        @Override
        public void doFilter(ServletRequest request, ServletResponse response) throws IOException {
            client = request.getRemoteAddr();
            cancelled = GrpcRequests.cancellationCheck(request);
            var out = (HttpServletResponse) response;
            try {
                request.getInputStream().skipNBytes(5); // The compression flag and the length.
                respond(Int32Value.parseFrom(request.getInputStream()), out);
            } catch (IOException incomplete) {
                if (!out.isCommitted()) GrpcResponses.sendError(out, 400, "", "incomplete");
            }
        }

        private void respond(Int32Value number, HttpServletResponse out) throws IOException {
            if (number.getValue() == FAILS) throw new IllegalStateException("planted");
            if (number.getValue() == BLOCKS) {
                onBlocked.run();
                release.join();
            }
            GrpcResponses.send(out, number.getValue() == LARGE ? padded(LARGE, 1 << 20) : number);
        }
    }

    private static Int32Value padded(int number, int bytes) {
        var padding = new byte[bytes];
        new Random(bytes).nextBytes(padding);
        var field =
                UnknownFieldSet.Field.newBuilder()
                        .addLengthDelimited(ByteString.copyFrom(padding))
                        .build();
        return Int32Value.newBuilder()
                .setValue(number)
                .setUnknownFields(UnknownFieldSet.newBuilder().addField(2, field).build())
                .build();
    }

    private static final class TextErrors implements SeparatePort {
        @Override
        public RouteTable table() {
            return new RouteTable(List.of(), List.of());
        }

        @Override
        public void sendError(
                HttpServletRequest request,
                HttpServletResponse response,
                int status,
                String code,
                String message)
                throws IOException {
            if (GrpcRequests.isGrpc(request)) {
                GrpcResponses.sendError(response, status, code, message);
            } else {
                HttpErrors.text(response, status, message);
            }
        }
    }
}
