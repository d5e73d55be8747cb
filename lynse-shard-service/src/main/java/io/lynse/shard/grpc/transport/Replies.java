package io.lynse.shard.grpc.transport;

import io.grpc.StatusRuntimeException;
import io.grpc.stub.ServerCallStreamObserver;
import io.grpc.stub.StreamObserver;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.Supplier;

/**
 * Completes a call with its response, with a caller-visible error, or with an internal error that
 * is logged once.
 */
public final class Replies {

    private static final Logger log = LoggerFactory.getLogger(Replies.class);

    private Replies() {}

    /** Completes a call with the value that {@code work} returns or the error that it throws. */
    public static <R> void respond(StreamObserver<R> reply, Supplier<R> work) {
        R response;
        try {
            response = work.get();
        } catch (RuntimeException failure) {
            reply.onError(status(failure));
            return;
        }
        reply.onNext(response);
        reply.onCompleted();
    }

    /**
     * Ignores cancellation by the caller. Without a cancel handler, responding to a cancelled call
     * would throw.
     */
    public static <R> ServerCallStreamObserver<R> toleratingCancel(StreamObserver<R> reply) {
        var call = (ServerCallStreamObserver<R>) reply;
        call.setOnCancelHandler(() -> {});
        return call;
    }

    public static StatusRuntimeException status(RuntimeException failure) {
        return GrpcErrors.toGrpc(error(failure));
    }

    /** Returns the error for the caller, and logs an unexpected failure. */
    public static LynseError error(Throwable failure) {
        if (failure instanceof LynseException known) return known.error();
        log.atError().setCause(failure).log("gRPC call failed with an unexpected error");
        return new LynseError.Internal("internal error, see the log of the node");
    }

    /**
     * Runs a decoder.
     *
     * @throws LynseException InvalidArgument with the decoder's message if the input is malformed
     */
    public static <T> T decode(String field, Supplier<T> decoder) {
        try {
            return decoder.get();
        } catch (IllegalArgumentException malformed) {
            throw new LynseException(
                    LynseError.invalid(field, String.valueOf(malformed.getMessage())), malformed);
        }
    }
}
