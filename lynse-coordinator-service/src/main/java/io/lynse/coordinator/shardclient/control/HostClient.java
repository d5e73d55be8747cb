package io.lynse.coordinator.shardclient.control;

import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryUsage;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.wire.HostWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.request.Deadline;
import io.lynse.net.RequestStream;
import io.lynse.wire.MemoryWire;
import io.lynse.wire.v1.DescribeHostRequest;
import io.lynse.wire.v1.HeartbeatGrpc;
import io.lynse.wire.v1.HostGrpc;
import io.lynse.wire.v1.HostReport;
import io.lynse.wire.v1.MemberProbe;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ProbeMembersRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A client for the service that a host provides about itself. Thread-safe. */
public final class HostClient {

    /** The memory report is the largest part of a status, so polls that replace probes reuse it. */
    private static final Duration MEMORY_AGE_MAX = Duration.ofSeconds(10);

    private record PolledMemory(List<MemoryUsage> usage, Deadline expires) {}

    private final NodeAddress address;
    private final ManagedChannel channel;
    private final PolledOwnerState polledOwner;
    private final RequestStream<DescribeHostRequest, HostReport> polls;
    private volatile PolledMemory polledMemory =
            new PolledMemory(List.of(), Deadline.after(Duration.ZERO));

    public HostClient(NodeAddress address, ManagedChannel channel, PolledOwnerState polledOwner) {
        this.polledOwner = polledOwner;
        this.address = address;
        this.channel = channel;
        polls =
                new RequestStream<>(
                        channel, HostGrpc.getDescribeMethod(), HeartbeatGrpc.getDescribeMethod());
    }

    /**
     * Returns the host's status. Blocks until a response or the deadline.
     *
     * @param applicant a host to announce to this host, or null
     * @param dialBack a HOST:PORT that the host should dial and identify, or null
     * @throws LynseException the host's error, or a transport failure as classified by {@link
     *     CallErrors}
     */
    public HostStatus describe(
            @Nullable HostImage applicant, @Nullable String dialBack, Deadline deadline) {
        var request = DescribeHostRequest.newBuilder();
        if (applicant != null) request.setApplicant(HostWire.host(applicant));
        if (dialBack != null) request.setDialBack(dialBack);
        return call(request.build(), deadline);
    }

    /**
     * Requests the status of a registered host, and never blocks. The host remembers the cluster id
     * briefly, so that a wiped seed does not form a second cluster.
     *
     * @param voters the voters' URIs, with which a wiped seed finds its cluster; empty unless the
     *     caller's host is the Raft leader
     * @param replacesProbes whether the caller omits probes while the members' digest is unchanged
     * @return a future that completes on a transport thread, and fails as {@link #describe} does
     */
    public CompletableFuture<HostStatus> poll(
            String clusterId, List<String> voters, boolean replacesProbes, Deadline deadline) {
        long requestedAtNanos = System.nanoTime();
        var request =
                DescribeHostRequest.newBuilder()
                        .setPollingClusterId(clusterId)
                        .addAllPollingVoters(voters)
                        .setReplacesProbes(replacesProbes)
                        .setWithoutMemory(replacesProbes && !polledMemory.expires().passed())
                        .build();
        reconnectIfFailed();
        Duration timeout = Duration.ofNanos(deadline.remainingNanos());
        // Only a new call shows that the host still accepts calls, and this coordinator's key.
        var response =
                replacesProbes ? polls.send(request, timeout) : polls.sendUnary(request, timeout);
        return response.handle((report, failed) -> {
            if (failed != null) throw CallErrors.of(address, CallErrors.Kind.READ, failed);
            try {
                if (!report.getOwnerReport().isEmpty())
                    polledOwner.record(ownerState(report), requestedAtNanos);
                if (report.getMemoryCount() > 0 || !request.getWithoutMemory())
                    polledMemory =
                            new PolledMemory(
                                    MemoryWire.usage(report.getMemoryList()),
                                    Deadline.after(MEMORY_AGE_MAX));
                return status(report, polledMemory.usage());
            } catch (IllegalArgumentException malformed) {
                throw invalidStatus(malformed);
            }
        });
    }

    private static OwnerState ownerState(HostReport report) {
        try {
            return OwnerClient.state(OwnerReport.parseFrom(report.getOwnerReport()));
        } catch (InvalidProtocolBufferException malformed) {
            throw new IllegalArgumentException("the owner report is malformed", malformed);
        }
    }

    /**
     * Returns the image in the host's metadata cache, or empty if the host has no readable cache.
     */
    public Optional<ClusterImage> cachedImage(Deadline deadline) {
        return call(
                DescribeHostRequest.newBuilder().setWithCachedImage(true).build(),
                deadline,
                report ->
                        Optional.of(report.getCachedImage())
                                .filter(bytes -> !bytes.isEmpty())
                                .map(ImageWire::fromBytes));
    }

    /** Probes several members of this host in one call. Never blocks. */
    public void probeMembers(List<BatchedProbe> probes, Deadline deadline) {
        var request = ProbeMembersRequest.newBuilder();
        for (BatchedProbe probe : probes) {
            request.addProbes(
                    MemberProbe.newBuilder()
                            .setMember(Objects.requireNonNull(probe.member().member()))
                            .setRequest(probe.assignment().probeRequest(probe.member())));
        }
        reconnectIfFailed();
        HostGrpc.newStub(channel)
                // A virtual thread could wait behind CPU-bound requests.
                .withExecutor(Runnable::run)
                .withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS)
                .probeMembers(request.build(), new BatchedProbeReplies(probes));
    }

    /** Reconnects to a restarted host immediately, instead of waiting for gRPC's backoff. */
    private void reconnectIfFailed() {
        if (channel.getState(false) == ConnectivityState.TRANSIENT_FAILURE) {
            channel.resetConnectBackoff();
        }
    }

    private HostStatus call(DescribeHostRequest request, Deadline deadline) {
        return call(
                request,
                deadline,
                report -> status(report, MemoryWire.usage(report.getMemoryList())));
    }

    private <T> T call(
            DescribeHostRequest request, Deadline deadline, Function<HostReport, T> decode) {
        reconnectIfFailed();
        try {
            return decode.apply(
                    HostGrpc.newBlockingV2Stub(channel)
                            .withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS)
                            .describe(request));
        } catch (StatusException | StatusRuntimeException failed) {
            throw CallErrors.of(address, CallErrors.Kind.READ, failed);
        } catch (IllegalArgumentException malformed) {
            throw invalidStatus(malformed);
        }
    }

    private LynseException invalidStatus(IllegalArgumentException malformed) {
        return new LynseException(
                new LynseError.Internal(
                        address + " sent an invalid status: " + malformed.getMessage()),
                malformed);
    }

    private static HostStatus status(HostReport report, List<MemoryUsage> memory) {
        return new HostStatus(
                report.getName(),
                new NodeId(report.getNodeId()),
                report.getSeedsList(),
                HostWire.roles(report.getRolesList()),
                report.getZone(),
                report.getClusterId(),
                report.getGroupsFollowNodes() ? 0 : report.getGroups(),
                report.getReplicationFactor(),
                report.getVersion(),
                report.getAcceptsRareAnnouncements(),
                report.getStopping(),
                report.getMembersList(),
                report.getApplicantsList().stream().map(HostWire::host).toList(),
                report.getDialBackNodeId().isEmpty()
                        ? null
                        : new NodeId(report.getDialBackNodeId()),
                report.getCallerAddress(),
                report.getDiskFreeBytes(),
                report.hasDisk() ? HostWire.disk(report.getDisk()) : null,
                report.getHeapUsedBytes(),
                report.getCpuLoad(),
                memory,
                report.getPollingClusterId(),
                report.getPollingVotersList(),
                report.hasMembersDigest() ? report.getMembersDigest() : null,
                report.getMachine(),
                report.getSettingsReport());
    }
}
