package io.lynse.shard.grpc.control;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;

import io.grpc.BindableService;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.Server;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lynse.net.RequestStream;
import io.lynse.net.UnaryResponse;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.v1.HeartbeatGrpc;
import io.lynse.wire.v1.HostReport;
import io.lynse.wire.v1.RaftExchangeGrpc;
import io.lynse.wire.v1.RaftMessage;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;

/** Tests the service together with its client, {@link RequestStream}. The peer echoes requests. */
class HeartbeatServiceTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final String STREAM = HeartbeatGrpc.SERVICE_NAME;
    private static final String UNARY = RaftExchangeGrpc.SERVICE_NAME;

    private final String name = InProcessServerBuilder.generateName();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName(name).directExecutor().build();
    private final RequestStream<RaftMessage, RaftMessage> requests =
            new RequestStream<>(
                    channel,
                    RaftExchangeGrpc.getAppendEntriesMethod(),
                    HeartbeatGrpc.getAppendEntriesMethod());
    private final List<String> calls = new CopyOnWriteArrayList<>();
    private Function<RaftMessage, CompletableFuture<RaftMessage>> handler =
            CompletableFuture::completedFuture;
    private final HeartbeatService heartbeats =
            new HeartbeatService(
                    _ -> HostReport.getDefaultInstance(),
                    Runnable::run,
                    request -> handler.apply(request),
                    Runnable::run);
    private @Nullable Server server;

    @AfterEach
    void stop() {
        channel.shutdownNow();
        if (server != null) server.shutdownNow();
    }

    @Test
    void requestsShareOneCall() throws IOException {
        start(heartbeats);

        assertEchoes("a", "b", "c");

        assertThat(calls).containsExactly(STREAM);
    }

    @Test
    void peerWithoutTheServiceGetsUnaryCalls() throws IOException {
        start();

        assertEchoes("a", "b", "c");

        assertThat(calls).containsExactly(UNARY, UNARY, UNARY);
    }

    @Test
    void failedRequestIsRepeatedInAUnaryCall() throws IOException {
        start(heartbeats);
        handler = _ -> CompletableFuture.failedFuture(new IOException("planted"));

        assertEchoes("a");

        assertThat(calls).containsExactly(STREAM, UNARY);
    }

    @Test
    void lateResponseIsNotTakenForTheNextOne() throws IOException {
        start(heartbeats);
        var held = new ArrayList<Runnable>();
        handler = request -> respondLater(request, held);

        Throwable failure =
                requests.send(message("a"), Duration.ofMillis(1))
                        .handle((_, failed) -> failed)
                        .join();
        CompletableFuture<RaftMessage> next = requests.send(message("b"), TIMEOUT);
        held.forEach(Runnable::run);

        assertThat(Status.fromThrowable(failure).getCode())
                .isEqualTo(Status.Code.DEADLINE_EXCEEDED);
        assertThat(next.join()).isEqualTo(message("b"));
        assertThat(calls).containsExactly(STREAM, STREAM);
    }

    @Test
    void concurrentRequestsGetTheirOwnResponses() throws IOException {
        start(heartbeats);
        var held = new ArrayList<Runnable>();
        handler = request -> respondLater(request, held);

        CompletableFuture<RaftMessage> first = requests.send(message("a"), TIMEOUT);
        CompletableFuture<RaftMessage> second = requests.send(message("b"), TIMEOUT);
        held.reversed().forEach(Runnable::run);

        assertThat(first.join()).isEqualTo(message("a"));
        assertThat(second.join()).isEqualTo(message("b"));
    }

    @Test
    void stoppingPeerDoesNotRespondOnAnOpenCall() throws IOException {
        Server peer = start(heartbeats);
        assertEchoes("a");

        peer.shutdown();
        heartbeats.endCalls();

        assertThat(
                        requests.send(message("b"), TIMEOUT)
                                .handle((_, failed) -> Status.fromThrowable(failed).getCode())
                                .join())
                .isEqualTo(Status.Code.UNAVAILABLE);
        assertThat(peer.isTerminated()).isTrue();
    }

    @Test
    void secondRequestBeforeTheResponseEndsTheCall() throws IOException {
        start(heartbeats);
        handler = _ -> new CompletableFuture<>();
        var response = new UnaryResponse<RaftMessage>();

        StreamObserver<RaftMessage> call = HeartbeatGrpc.newStub(channel).appendEntries(response);
        call.onNext(message("a"));
        call.onNext(message("b"));

        assertThat(Status.fromThrowable(response.future().exceptionNow()).getCode())
                .isEqualTo(Status.Code.INVALID_ARGUMENT);
    }

    private static CompletableFuture<RaftMessage> respondLater(
            RaftMessage request, List<Runnable> held) {
        return CompletableFuture.supplyAsync(() -> request, held::add);
    }

    private void assertEchoes(String... texts) {
        for (String text : texts)
            assertThat(requests.send(message(text), TIMEOUT).join()).isEqualTo(message(text));
    }

    private static RaftMessage message(String text) {
        return RaftMessage.newBuilder().setMessage(ByteString.copyFromUtf8(text)).build();
    }

    /** Starts a peer with the unary method and further services. */
    private Server start(BindableService... services) throws IOException {
        var builder =
                InProcessServerBuilder.forName(name)
                        .directExecutor()
                        .addService(
                                new RaftExchangeGrpc.RaftExchangeImplBase() {
                                    @Override
                                    public void appendEntries(
                                            RaftMessage request,
                                            StreamObserver<RaftMessage> reply) {
                                        Replies.respond(reply, () -> request);
                                    }
                                })
                        .intercept(
                                new ServerInterceptor() {
                                    @Override
                                    public <Q, R> ServerCall.Listener<Q> interceptCall(
                                            ServerCall<Q, R> call,
                                            Metadata headers,
                                            ServerCallHandler<Q, R> next) {
                                        calls.add(
                                                String.valueOf(
                                                        call.getMethodDescriptor()
                                                                .getServiceName()));
                                        return next.startCall(call, headers);
                                    }
                                });
        for (BindableService service : services) builder.addService(service);
        server = builder.build().start();
        return server;
    }
}
