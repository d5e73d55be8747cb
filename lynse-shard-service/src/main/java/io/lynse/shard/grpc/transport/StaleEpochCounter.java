package io.lynse.shard.grpc.transport;

import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseError.StaleEpoch;
import io.lynse.model.cluster.Epoch;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Counts the calls that are rejected because they carry an old epoch, and logs the first one after
 * each promotion.
 */
public final class StaleEpochCounter implements ServerInterceptor {

    private static final Logger log = LoggerFactory.getLogger(StaleEpochCounter.class);

    private final AtomicLong count = new AtomicLong();
    private final AtomicReference<Epoch> lastLoggedEpoch = new AtomicReference<>(Epoch.NONE);

    /** Returns the count since startup. */
    public long count() {
        return count.get();
    }

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        return next.startCall(
                new SimpleForwardingServerCall<>(call) {
                    @Override
                    public void close(Status status, Metadata trailers) {
                        if (status.getCode() == Status.Code.ABORTED
                                && GrpcErrors.fromGrpc(status.asRuntimeException(trailers))
                                                .orElse(null)
                                        instanceof StaleEpoch(Epoch given, Epoch current)) {
                            recordRejection(
                                    call.getMethodDescriptor().getFullMethodName(), given, current);
                        }
                        super.close(status, trailers);
                    }
                },
                headers);
    }

    /** Counts an error that a call returns in a message instead of its status. */
    public void record(String call, LynseError error) {
        if (error instanceof StaleEpoch(Epoch given, Epoch current)) {
            recordRejection(call, given, current);
        }
    }

    private void recordRejection(String call, Epoch given, Epoch current) {
        count.incrementAndGet();
        if (current.equals(lastLoggedEpoch.getAndSet(current))) return;
        log.atInfo()
                .addKeyValue("call", call)
                .addKeyValue("epoch", given)
                .addKeyValue("epoch_seen", current)
                .log("rejected a call with an old epoch");
    }
}
