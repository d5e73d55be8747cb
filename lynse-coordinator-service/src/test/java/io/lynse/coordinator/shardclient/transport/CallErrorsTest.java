package io.lynse.coordinator.shardclient.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Status;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.transport.CallErrors.Kind;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.ReasonCode;
import io.lynse.tls.CertificateRejection;
import io.lynse.wire.FrameTooLargeException;
import io.lynse.wire.MessageLimits;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.security.cert.CertificateException;
import java.util.List;

class CallErrorsTest {

    private static final NodeAddress NODE = new NodeAddress("a", 7638);
    private static final LynseError TYPED =
            LynseError.invalid("ids", "external id 7 already exists");

    static final List<Arguments> TABLE =
            List.of(
                    arguments(
                            "an error from the node is passed through",
                            Kind.WRITE,
                            GrpcErrors.toGrpc(TYPED),
                            TYPED.getClass()),
                    arguments(
                            "a failed connect means that nothing was written",
                            Kind.WRITE,
                            unavailable(new ConnectException("Connection refused")),
                            LynseError.Unavailable.class),
                    arguments(
                            "a failed connect is found in a nested cause",
                            Kind.WRITE,
                            unavailable(new IOException("io", new ConnectException("refused"))),
                            LynseError.Unavailable.class),
                    arguments(
                            "an unknown host means that nothing was written",
                            Kind.WRITE,
                            unavailable(new UnknownHostException("a")),
                            LynseError.Unavailable.class),
                    arguments(
                            "a write on a broken connection has an unknown outcome",
                            Kind.WRITE,
                            unavailable(new IOException("Connection reset by peer")),
                            LynseError.OutcomeUnknown.class),
                    arguments(
                            "a read on a broken connection can be retried",
                            Kind.READ,
                            unavailable(new IOException("Connection reset by peer")),
                            LynseError.Unavailable.class),
                    arguments(
                            "a read timeout is not an unknown outcome",
                            Kind.READ,
                            Status.DEADLINE_EXCEEDED.asRuntimeException(),
                            LynseError.DeadlineExceeded.class),
                    arguments(
                            "an oversized message is not retryable",
                            Kind.READ,
                            Status.RESOURCE_EXHAUSTED.asRuntimeException(),
                            LynseError.Internal.class),
                    arguments(
                            "a write timeout has an unknown outcome",
                            Kind.WRITE,
                            Status.DEADLINE_EXCEEDED.asRuntimeException(),
                            LynseError.OutcomeUnknown.class),
                    arguments(
                            "an internal transport failure has an unknown outcome",
                            Kind.WRITE,
                            Status.INTERNAL.asRuntimeException(),
                            LynseError.OutcomeUnknown.class),
                    arguments(
                            "a rejected shard API key is not the client's error",
                            Kind.WRITE,
                            GrpcErrors.toGrpc(new LynseError.Unauthorized("no")),
                            LynseError.Unavailable.class),
                    arguments(
                            "a protocol mismatch means that nothing was written",
                            Kind.WRITE,
                            Status.UNIMPLEMENTED.asRuntimeException(),
                            LynseError.Unavailable.class));

    @ParameterizedTest(name = "{0}")
    @FieldSource("TABLE")
    void classifiesFailure(
            String rule, Kind kind, Throwable failure, Class<? extends LynseError> expected) {
        LynseError classified = CallErrors.classify(NODE, kind, failure);
        assertThat(classified).isInstanceOf(expected);
        if (!classified.equals(TYPED)) assertThat(classified.message()).contains("http://a:7638");
    }

    @Test
    void aReplyAboveTheMessageLimitIsTooLargeOnBothTransports() {
        int limit = MessageLimits.REPLY_BYTES_MAX;
        Throwable grpc =
                Status.RESOURCE_EXHAUSTED
                        .withDescription(
                                "gRPC message exceeds maximum size " + limit + ": 70000000")
                        .asRuntimeException();
        for (Throwable failure :
                List.of(grpc, unavailable(new FrameTooLargeException(70_000_000, limit)))) {
            assertThat(CallErrors.classify(NODE, Kind.READ, failure))
                    .isEqualTo(new LynseError.PayloadTooLarge(70_000_000, limit));
        }
    }

    /**
     * Operators read these reasons in 503 responses, so they must not contain internals of the
     * transport library.
     */
    static final List<Arguments> REASONS =
            List.of(
                    arguments(
                            new ConnectException(
                                    "finishConnect(..) failed: Connection refused:"
                                            + " a/10.0.0.1:17638"),
                            "Connection refused: no process is listening"),
                    arguments(
                            new ConnectException(
                                    "connection timed out after 20000 ms: a/10.0.0.1:17638"),
                            "connection timed out"),
                    arguments(
                            new NoRouteToHostException(
                                    "finishConnect(..) failed: No route to host"),
                            "no route to host"),
                    arguments(new UnknownHostException("a"), "the host name cannot be resolved"),
                    arguments(new UnresolvedAddressException(), "the host name cannot be resolved"),
                    arguments(
                            new IOException("Connection reset by peer"),
                            "Connection reset by peer"));

    @ParameterizedTest
    @FieldSource("REASONS")
    void explainsWhyNodeIsUnreachable(Throwable cause, String reason) {
        assertThat(
                        CallErrors.reason(
                                Status.UNAVAILABLE
                                        .withDescription(
                                                "io exception\nChannel Pipeline: [SslHandler#0]")
                                        .withCause(cause)))
                .isEqualTo(reason);
    }

    private static Throwable unavailable(Throwable cause) {
        return Status.UNAVAILABLE.withCause(cause).asRuntimeException();
    }

    @Test
    void rejectedCredentialsHaveAReasonCode() {
        assertThat(codeOf(Status.UNAUTHENTICATED)).isEqualTo(ReasonCode.KEY_REJECTED);
        assertThat(codeOf(CertificateRejection.status("expired")))
                .isEqualTo(ReasonCode.CERTIFICATE_REJECTED);
        assertThat(
                        codeOf(
                                Status.UNAVAILABLE.withCause(
                                        new IOException(new CertificateException("expired")))))
                .isEqualTo(ReasonCode.CERTIFICATE_REJECTED);
        assertThat(codeOf(Status.UNAVAILABLE)).isEqualTo(ReasonCode.NONE);
    }

    private static ReasonCode codeOf(Status status) {
        return CallErrors.classify(NODE, CallErrors.Kind.READ, status.asRuntimeException()).code();
    }

    @Test
    void aCancelledCallDoesNotShowGrpcInternals() {
        var context = Context.ROOT.withCancellation();
        context.close();
        var failure = Contexts.statusFromCancelled(context).asException();

        assertThat(CallErrors.classify(NODE, Kind.READ, failure).message())
                .contains("cancelled")
                .doesNotContain("io.grpc");
    }
}
