package io.lynse.shard.grpc.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.ManagedChannel;
import io.grpc.Server;
import io.grpc.netty.NettyServerBuilder;
import io.grpc.stub.StreamObserver;
import io.lynse.tls.Tls;
import io.lynse.wire.v1.Heard;
import io.lynse.wire.v1.MemberMessage;
import io.lynse.wire.v1.ReplicationGrpc;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.ref.WeakReference;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;

class NodeChannelsIT {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int MESSAGES = 100;

    @Test
    void anOpenStreamWithoutAResponseReleasesItsSentMessages() throws IOException {
        var received = new CountingObserver<MemberMessage>();
        var service =
                new ReplicationGrpc.ReplicationImplBase() {
                    @Override
                    public StreamObserver<MemberMessage> tell(StreamObserver<Heard> reply) {
                        return received;
                    }
                };
        Server server =
                NettyServerBuilder.forAddress(
                                new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0))
                        .addService(service)
                        .build()
                        .start();
        ManagedChannel channel =
                NodeChannels.factory(null, Tls.NONE).apply("127.0.0.1:" + server.getPort());
        try {
            var replies = new CountingObserver<Heard>();
            StreamObserver<MemberMessage> stream =
                    ReplicationGrpc.newStub(channel).withWaitForReady().tell(replies);
            WeakReference<MemberMessage> first = send(stream);
            for (int i = 1; i < MESSAGES; i++) send(stream);
            await().atMost(TIMEOUT).until(() -> received.events.get() == MESSAGES);

            await().atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .pollInterval(Duration.ofSeconds(1))
                    .until(() -> {
                        System.gc();
                        return first.get() == null;
                    });
            assertThat(replies.events).as("responses and errors").hasValue(0);
        } finally {
            channel.shutdownNow();
            server.shutdownNow();
        }
    }

    private static WeakReference<MemberMessage> send(StreamObserver<MemberMessage> stream) {
        MemberMessage message =
                MemberMessage.newBuilder()
                        .setIntroduction(
                                MemberMessage.Introduction.newBuilder().setUri("x".repeat(1000)))
                        .build();
        stream.onNext(message);
        return new WeakReference<>(message);
    }

    private static final class CountingObserver<T> implements StreamObserver<T> {
        private final AtomicInteger events = new AtomicInteger();

        @Override
        public void onNext(T message) {
            events.incrementAndGet();
        }

        @Override
        public void onError(Throwable failure) {
            events.incrementAndGet();
        }

        @Override
        public void onCompleted() {
            events.incrementAndGet();
        }
    }
}
