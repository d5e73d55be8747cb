package io.lynse.http.tomcat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.Int32Value;

import io.grpc.CallOptions;
import io.grpc.ConnectivityState;
import io.grpc.Grpc;
import io.grpc.InsecureChannelCredentials;
import io.grpc.ManagedChannel;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import io.grpc.stub.ClientCalls;
import io.lynse.http.grpc.GrpcResponses;

import jakarta.servlet.http.HttpServlet;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;

import org.apache.catalina.LifecycleException;
import org.apache.catalina.startup.Tomcat;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.Future;
import java.util.stream.IntStream;

/** Tests the stream limit and the idle timeout with a gRPC client that never retries. */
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

    private final GrpcProtocol protocol = new GrpcProtocol();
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
    void closesAnIdleConnection() throws Exception {
        connect();
        assertThat(channel.getState(false)).isEqualTo(ConnectivityState.READY);
        protocol.setKeepAliveTimeout(2000);

        echo(1).get();

        await().atMost(TIMEOUT).until(() -> channel.getState(false) == ConnectivityState.IDLE);
    }

    private void connect() throws Exception {
        tomcat.setBaseDir(directory.toString());
        tomcat.setPort(0);
        tomcat.getConnector().setProperty("address", LOOPBACK);
        tomcat.getConnector().addUpgradeProtocol(protocol);
        Tomcat.addServlet(tomcat.addContext("", null), "echo", new EchoServlet()).addMapping("/");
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
        @Override
        protected void doPost(HttpServletRequest request, HttpServletResponse response)
                throws IOException {
            request.getInputStream().skipNBytes(5); // The compression flag and the length.
            GrpcResponses.send(response, Int32Value.parseFrom(request.getInputStream()));
        }
    }
}
