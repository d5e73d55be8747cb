package io.lynse.shard.grpc.transport;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.ForwardingServerCall.SimpleForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.SearchProfile;
import io.lynse.model.request.StoreReads;
import io.lynse.model.request.UnindexedScans;
import io.lynse.wire.QueryOwner;
import io.lynse.wire.ScanWire;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.TimeUnit;

/**
 * Rejects data path calls that have no deadline, because they could hold threads and memory
 * forever. Health checks and reflection are exempt, because tools may not set a deadline.
 *
 * <p>Each accepted call has one {@link QueryControl}, whose costs are reported in trailers.
 */
public final class Deadlines implements ServerInterceptor {

    private static final LynseError CANCELLED =
            new LynseError.DeadlineExceeded("the caller cancelled the call");

    private static final Context.Key<QueryControl> QUERY = Context.key("query");

    @Override
    public <Q, R> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
        if (Context.current().getDeadline() != null) {
            String owner = headers.get(QueryOwner.HEADER);
            var query = new QueryControl(owner == null ? "" : owner);
            if (headers.containsKey(ScanWire.PROFILE_HEADER)) query.startProfile();
            return Contexts.interceptCall(
                    Context.current().withValue(QUERY, query),
                    reportingScans(call, query),
                    headers,
                    next);
        }
        StatusRuntimeException rejection =
                GrpcErrors.toGrpc(LynseError.invalid("deadline", "a call must carry a deadline"));
        Metadata trailers = rejection.getTrailers();
        call.close(rejection.getStatus(), trailers == null ? new Metadata() : trailers);
        return new ServerCall.Listener<>() {};
    }

    private static <Q, R> ServerCall<Q, R> reportingScans(
            ServerCall<Q, R> call, QueryControl query) {
        return new SimpleForwardingServerCall<>(call) {
            @Override
            public void close(Status status, Metadata trailers) {
                UnindexedScans scans = query.unindexedScans();
                if (!scans.isEmpty()) trailers.put(ScanWire.TRAILER, ScanWire.encode(scans));
                StoreReads reads = query.storeReads();
                if (!reads.isEmpty())
                    trailers.put(ScanWire.STORE_READS_TRAILER, ScanWire.encodeStoreReads(reads));
                if (query.profile() instanceof SearchProfile profile)
                    trailers.put(ScanWire.PLAN_TRAILER, ScanWire.encodePlan(profile));
                super.close(status, trailers);
            }
        };
    }

    /**
     * Like {@link #current}, but the deadline also passes when the call is cancelled. A long query
     * then ends soon after its caller has given up, or its member has stopped.
     */
    public static Deadline untilCancelled() {
        QueryControl control = Objects.requireNonNullElseGet(QUERY.get(), QueryControl::new);
        Deadline deadline = current().controlledBy(control);
        Context.current().addListener(_ -> control.cancel(CANCELLED), Runnable::run);
        return deadline;
    }

    /**
     * Returns the deadline of the current call.
     *
     * @throws LynseException InvalidArgument if the call has none
     */
    public static Deadline current() {
        io.grpc.Deadline deadline = Context.current().getDeadline();
        if (deadline == null) {
            throw new LynseException(
                    LynseError.invalid("deadline", "a call must carry a deadline"));
        }
        return Deadline.after(Duration.ofNanos(deadline.timeRemaining(TimeUnit.NANOSECONDS)));
    }
}
