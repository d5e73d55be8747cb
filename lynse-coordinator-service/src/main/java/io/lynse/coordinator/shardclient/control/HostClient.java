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
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.HostImage;
import io.lynse.metadata.wire.HostWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.request.Deadline;
import io.lynse.wire.MemoryWire;
import io.lynse.wire.v1.DescribeHostRequest;
import io.lynse.wire.v1.HostGrpc;
import io.lynse.wire.v1.HostReport;
import io.lynse.wire.v1.MemberProbe;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ProbeMembersRequest;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** A client for the service that a host provides about itself. Thread-safe. */
public final class HostClient {

    private final NodeAddress address;
    private final ManagedChannel channel;
    private final PolledOwnerState polledOwner;

    public HostClient(NodeAddress address, ManagedChannel channel, PolledOwnerState polledOwner) {
        this.polledOwner = polledOwner;
        this.address = address;
        this.channel = channel;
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
     * Returns the status of a registered host, like {@link #describe}. The host remembers the
     * cluster id briefly, so that a wiped seed does not form a second cluster.
     *
     * @param voters the voters' URIs, with which a wiped seed finds its cluster; empty unless the
     *     caller's host is the Raft leader
     * @param replacesProbes whether the caller omits probes while the members' digest is unchanged
     */
    public HostStatus poll(
            String clusterId, List<String> voters, boolean replacesProbes, Deadline deadline) {
        long requestedAtNanos = System.nanoTime();
        return call(
                DescribeHostRequest.newBuilder()
                        .setPollingClusterId(clusterId)
                        .addAllPollingVoters(voters)
                        .setReplacesProbes(replacesProbes)
                        .build(),
                deadline,
                report -> {
                    if (!report.getOwnerReport().isEmpty())
                        polledOwner.record(ownerState(report), requestedAtNanos);
                    return status(report);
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
        return call(request, deadline, HostClient::status);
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
            throw new LynseException(
                    new LynseError.Internal(
                            address + " sent an invalid status: " + malformed.getMessage()),
                    malformed);
        }
    }

    private static HostStatus status(HostReport report) {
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
                MemoryWire.usage(report.getMemoryList()),
                report.getPollingClusterId(),
                report.getPollingVotersList(),
                report.hasMembersDigest() ? report.getMembersDigest() : null,
                report.getMachine(),
                report.getSettingsReport());
    }
}
