package io.lynse.shard.grpc.control;

import io.lynse.engine.Engine;
import io.lynse.memory.MemoryPool;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.model.capacity.Capacity;
import io.lynse.model.cluster.CredentialStatus;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.UploadReport;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.grpc.transport.StaleEpochCounter;
import io.lynse.shard.membership.GroupView;
import io.lynse.shard.membership.LeaseGate;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.membership.RuntimeState;
import io.lynse.shard.membership.ViewWire;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.Divergence;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.stream.ReplicaStreams;
import io.lynse.shard.transfer.CatchUpProgress;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.storage.disk.FsyncMonitor;
import io.lynse.wire.CapacityWire;
import io.lynse.wire.CredentialWire;
import io.lynse.wire.MemoryWire;
import io.lynse.wire.UploadWire;
import io.lynse.wire.v1.ComparedRows;
import io.lynse.wire.v1.FilesTaken;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ResourceReport;
import io.lynse.wire.v1.Unreached;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Applies the view and the lease of a probe, and reports the state of the member. */
public final class ProbeHandlers {
    private final Engine engine;
    private final @Nullable ReplicaStreams streams;
    private final NodeMembership membership;
    private final MemberDriver member;
    private final @Nullable CheckpointUploader uploader;
    private final LeaseGate leases;
    private final ReceivedDeclarations declarations;
    private final String version;
    private final Supplier<CredentialStatus> credentials;
    private final StaleEpochCounter staleEpochCounter;
    private final Executor executor;
    private final ColdIndexes coldIndexes;
    private volatile int lastProbeDigest;

    public ProbeHandlers(
            Engine engine,
            @Nullable ReplicaStreams streams,
            NodeMembership membership,
            MemberDriver member,
            @Nullable CheckpointUploader uploader,
            LeaseGate leases,
            ReceivedDeclarations declarations,
            String version,
            Supplier<CredentialStatus> credentials,
            StaleEpochCounter staleEpochCounter,
            Executor executor) {
        this.engine = engine;
        this.streams = streams;
        this.membership = membership;
        this.member = member;
        this.uploader = uploader;
        this.leases = leases;
        this.declarations = declarations;
        this.version = version;
        this.credentials = credentials;
        this.staleEpochCounter = staleEpochCounter;
        this.executor = executor;
        this.coldIndexes = new ColdIndexes(engine);
    }

    public ProbeReply probe(ProbeRequest request) {
        GroupView view = acceptProbe(request);
        List<Long> cold = coldIndexes.collectionIds().join();
        return finishProbe(request, member.probe(view, request.getUri(), Deadlines.current()), cold)
                .setCredentials(CredentialWire.report(credentials.get()))
                .setResources(resources())
                .addAllMemory(MemoryWire.reports(MemoryPool.ofThisProcess().usage()))
                .build();
    }

    /** A member that has stopped reports the cause with its integrity. */
    private String accessFailure(MemberReport report) {
        String failure = engine.storage().permissionFailure();
        return failure == null || report.integrity() != DataIntegrity.INTACT ? "" : failure;
    }

    private ResourceReport resources() {
        Runtime runtime = Runtime.getRuntime();
        return ResourceReport.newBuilder()
                .setHeapUsedBytes(runtime.totalMemory() - runtime.freeMemory())
                .setDiskFreeBytes(engine.health().diskFreeBytes())
                .build();
    }

    /**
     * Starts a probe without blocking. The reply has no memory report. If the member hangs, the
     * result never completes.
     */
    public CompletableFuture<ProbeReply> startProbe(ProbeRequest request, Deadline deadline) {
        GroupView view = acceptProbe(request);
        return coldIndexes
                .collectionIds()
                .thenCompose(cold -> {
                    var status = new CompletableFuture<MemberDriver.ProbeResult>();
                    // Chained first, so that the thread that the host's members share never
                    // builds a reply.
                    var reply =
                            status.thenApply(result -> finishProbe(request, result, cold).build());
                    if (!member.tryStartProbe(view, request.getUri(), status)) {
                        var _ =
                                status.completeAsync(
                                        () -> member.probe(view, request.getUri(), deadline),
                                        executor);
                    }
                    return reply;
                });
    }

    /**
     * Returns a hash of this member's state, without blocking or waking the member's thread. The
     * state that only a probe can read is that of the latest probe, so the leader's findings reach
     * the other coordinators.
     */
    public int stateDigest(boolean replacesProbe) {
        if (replacesProbe) member.onProbeOmitted();
        return Objects.hash(
                lastProbeDigest,
                engine.appliedLsn(),
                engine.quarantine(),
                engine.health().isFull(),
                capacityDigest(),
                FsyncMonitor.ofThisProcess().check().isZero(),
                engine.storage().permissionFailure(),
                membership.state().leadingEpoch(),
                member.isDraining());
    }

    /** Changes only at a threshold, so that an idle node needs no probes. */
    private int capacityDigest() {
        int digest = 0;
        for (Capacity each : capacities())
            digest = 3 * digest + (each.isFull() ? 2 : each.isNear() ? 1 : 0);
        return digest;
    }

    private List<Capacity> capacities() {
        var capacities = new ArrayList<>(engine.nodeCapacity().capacities());
        if (streams != null) capacities.add(streams.blockCapacity());
        return capacities;
    }

    /** Records the lease of a probe, and returns its view. */
    private @Nullable GroupView acceptProbe(ProbeRequest request) {
        var view =
                request.hasView()
                        ? Replies.decode("view", () -> ViewWire.view(request.getView()))
                        : null;
        LeaseEpoch lease =
                Replies.decode("lease_epoch", () -> new LeaseEpoch(request.getLeaseEpoch()));
        // Record the lease before applying the view, because the resulting role may be fenced by
        // it. Ignore the lease of another cluster that once had a node at this address.
        if (view == null || membership.state().persistent().mayBelongTo(view.clusterId())) {
            leases.observe(lease);
            membership.observeClusterLevel(request.getFormatLevel());
            // Release 0.5.0 sends no level.
            if (request.getPacksSupported())
                membership.observeClusterLevel(FormatLevel.PACKS.number());
        }
        return view;
    }

    /**
     * Enables the cluster's formats if this node is a member, and returns the reply. The view has
     * been applied, so a new member enables them before it confirms that it has joined.
     */
    private ProbeReply.Builder finishProbe(
            ProbeRequest request, MemberDriver.ProbeResult viewResult, List<Long> cold) {
        var assignment = membership.state().persistent().assignment();
        if (streams != null
                && assignment != null
                && assignment.view().clusterId().equals(request.getView().getClusterId()))
            streams.enableFormats(request.getFormatLevel());
        return probeReply(viewResult, cold);
    }

    private ProbeReply.Builder probeReply(MemberDriver.ProbeResult viewResult, List<Long> cold) {
        RuntimeState now = membership.state();
        MemberReport report = viewResult.report();
        Optional<String> rejection = viewResult.rejection();
        var assignment = now.persistent().assignment();
        var response =
                ProbeReply.newBuilder()
                        .setNodeId(now.self().value())
                        .setVersion(version)
                        .setClusterId(assignment == null ? "" : assignment.view().clusterId())
                        .setGroup(assignment == null ? "" : assignment.view().group().value())
                        .setSeenEpoch(now.persistent().seenEpoch().value())
                        .setLedEpoch(now.persistent().ledEpoch().value())
                        // A node cannot lead under a view that it rejected, whatever its role in
                        // its own cluster.
                        .setCanLead(report.leads() && rejection.isEmpty())
                        .setRole(report.role().text())
                        .setLastLsn(engine.lastLsn().value())
                        .setCommittedLsn(engine.appliedLsn().value())
                        .setLastEpoch(report.lastEpoch().value())
                        .setUnverified(report.unverified())
                        .setLargestStamp(engine.largestStamp())
                        .setLargestCollectionId(engine.largestCollectionId())
                        .setCopy(report.integrity().text())
                        .setTrouble(
                                Objects.requireNonNullElseGet(
                                        engine.quarantine(),
                                        () -> rejection.orElse(report.problem())))
                        .setPrimarySilentMillis(report.sincePrimaryContact().toMillis())
                        .setPrimaryRefuses(report.primaryRefusedConnection())
                        .setHandedOver(report.handedOver())
                        .setDraining(member.isDraining())
                        .setDiskSilentMillis(engine.health().currentIoDuration().toMillis())
                        .setSlowFsyncMillis(FsyncMonitor.ofThisProcess().check().toMillis())
                        .addAllMemoryWarnings(MemoryPool.ofThisProcess().limits().warnings())
                        .setAccessFailure(accessFailure(report))
                        .setDiskFull(engine.health().isFull())
                        // Each level includes the lower ones, and level 1 requires streams.
                        .setFormatLevel(
                                streams == null
                                        ? FormatLevel.VECTORS.number()
                                        : FormatLevel.CURRENT.number())
                        .setHasStreams(streams != null && streams.hasStreams())
                        .setStreamCount(streams == null ? 0 : streams.streamCount())
                        .addAllColdCollections(cold)
                        .setDeclarationsHash(declarations.hash())
                        .setStaleCalls(staleEpochCounter.count());
        if (streams != null)
            streams.newestRemoteEventNanos().ifPresent(response::setNewestRemoteEventNanos);
        capacities().forEach(each -> response.addCapacities(CapacityWire.report(each)));
        CatchUpProgress rebuild = member.rebuildProgress();
        if (rebuild.phase() != CatchUpProgress.Phase.NONE) {
            response.setFiles(rebuildProgress(rebuild));
        }
        Optional<UploadReport> uploads = uploader == null ? Optional.empty() : uploader.report();
        uploads.map(UploadWire::message).ifPresent(response::setUploads);
        if (report.leads()) response.setCompared(checksumStatus(report));
        viewResult
                .unreached()
                .forEach((uri, reason) -> response.addUnreached(unreached(uri, reason)));
        lastProbeDigest =
                Objects.hash(
                        report.leads(),
                        report.unverified(),
                        report.integrity(),
                        report.problem(),
                        report.agreed(),
                        report.divergence(),
                        viewResult.unreached(),
                        cold,
                        uploads);
        return response;
    }

    private static Unreached unreached(String uri, String reason) {
        return Unreached.newBuilder().setUri(uri).setReason(reason).build();
    }

    private static ComparedRows checksumStatus(MemberReport report) {
        var out = ComparedRows.newBuilder().setAgreedLsn(report.agreed().value());
        Divergence divergence = report.divergence();
        if (divergence == null) return out.build();
        divergence.members().forEach(member -> out.addDiffering(member.uri()));
        return out.setDifferingLsn(divergence.lsn().value())
                .setWhere(divergence.description())
                .build();
    }

    static FilesTaken rebuildProgress(CatchUpProgress progress) {
        return FilesTaken.newBuilder()
                .setPhase(progress.phase().text())
                .setBytesDone(progress.bytesDone())
                .setBytesTotal(progress.bytesTotal())
                .setTrouble(progress.trouble())
                .build();
    }
}
