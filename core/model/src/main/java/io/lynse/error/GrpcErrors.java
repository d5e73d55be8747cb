package io.lynse.error;

import io.grpc.Metadata;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.protobuf.ProtoUtils;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.ErrorDetail;

import java.util.Optional;

/**
 * Maps between {@link LynseError} and gRPC. The status code serves generic tools, and the trailer
 * {@code lynse-error-bin} carries the complete error.
 */
public final class GrpcErrors {

    private static final Metadata.Key<ErrorDetail> DETAIL =
            Metadata.Key.of(
                    "lynse-error-bin",
                    ProtoUtils.metadataMarshaller(ErrorDetail.getDefaultInstance()));

    private GrpcErrors() {}

    public static StatusRuntimeException toGrpc(LynseError error) {
        var trailers = new Metadata();
        trailers.put(DETAIL, ErrorWire.detail(error));
        return code(error).toStatus().withDescription(error.message()).asRuntimeException(trailers);
    }

    /**
     * Returns the error that the peer sent. Returns empty for a transport failure, which the caller
     * must classify by its status.
     */
    public static Optional<LynseError> fromGrpc(Throwable failure) {
        Metadata trailers = Status.trailersFromThrowable(failure);
        if (trailers == null) return Optional.empty();
        return Optional.ofNullable(trailers.get(DETAIL)).map(ErrorWire::error);
    }

    private static Status.Code code(LynseError error) {
        return switch (error) {
            case LynseError.InvalidArgument _, LynseError.EmptyCollection _ ->
                    Status.Code.INVALID_ARGUMENT;
            case LynseError.NotFound _ -> Status.Code.NOT_FOUND;
            case LynseError.AlreadyExists _ -> Status.Code.ALREADY_EXISTS;
            case LynseError.StaleEpoch _, LynseError.NotPrimary _ -> Status.Code.ABORTED;
            case LynseError.Conflict _, LynseError.KeyReused _ -> Status.Code.FAILED_PRECONDITION;
            case LynseError.Unavailable _, LynseError.Sealed _ -> Status.Code.UNAVAILABLE;
            case LynseError.Overloaded _, LynseError.PayloadTooLarge _ ->
                    Status.Code.RESOURCE_EXHAUSTED;
            case LynseError.OutcomeUnknown _, LynseError.DeadlineExceeded _ ->
                    Status.Code.DEADLINE_EXCEEDED;
            case LynseError.Unauthorized _ -> Status.Code.UNAUTHENTICATED;
            case LynseError.Unsupported _ -> Status.Code.UNIMPLEMENTED;
            case LynseError.PartialWrite _ -> Status.Code.UNKNOWN;
            case LynseError.Internal _ -> Status.Code.INTERNAL;
        };
    }

    /**
     * Describes a failed call for a message. Omits gRPC's internal details of timeouts and
     * cancellations.
     */
    public static String describe(Status status) {
        if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) return "timed out";
        Throwable cause = status.getCause();
        if (cause != null && cause.getMessage() != null) return cause.getMessage();
        if (status.getCode() == Status.Code.CANCELLED) return "the call was cancelled";
        if (cause != null) return cause.getClass().getSimpleName();
        return status.getDescription() == null ? status.getCode().name() : status.getDescription();
    }
}
