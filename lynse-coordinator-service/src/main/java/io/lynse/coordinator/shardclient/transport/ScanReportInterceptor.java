package io.lynse.coordinator.shardclient.transport;

import io.grpc.CallOptions;
import io.grpc.Channel;
import io.grpc.ClientCall;
import io.grpc.ClientInterceptor;
import io.grpc.ForwardingClientCall.SimpleForwardingClientCall;
import io.grpc.ForwardingClientCallListener.SimpleForwardingClientCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.lynse.model.request.QueryControl;
import io.lynse.model.request.SearchProfile;
import io.lynse.wire.ScanWire;
import io.lynse.wire.v1.ScanReport;
import io.lynse.wire.v1.StoreReadReport;

/** Adds the costs and the plan in a call's trailers to the query that made the call. */
record ScanReportInterceptor(QueryControl query) implements ClientInterceptor {

    @Override
    public <Q, R> ClientCall<Q, R> interceptCall(
            MethodDescriptor<Q, R> method, CallOptions options, Channel next) {
        return new SimpleForwardingClientCall<>(next.newCall(method, options)) {
            @Override
            public void start(Listener<R> listener, Metadata headers) {
                if (query.profile() != null) headers.put(ScanWire.PROFILE_HEADER, "true");
                super.start(recordingScans(listener), headers);
            }
        };
    }

    private <R> ClientCall.Listener<R> recordingScans(ClientCall.Listener<R> listener) {
        return new SimpleForwardingClientCallListener<>(listener) {
            @Override
            public void onClose(Status status, Metadata trailers) {
                try {
                    ScanReport report = trailers.get(ScanWire.TRAILER);
                    if (report != null) query.addUnindexedScans(ScanWire.decode(report));
                    StoreReadReport reads = trailers.get(ScanWire.STORE_READS_TRAILER);
                    if (reads != null) query.addStoreReads(ScanWire.decodeStoreReads(reads));
                    if (status.isOk() && query.profile() instanceof SearchProfile profile)
                        ScanWire.addPlan(trailers.get(ScanWire.PLAN_TRAILER), profile);
                } catch (IllegalArgumentException malformed) {
                    // The report is only diagnostic, so the call keeps its result.
                }
                super.onClose(status, trailers);
            }
        };
    }
}
