package io.lynse.coordinator.shardclient.control;

import io.grpc.Status;
import io.grpc.stub.StreamObserver;
import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.memory.MemoryUsage;
import io.lynse.wire.MemoryWire;
import io.lynse.wire.v1.MemberProbeResult;
import io.lynse.wire.v1.ProbeMembersReply;

import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Passes the results of one {@code ProbeMembers} call to its probes. */
final class BatchedProbeReplies implements StreamObserver<ProbeMembersReply> {
    private final Map<Integer, BatchedProbe> pending = new HashMap<>();
    private List<MemoryUsage> memory = List.of();

    BatchedProbeReplies(List<BatchedProbe> probes) {
        for (int index = 0; index < probes.size(); index++) pending.put(index, probes.get(index));
    }

    /** If a reply is malformed, gRPC cancels the call, and {@link #onError} follows. */
    @Override
    public void onNext(ProbeMembersReply message) {
        if (message.getMemoryCount() > 0)
            memory = List.copyOf(MemoryWire.usage(message.getMemoryList()));
        // Decoding first lets the receiving thread handle all reports in one wake-up.
        var reports = new HashMap<Integer, NodeReport>();
        for (MemberProbeResult result : message.getResultsList()) {
            if (result.hasReply())
                reports.put(result.getIndex(), NodeReport.of(result.getReply(), memory));
        }
        for (MemberProbeResult result : message.getResultsList()) {
            BatchedProbe probe = pending.remove(result.getIndex());
            if (probe == null) continue;
            NodeReport report = reports.get(result.getIndex());
            if (report != null) probe.onReport().accept(report);
            else probe.onNoResponse().accept(result.getFailure());
        }
    }

    @Override
    public void onError(Throwable failure) {
        Status status = Status.fromThrowable(failure);
        for (BatchedProbe probe : pending.values()) {
            if (status.getCode() == Status.Code.DEADLINE_EXCEEDED) {
                probe.onNoResponse().accept(CallErrors.reason(status));
            } else {
                probe.onCallFailed().run();
            }
        }
    }

    @Override
    public void onCompleted() {
        pending.values().forEach(probe -> probe.onCallFailed().run());
    }
}
