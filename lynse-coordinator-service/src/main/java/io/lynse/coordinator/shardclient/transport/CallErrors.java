package io.lynse.coordinator.shardclient.transport;

import io.grpc.Status;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.error.ReasonCode;
import io.lynse.wire.FrameTooLargeException;
import io.lynse.wire.MessageLimits;

import org.jspecify.annotations.Nullable;

import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.net.UnknownHostException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Translates a failed call into a {@link LynseError}. The key distinction is whether the node may
 * have executed the call. A failure to connect is definite. A connection that breaks after data was
 * sent leaves the outcome unknown.
 */
public final class CallErrors {

    private static final Duration RETRY_AFTER = Duration.ofMillis(200);

    /** gRPC reports the size only in the description of the status. */
    private static final Pattern OVERSIZED_REPLY =
            Pattern.compile(
                    "exceeds maximum size " + MessageLimits.REPLY_BYTES_MAX + ": ([0-9]{1,18})");

    public enum Kind {
        WRITE,
        READ
    }

    private CallErrors() {}

    public static LynseException of(NodeAddress node, Kind kind, Throwable failure) {
        return new LynseException(classify(node, kind, failure), failure);
    }

    static LynseError classify(NodeAddress node, Kind kind, Throwable failure) {
        Optional<LynseError> remoteError = GrpcErrors.fromGrpc(failure);
        // A rejected shard key is the coordinator's misconfiguration. The client must see an
        // unavailable node, not an authentication error.
        if (remoteError.isPresent() && !(remoteError.get() instanceof LynseError.Unauthorized)) {
            return remoteError.get();
        }
        Status status = Status.fromThrowable(failure);
        OptionalLong oversized =
                kind == Kind.READ ? oversizedReplyBytes(status) : OptionalLong.empty();
        if (oversized.isPresent()) {
            return new LynseError.PayloadTooLarge(
                    oversized.getAsLong(), MessageLimits.REPLY_BYTES_MAX);
        }
        String tlsFailure = TlsFailure.reasonOfCall(status);
        if (tlsFailure != null)
            return new LynseError.Unavailable(
                    node + ": " + tlsFailure, RETRY_AFTER, TlsFailure.codeOfCall(status));
        return switch (status.getCode()) {
            case UNAUTHENTICATED, PERMISSION_DENIED ->
                    new LynseError.Unavailable(
                            node + " rejects this coordinator's API key: check --shard-api-key",
                            RETRY_AFTER,
                            ReasonCode.KEY_REJECTED);
            case UNIMPLEMENTED ->
                    unavailable(
                            node
                                    + " uses an incompatible protocol version: "
                                    + status.getDescription());
            case DEADLINE_EXCEEDED ->
                    kind == Kind.READ
                            ? new LynseError.DeadlineExceeded(node + " did not respond in time")
                            : new LynseError.OutcomeUnknown(node + " did not respond in time");
            // The message is too large, so a retry on another member would fail too.
            case RESOURCE_EXHAUSTED ->
                    kind == Kind.READ
                            ? new LynseError.Internal(node + ": " + reason(status))
                            : connectionLost(node, kind, status);
            case UNAVAILABLE ->
                    neverConnected(status.getCause())
                            ? unavailable(
                                    node
                                            + " cannot be reached at its gRPC port "
                                            + node.grpcPort()
                                            + ": "
                                            + reason(status))
                            : connectionLost(node, kind, status);
            default -> connectionLost(node, kind, status);
        };
    }

    /** Returns the size of the reply if either transport rejected the reply for its size. */
    private static OptionalLong oversizedReplyBytes(Status status) {
        if (status.getCause() instanceof FrameTooLargeException frame) {
            return OptionalLong.of(frame.bytes());
        }
        Matcher grpc = OVERSIZED_REPLY.matcher(String.valueOf(status.getDescription()));
        return grpc.find() ? OptionalLong.of(Long.parseLong(grpc.group(1))) : OptionalLong.empty();
    }

    private static LynseError connectionLost(NodeAddress node, Kind kind, Status status) {
        String reason = node + ": the connection broke: " + reason(status);
        return kind == Kind.READ ? unavailable(reason) : new LynseError.OutcomeUnknown(reason);
    }

    private static LynseError unavailable(String reason) {
        return new LynseError.Unavailable(reason, RETRY_AFTER);
    }

    /** Returns whether the host refused the connection, as opposed to a timeout. */
    static boolean isConnectionRefused(Status status) {
        Throwable cause = status.getCause();
        return cause instanceof ConnectException
                && String.valueOf(cause.getMessage()).contains("Connection refused");
    }

    /**
     * Describes a transport failure for operators. Known exception types get a fixed text, and
     * others keep their own message.
     */
    public static String reason(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) return "timed out";
        if (isConnectionRefused(status)) return "Connection refused: no process is listening";
        Throwable cause = status.getCause();
        return switch (cause) {
            case NoRouteToHostException _ -> "no route to host";
            case UnknownHostException _, UnresolvedAddressException _ ->
                    "the host name cannot be resolved";
            case ConnectException _ -> "connection timed out";
            case null, default -> GrpcErrors.describe(status);
        };
    }

    static boolean neverConnected(@Nullable Throwable failure) {
        for (Throwable cause = failure; cause != null; cause = cause.getCause()) {
            if (cause instanceof ConnectException
                    || cause instanceof NoRouteToHostException
                    || cause instanceof UnknownHostException
                    || cause instanceof UnresolvedAddressException) {
                return true;
            }
        }
        return false;
    }
}
