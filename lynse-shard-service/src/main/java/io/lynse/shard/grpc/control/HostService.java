package io.lynse.shard.grpc.control;

import com.google.protobuf.ByteString;

import io.grpc.Context;
import io.grpc.Contexts;
import io.grpc.Grpc;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.StreamObserver;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.MemoryPool;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.wire.HostWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.HostedUri;
import io.lynse.model.logs.GroupCounts;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.MemberRouter;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.wire.MemoryWire;
import io.lynse.wire.v1.DescribeHostRequest;
import io.lynse.wire.v1.HostGrpc;
import io.lynse.wire.v1.HostReport;
import io.lynse.wire.v1.ProbeMembersReply;
import io.lynse.wire.v1.ProbeMembersRequest;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/** The {@code Host} service. {@code Describe} blocks while it dials back. */
public final class HostService extends HostGrpc.HostImplBase {

    /** The size of the service's thread pool. */
    public static final int THREADS = 8;

    private static final Logger log = LoggerFactory.getLogger(HostService.class);
    private static final Context.Key<String> CALLER = Context.key("caller address");
    private static final Duration DIAL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration POLL_EXPIRY = Duration.ofSeconds(10);

    /** Blocked dials leave two threads for liveness polls. */
    private static final int DIALS_MAX = THREADS - 2;

    private record ClusterPoll(String clusterId, List<String> voters, long atNanos) {
        static final ClusterPoll NONE = new ClusterPoll("", List.of(), 0);

        boolean isRecent() {
            return !clusterId.isEmpty() && System.nanoTime() - atNanos < POLL_EXPIRY.toNanos();
        }
    }

    private final Supplier<HostDescription> description;
    private final Supplier<Optional<String>> clusterId;
    private final Supplier<Optional<ClusterImage>> cache;
    private final Function<String, ManagedChannel> connect;
    private final MemberRouter members;
    private final OwnerService owner;
    private final RecentApplicants applicants = new RecentApplicants();
    private final Semaphore dialPermits = new Semaphore(DIALS_MAX);
    private volatile ClusterPoll lastPoll = ClusterPoll.NONE;

    /**
     * The last poll by the Raft leader of another cluster. The own cluster's polls must not hide
     * it.
     */
    private volatile ClusterPoll lastForeignPoll = ClusterPoll.NONE;

    public HostService(
            Supplier<HostDescription> description,
            Supplier<Optional<String>> clusterId,
            Supplier<Optional<ClusterImage>> cache,
            Function<String, ManagedChannel> connect,
            MemberRouter members,
            OwnerService owner) {
        this.owner = owner;
        this.members = members;
        this.cache = cache;
        this.description = description;
        this.clusterId = clusterId;
        this.connect = connect;
    }

    @Override
    public void describe(DescribeHostRequest request, StreamObserver<HostReport> reply) {
        Replies.respond(Replies.toleratingCancel(reply), () -> report(request));
    }

    @Override
    public void probeMembers(ProbeMembersRequest request, StreamObserver<ProbeMembersReply> reply) {
        Deadline deadline = Deadlines.current();
        ProbeBatch.run(
                request.getProbesList(),
                probe -> members.startProbe(probe, deadline),
                Replies.toleratingCancel(reply));
    }

    private HostReport report(DescribeHostRequest request) {
        String dialedNodeId = request.getDialBack().isEmpty() ? "" : dial(request.getDialBack());
        if (request.hasApplicant()) {
            applicants.add(
                    Replies.decode("applicant", () -> HostWire.host(request.getApplicant())),
                    System.nanoTime());
        }
        if (!request.getPollingClusterId().isEmpty()) recordPoll(request);
        ClusterPoll poll = recentPoll();
        HostDescription self = description.get();
        var report = HostReport.newBuilder();
        if (request.hasPollingClusterId()) report.setOwnerReport(owner.report().toByteString());
        if (!isForeign(request.getPollingClusterId())) {
            report.setMembersDigest(
                    members.stateDigest(self.members(), request.getReplacesProbes()));
            report.setSettingsReport(self.settingsReport());
        }
        if (self.disk() != null) report.setDisk(HostWire.disk(self.disk()));
        return report.setName(self.name())
                .setNodeId(self.nodeId().value())
                .addAllSeeds(self.seeds())
                .addAllRoles(HostWire.roles(self.roles()))
                .setZone(self.zone())
                .setMachine(owner.machine())
                .setClusterId(clusterId.get().orElse(""))
                .setGroups(self.groups() == 0 ? GroupCounts.FIXED_DEFAULT : self.groups())
                .setGroupsFollowNodes(self.groups() == 0)
                .setReplicationFactor(self.replicationFactor())
                .setVersion(self.version())
                .setAcceptsRareAnnouncements(true)
                .setStopping(self.stopping())
                .addAllMembers(self.members())
                .addAllApplicants(
                        applicants.list(System.nanoTime()).stream().map(HostWire::host).toList())
                .setDialBackNodeId(dialedNodeId)
                .setCallerAddress(Objects.requireNonNullElse(CALLER.get(), ""))
                .setDiskFreeBytes(self.diskFreeBytes())
                .setHeapUsedBytes(self.heapUsedBytes())
                .setCpuLoad(self.cpuLoad())
                .addAllMemory(MemoryWire.reports(MemoryPool.ofThisProcess().usage()))
                .setPollingClusterId(poll.clusterId())
                .addAllPollingVoters(poll.voters())
                .setCachedImage(request.getWithCachedImage() ? cachedImage() : ByteString.EMPTY)
                .build();
    }

    private void recordPoll(DescribeHostRequest request) {
        String polling = request.getPollingClusterId();
        long now = System.nanoTime();
        lastPoll = new ClusterPoll(polling, List.of(), now);
        if (request.getPollingVotersCount() > 0 && isForeign(polling)) {
            lastForeignPoll =
                    new ClusterPoll(polling, List.copyOf(request.getPollingVotersList()), now);
        }
    }

    private ClusterPoll recentPoll() {
        ClusterPoll foreign = lastForeignPoll;
        if (foreign.isRecent() && isForeign(foreign.clusterId())) return foreign;
        ClusterPoll any = lastPoll;
        return any.isRecent() ? any : ClusterPoll.NONE;
    }

    private boolean isForeign(String polling) {
        return !clusterId.get().equals(Optional.of(polling));
    }

    private ByteString cachedImage() {
        return cache.get().map(ImageWire::toBytes).orElse(ByteString.EMPTY);
    }

    /** Returns the node id of the host at the address, or an empty string if the call fails. */
    private String dial(String address) {
        HostedUri target =
                Replies.decode("dial_back", () -> HostedUri.parse("grpc://" + address))
                        .filter(uri -> uri.member().isEmpty())
                        .orElseThrow(() ->
                                new LynseException(
                                        LynseError.invalid("dial_back", "must be HOST:PORT")));
        // The other half of the caller's time is left for the response.
        long timeoutNanos =
                Math.min(DIAL_TIMEOUT.toNanos(), Deadlines.current().remainingNanos() / 2);
        if (!dialPermits.tryAcquire()) {
            throw new LynseException(
                    new LynseError.Overloaded(
                            "too many nodes are joining at once; retry", DIAL_TIMEOUT));
        }
        try {
            return requestNodeId(target.address(), timeoutNanos);
        } finally {
            dialPermits.release();
        }
    }

    /** Uses a new channel, because a cached one could repeat an earlier connection failure. */
    private String requestNodeId(String address, long timeoutNanos) {
        ManagedChannel channel = connect.apply(address);
        try {
            return HostGrpc.newBlockingStub(channel)
                    .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS)
                    .describe(DescribeHostRequest.getDefaultInstance())
                    .getNodeId();
        } catch (StatusRuntimeException failure) {
            log.atInfo()
                    .addKeyValue("address", address)
                    .addKeyValue("reason", GrpcErrors.describe(failure.getStatus()))
                    .log("cannot connect back to a joining node");
            return "";
        } finally {
            channel.shutdownNow();
        }
    }

    /** Makes the caller's IP address available to the service. */
    public static final class CallerAddressInterceptor implements ServerInterceptor {
        @Override
        public <Q, R> ServerCall.Listener<Q> interceptCall(
                ServerCall<Q, R> call, Metadata headers, ServerCallHandler<Q, R> next) {
            String address =
                    call.getAttributes().get(Grpc.TRANSPORT_ATTR_REMOTE_ADDR)
                                    instanceof InetSocketAddress remote
                            ? remote.getAddress().getHostAddress()
                            : "";
            return Contexts.interceptCall(
                    Context.current().withValue(CALLER, address), call, headers, next);
        }
    }
}
