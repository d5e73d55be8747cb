package io.lynse.shard.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.ServerInterceptors;
import io.grpc.Status;
import io.grpc.inprocess.InProcessChannelBuilder;
import io.grpc.inprocess.InProcessServerBuilder;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.net.UnaryResponse;
import io.lynse.wire.v1.DescribeHostRequest;
import io.lynse.wire.v1.HostGrpc;
import io.lynse.wire.v1.HostReport;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** Everything runs on the test's thread, which also executes the handlers' tasks. */
class HandlerExecutorTest {
    private final String name = InProcessServerBuilder.generateName();
    private final Queue<Runnable> tasks = new ArrayDeque<>();
    private final ManagedChannel channel =
            InProcessChannelBuilder.forName(name).directExecutor().build();
    private Consumer<StreamObserver<HostReport>> handler = _ -> {};
    private Server server;

    @BeforeEach
    void start() throws IOException {
        var service =
                new HostGrpc.HostImplBase() {
                    @Override
                    public void describe(
                            DescribeHostRequest request, StreamObserver<HostReport> reply) {
                        handler.accept(reply);
                    }
                };
        server =
                InProcessServerBuilder.forName(name)
                        .directExecutor()
                        .addService(
                                ServerInterceptors.interceptForward(
                                        service, new Deadlines(), new HandlerExecutor(tasks::add)))
                        .build()
                        .start();
    }

    @AfterEach
    void stop() {
        channel.shutdownNow();
        server.shutdownNow();
    }

    @Test
    void callNeedsOneTaskWhichHasItsDeadline() {
        handler =
                reply ->
                        Replies.respond(
                                reply,
                                () ->
                                        HostReport.newBuilder()
                                                .setStopping(Deadlines.current().passed())
                                                .build());

        CompletableFuture<HostReport> response = describe();
        assertThat(response).isNotDone();
        tasks.remove().run();

        assertThat(response).isCompletedWithValue(HostReport.getDefaultInstance());
        assertThat(tasks).isEmpty();
    }

    @Test
    void cancellationWaitsForTheHandler() {
        var events = new ArrayList<String>();
        handler =
                reply -> {
                    ((ServerCallStreamObserver<HostReport>) reply)
                            .setOnCancelHandler(() -> events.add("cancelled"));
                    Replies.respond(reply, HostReport::getDefaultInstance);
                    events.add("handled");
                };

        try (Context.CancellableContext caller = Context.current().withCancellation()) {
            caller.run(() -> assertThat(describe()).isNotDone());
        }
        tasks.remove().run();

        assertThat(events).containsExactly("handled", "cancelled");
    }

    @Test
    void handlerThatThrowsFailsTheCall() {
        handler =
                _ -> {
                    throw new IllegalStateException("planted");
                };

        CompletableFuture<HostReport> response = describe();
        tasks.remove().run();

        assertThat(Status.fromThrowable(response.exceptionNow()).getCode())
                .isEqualTo(Status.Code.INTERNAL);
    }

    private CompletableFuture<HostReport> describe() {
        var response = new UnaryResponse<HostReport>();
        HostGrpc.newStub(channel)
                .withDeadlineAfter(1, TimeUnit.HOURS)
                .describe(DescribeHostRequest.getDefaultInstance(), response);
        return response.future();
    }
}
