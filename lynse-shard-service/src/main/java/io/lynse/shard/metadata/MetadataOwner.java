package io.lynse.shard.metadata;

import com.google.protobuf.InvalidProtocolBufferException;

import io.grpc.ManagedChannel;
import io.lynse.error.IoErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.files.DurableFiles;
import io.lynse.files.PrivateFiles;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.NodeNames;
import io.lynse.metadata.wire.MetadataSize;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.metadata.raft.CommitNotifier;
import io.lynse.shard.metadata.raft.OwnerChannels;
import io.lynse.shard.metadata.raft.RaftInbound;
import io.lynse.shard.metadata.raft.SharedPortRpc;
import io.lynse.storage.directory.AtomicFile;
import io.lynse.task.PeriodicTask;
import io.lynse.wire.v1.MissesLeaderReply;
import io.lynse.wire.v1.MissesLeaderRequest;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ProposeReply;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;

import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.protocol.ClientId;
import org.apache.ratis.protocol.GroupManagementRequest;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientReply;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroup;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftPeer;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.protocol.exceptions.LeaderNotReadyException;
import org.apache.ratis.protocol.exceptions.NotLeaderException;
import org.apache.ratis.server.DivisionInfo;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Function;

/**
 * The Raft server for the cluster metadata on this node. It is idle until the node is made a
 * metadata owner, and an owner resumes its role after a restart. Its Raft identity is the node id,
 * so a new disk at an old address is a different owner.
 */
public final class MetadataOwner implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(MetadataOwner.class);
    private static final int RETAINED_CHANGES = 4096;

    private final Path directory;
    private final RaftServer raft;
    private final RaftInbound inbound;
    private final ImageHistory history;
    private final PendingProposals pendingProposals;
    private final OwnerChannels channels;
    private final CommitNotifier commitNotifier;
    private final LeaderMonitor leaderMonitor;
    private final ClientId self = ClientId.randomId();
    private final AtomicLong callIds = new AtomicLong();
    private final OwnerReconfiguration reconfiguration;
    private final LeaderDiskMonitor diskMonitor;
    private final RemovalDetector removalDetector;
    private final ShutdownOrder shutdownOrder;
    private final ShortageRecovery shortage;
    private final PeriodicTask recovery =
            PeriodicTask.atFixedRate(
                    "metadata-recovery", Duration.ofSeconds(1), this::recoverFromShortage);

    /** The group that is closed for a reopening. This node remains one of its owners. */
    private volatile @Nullable RaftGroupId reopening;

    private MetadataOwner(
            Path directory,
            RaftServer raft,
            SharedPortRpc.Link link,
            ImageHistory history,
            PendingProposals pendingProposals,
            ShortageRecovery shortage,
            Function<String, ManagedChannel> connect) {
        this.shortage = shortage;
        this.directory = directory;
        this.raft = raft;
        this.inbound = link.inbound();
        this.history = history;
        this.pendingProposals = pendingProposals;
        this.channels = link.channels();
        this.commitNotifier = link.commitNotifier();
        this.leaderMonitor =
                new LeaderMonitor(raft.getId().toString(), new KnownLeader(raft), channels);
        var peers = new OwnerPeers(connect);
        this.removalDetector = new RemovalDetector(peers);
        this.shutdownOrder = new ShutdownOrder(peers);
        this.reconfiguration =
                new OwnerReconfiguration(raft, self, callIds, this::confirmRead, this::describe);
        this.diskMonitor = new LeaderDiskMonitor(raft, reconfiguration);
    }

    /**
     * Starts the Raft server, and the group in its directory if there is one.
     *
     * @param directory the Raft storage directory on this node
     * @param connect opens an authenticated channel to an owner at {@code host:port}
     * @throws IOException if the directory cannot be read or written
     * @throws IllegalStateException if the Raft log is corrupt
     */
    public static MetadataOwner start(
            Path directory,
            NodeId node,
            OwnerSettings settings,
            Function<String, ManagedChannel> connect)
            throws IOException {
        return start(directory, node, settings, connect, ShortageRecovery.forDirectory(directory));
    }

    static MetadataOwner start(
            Path directory,
            NodeId node,
            OwnerSettings settings,
            Function<String, ManagedChannel> connect,
            ShortageRecovery shortage)
            throws IOException {
        PrivateFiles.createDirectories(directory);
        var properties = settings.properties(directory);
        repairFiles(directory, properties);
        RaftConfigKeys.Rpc.setType(properties, new SharedPortRpc());
        var history = new ImageHistory(RETAINED_CHANGES);
        var link =
                new SharedPortRpc.Link(
                        new RaftInbound(),
                        new OwnerChannels(connect, System::nanoTime),
                        new CommitNotifier(),
                        text -> NodeNames.replaceIds(text, history.current().image()));
        var pendingProposals = new PendingProposals();
        RaftServer raft =
                RaftServer.newBuilder()
                        .setServerId(RaftPeerId.valueOf(node.value()))
                        .setStateMachineRegistry(_ -> {
                            shortage.onLogOpening();
                            return new MetadataStateMachine(
                                    history,
                                    pendingProposals::markAppended,
                                    shortage::onLogFailed,
                                    settings.raftSnapshotThresholdBytes());
                        })
                        .setProperties(properties)
                        .setParameters(link.asParameters())
                        .build();
        raft.start();
        var owner =
                new MetadataOwner(
                        directory, raft, link, history, pendingProposals, shortage, connect);
        owner.recovery.start();
        owner.group()
                .ifPresent(group ->
                        log.atInfo()
                                .addKeyValue("group", group.getUuid())
                                .log("resuming as a metadata owner"));
        return owner;
    }

    private static void repairFiles(Path directory, RaftProperties properties) throws IOException {
        RaftLogRecovery.recover(directory);
        RaftSnapshotGapRepair.repair(
                directory, RaftServerConfigKeys.Log.Appender.bufferByteLimit(properties));
    }

    /** Reopens the group from its files, as a restart would. The next run repeats a failed step. */
    private synchronized void recoverFromShortage() {
        RaftGroupId group = group().orElse(null);
        if (group == null || recovery.isClosed()) return;
        if (reopening == null && (isRemoved(describe()) || !shortage.shouldReopen(this::hasLeader)))
            return;
        reopening = group;
        if (raft.getGroupIds().iterator().hasNext()) {
            manage(
                    GroupManagementRequest.newRemove(
                            self, raft.getId(), callIds.incrementAndGet(), group, false, false));
        }
        try {
            repairFiles(directory, raft.getProperties());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
        manage(
                GroupManagementRequest.newAdd(
                        self,
                        raft.getId(),
                        callIds.incrementAndGet(),
                        RaftGroup.valueOf(group, List.of()),
                        false));
        reopening = null;
        log.atInfo()
                .addKeyValue("group", group.getUuid())
                .log("reopened the metadata after a lack of disk space or file descriptors");
    }

    private boolean hasLeader() {
        OwnerReport report = describe();
        return report.hasLeader() && !report.getClosed();
    }

    /**
     * Returns whether Raft has stopped unexpectedly on this owner. The node must then be restarted,
     * because the group would silently continue without it. Raft stopping on a removed owner is
     * expected and does not count. Neither does a log that is reopened after a shortage: the node
     * must stay ready for the deletions that free its disk.
     */
    public boolean hasFailed() {
        OwnerReport report = describe();
        boolean logFailed = shortage.needsRestart() && group().isPresent();
        if (!(report.getClosed() || logFailed) || isRemoved(report)) return false;
        removalDetector.checkAsync(report);
        return true;
    }

    /**
     * Returns whether this node has been removed from the owners, according to its own
     * configuration or to another owner.
     */
    private boolean isRemoved(OwnerReport report) {
        return removalDetector.removed()
                || report.getOwnersCount() > 0
                        && report.getOwnersList().stream()
                                .noneMatch(owner -> owner.getNodeId().equals(report.getNodeId()));
    }

    /**
     * Waits before shutdown until the other owners, if there are any, can continue without this
     * node.
     *
     * @param shouldAbort returns true if waiting is pointless because nothing needs the owners any
     *     more
     */
    public void awaitTurnToLeave(Deadline deadline, BooleanSupplier shouldAbort) {
        OwnerReport report = describe();
        if (report.getOwnersCount() > 1 && !report.getClosed() && !isRemoved(report)) {
            shutdownOrder.await(
                    this::describe, () -> deadline.passed() || shouldAbort.getAsBoolean());
        }
    }

    /**
     * Transfers Raft leadership if this owner is the leader. Call this before the node closes its
     * port. Otherwise the node would remain the leader until the process exits, and nothing could
     * commit in the meantime.
     */
    public void transferLeadership(Duration timeout) {
        shutdownOrder.markStopping();
        OwnerReport report = describe();
        if (RaftRole.parse(report.getRole()) != RaftRole.LEADER) return;
        List<Owner> successors = shutdownOrder.successors(report);
        if (successors.isEmpty()) return;
        try {
            reconfiguration
                    .transferLeadership(ownGroup(), successors)
                    .get(timeout.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException | LynseException failure) {
            log.atWarn()
                    .addKeyValue("heirs", successors.stream().map(Owner::getNodeId).toList())
                    .addKeyValue("reason", failure.toString())
                    .log("stopping while still the metadata leader; leadership transfer failed");
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns the Raft service to add to the node's gRPC server. */
    public RaftInbound inbound() {
        return inbound;
    }

    /** Reports whether the leader refuses connections from this owner too. Blocks briefly. */
    public MissesLeaderReply missesLeader(MissesLeaderRequest request) {
        return leaderMonitor.leaderStatus(request);
    }

    /** Returns the local image and its recent changes. */
    public ImageHistory history() {
        return history;
    }

    /** Returns this node's Raft group. A node has at most one. */
    Optional<RaftGroupId> group() {
        var ids = raft.getGroupIds().iterator();
        return ids.hasNext() ? Optional.of(ids.next()) : Optional.ofNullable(reopening);
    }

    /**
     * Verifies that this node is an owner with a known leader.
     *
     * @throws LynseException Unavailable if it is not, because its image could then be arbitrarily
     *     stale
     */
    public void requireLeader() {
        RaftServer.Division division = division();
        boolean hasLeader =
                division.getInfo().getLeaderId() != null
                        && division.getRaftConf().getPeer(raft.getId()) != null;
        if (!hasLeader) throw unavailable("this metadata owner has no contact with a leader");
    }

    /** Returns whether the local Raft log reaches a position, even if it is not applied yet. */
    public boolean logReaches(long position) {
        return division().getRaftLog().getNextIndex() > position;
    }

    private RaftServer.Division division() {
        try {
            return raft.getDivision(ownGroup());
        } catch (IOException closed) {
            throw unavailable(String.valueOf(closed));
        }
    }

    private RaftGroupId ownGroup() {
        return group().orElseThrow(() ->
                unavailable("node " + raft.getId() + " does not store the cluster metadata"));
    }

    /**
     * Proposes an entry to the Raft group. The same proposer and proposal id are applied only once,
     * on whichever owner they arrive.
     *
     * @param proposer 16 bytes
     * @return a future that fails with Unavailable if this attempt can never commit, or with
     *     OutcomeUnknown if it still may
     */
    public CompletableFuture<ProposalResult> propose(
            byte[] proposer, long proposal, OwnerEntry entry) {
        int bytesMax =
                entry.hasForm() ? MetadataSize.ENTRY_BYTES_MAX : MetadataSize.COMMAND_BYTES_MAX;
        if (entry.getSerializedSize() > bytesMax) {
            return CompletableFuture.failedFuture(
                    new LynseException(
                            new LynseError.PayloadTooLarge(entry.getSerializedSize(), bytesMax)));
        }
        RaftClientRequest request =
                request(RaftClientRequest.writeRequestType())
                        .setClientId(ClientId.valueOf(UnsafeByteOperations.unsafeWrap(proposer)))
                        .setCallId(proposal)
                        .setMessage(
                                Message.valueOf(
                                        MetadataStateMachine.toRatisBytes(entry.toByteString())))
                        .build();
        pendingProposals.begin(request);
        return submit(request)
                .handle((reply, failure) -> {
                    boolean appended = pendingProposals.end(request);
                    if (reply != null && reply.isSuccess()) {
                        commitNotifier.notifyCommitted(reply.getLogIndex());
                        return new ProposalResult.Committed(parseReply(reply));
                    }
                    RaftPeer leader =
                            reply == null || reply.getNotLeaderException() == null
                                    ? null
                                    : reply.getNotLeaderException().getSuggestedLeader();
                    if (leader != null && !appended) {
                        return new ProposalResult.NotLeader(owner(leader));
                    }
                    String reason =
                            "the metadata owners did not commit the change: "
                                    + cause(reply, failure);
                    throw appended
                            ? new LynseException(new LynseError.OutcomeUnknown(reason))
                            : unavailable(reason);
                });
    }

    private static ProposeReply parseReply(RaftClientReply reply) {
        try {
            return ProposeReply.parseFrom(reply.getMessage().getContent().asReadOnlyByteBuffer());
        } catch (InvalidProtocolBufferException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    /**
     * Reads the image linearizably: it includes every change that was acknowledged before this
     * call.
     *
     * @return a future that fails with Unavailable if a quorum does not confirm the read in time
     */
    public CompletableFuture<ReadImageReply> read(ReadImageRequest request) {
        return confirmRead().thenApply(_ -> ImageReplies.select(history, request));
    }

    private CompletableFuture<ImageHistory.PositionedImage> confirmRead() {
        // A single owner would otherwise confirm the state of its last Raft snapshot before it has
        // replayed the log after it.
        RaftServer.Division division = division();
        DivisionInfo info = division.getInfo();
        if (!info.isLeaderReady()) {
            if (info.isLeader()) {
                throw unavailable(
                        "this metadata owner was just elected leader and is not ready yet");
            }
            // The owner could win its election between this check and the read.
            if (isSoleOwner(division)) {
                throw unavailable(
                        "the metadata owners cannot confirm the read: there is no leader");
            }
        }
        RaftClientRequest request =
                request(RaftClientRequest.readRequestType())
                        .setClientId(self)
                        .setCallId(callIds.incrementAndGet())
                        .build();
        return submit(request)
                .handle((reply, failure) -> {
                    if (reply != null && reply.isSuccess()) return history.current();
                    throw unavailable(
                            "the metadata owners cannot confirm the read: "
                                    + cause(reply, failure));
                });
    }

    private static boolean isSoleOwner(RaftServer.Division division) {
        return division.getRaftConf().getCurrentPeers().stream()
                .map(RaftPeer::getId)
                .toList()
                .equals(List.of(division.getId()));
    }

    /** Returns the local image without contacting other owners. It may be stale. */
    public ReadImageReply readLocal() {
        return ImageReplies.whole(history.current());
    }

    /**
     * Returns the image at the end of the local log, for a recovery. It has no image if this node
     * has no group.
     */
    public ReadImageReply readLogged() {
        if (group().isEmpty()) return ReadImageReply.getDefaultInstance();
        if (describe().getClosed()) return readLocal();
        try {
            return ImageReplies.whole(LogReplay.after(history.current(), division().getRaftLog()));
        } catch (IOException | IllegalStateException unreadable) {
            throw unavailable("cannot read the Raft log: " + IoErrors.describe(unreadable));
        }
    }

    private RaftClientRequest.Builder request(RaftClientRequest.Type type) {
        return RaftClientRequest.newBuilder()
                .setServerId(raft.getId())
                .setGroupId(ownGroup())
                .setType(type)
                .setMessage(Message.EMPTY);
    }

    private CompletableFuture<RaftClientReply> submit(RaftClientRequest request) {
        try {
            return raft.submitClientRequestAsync(request);
        } catch (IOException | RuntimeException notStarted) {
            return CompletableFuture.failedFuture(notStarted);
        }
    }

    /** Returns a one-line cause for callers, because Ratis messages span many lines. */
    private static String cause(@Nullable RaftClientReply reply, @Nullable Throwable failure) {
        Throwable thrown =
                reply != null
                        ? reply.getException()
                        : failure instanceof CompletionException && failure.getCause() != null
                                ? failure.getCause()
                                : failure;
        return switch (thrown) {
            case NotLeaderException _ -> "there is no leader";
            case LeaderNotReadyException _ -> "the leader is not ready yet";
            case null -> "unknown cause";
            default ->
                    String.valueOf(thrown.getMessage())
                            .lines()
                            .findFirst()
                            .orElseGet(thrown::toString);
        };
    }

    static LynseException unavailable(String reason) {
        return new LynseException(new LynseError.Unavailable(reason, Duration.ofSeconds(1)));
    }

    /** Returns this node's status as a metadata owner. */
    public OwnerReport describe() {
        var out =
                OwnerReport.newBuilder()
                        .setFormatLevel(FormatLevel.CURRENT.number())
                        .setNodeId(raft.getId().toString())
                        .setDeparture(shutdownOrder.state());
        RaftGroupId group = group().orElse(null);
        if (group == null) return out.build();
        out.setGroupId(group.getUuid().toString());
        ImageHistory.PositionedImage current = history.current();
        ClusterImage image = current.image();
        if (image != null) out.setClusterId(image.clusterId()).setMetaEpoch(image.metaEpoch());
        out.setApplied(current.position());
        try {
            RaftServer.Division division = raft.getDivision(group);
            var info = division.getInfo();
            LifeCycle.State state = info.getLifeCycleState();
            out.setClosed(state.isClosingOrClosed() || state == LifeCycle.State.EXCEPTION);
            out.setRole(info.getCurrentRole().name().toLowerCase(Locale.ROOT));
            out.setTerm(info.getCurrentTerm());
            List<Owner> owners = owners(division);
            out.addAllOwners(owners);
            RaftPeerId leader = info.getLeaderId();
            owners.stream()
                    .filter(owner -> leader != null && owner.getNodeId().equals(leader.toString()))
                    .findFirst()
                    .ifPresent(out::setLeader);
        } catch (IOException
                | RuntimeException
                        notYet) { // there is no role between the opening of the port and the start
            // of Raft
            out.setRole("").setClosed(raft.getLifeCycleState().isClosingOrClosed());
        }
        return out.build();
    }

    static List<Owner> owners(RaftServer.Division division) {
        return ReconfigurationSteps.sorted(
                division.getRaftConf().getCurrentPeers().stream()
                        .map(MetadataOwner::owner)
                        .toList());
    }

    static Owner owner(RaftPeer peer) {
        return Owner.newBuilder()
                .setNodeId(peer.getId().toString())
                .setAddress(peer.getAddress())
                .build();
    }

    static List<RaftPeer> peers(List<Owner> owners) {
        return owners.stream().map(MetadataOwner::peer).toList();
    }

    private static RaftPeer peer(Owner owner) {
        return RaftPeer.newBuilder()
                .setId(owner.getNodeId())
                .setAddress(owner.getAddress())
                .build();
    }

    /**
     * Makes this node an owner in a Raft group, or prepares a removed owner to be added again.
     * Calls are serialized, because a node has only one group. The data of a group that the node
     * has left is deleted when the node forms another group.
     *
     * @param owners the founding owners, including this node; empty if the group exists and will
     *     add this node
     * @throws LynseException Conflict if the node belongs to another group
     */
    public synchronized OwnerReport join(UUID id, List<Owner> owners) {
        var requestedGroup = RaftGroupId.valueOf(id);
        RaftGroupId currentGroup = group().orElse(null);
        if (requestedGroup.equals(currentGroup)) {
            return restartGroupIfNeeded(requestedGroup, owners);
        }
        if (currentGroup != null && !(!owners.isEmpty() && isRemoved(describe()))) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "node "
                                    + raft.getId()
                                    + " stores the metadata of Raft group "
                                    + currentGroup.getUuid()
                                    + ", not of "
                                    + id));
        }
        if (!owners.isEmpty()
                && owners.stream()
                        .noneMatch(owner -> owner.getNodeId().equals(raft.getId().toString()))) {
            throw new LynseException(
                    LynseError.invalid(
                            "owners",
                            "node "
                                    + raft.getId()
                                    + " is not among the founding owners of the group"));
        }
        if (currentGroup != null) {
            manage(
                    GroupManagementRequest.newRemove(
                            self,
                            raft.getId(),
                            callIds.incrementAndGet(),
                            currentGroup,
                            true,
                            false));
        }
        manage(
                GroupManagementRequest.newAdd(
                        self,
                        raft.getId(),
                        callIds.incrementAndGet(),
                        RaftGroup.valueOf(requestedGroup, peers(owners)),
                        true));
        removalDetector.reset();
        log.atInfo()
                .addKeyValue("group", id)
                .addKeyValue("owners", owners.size())
                .log("this node became a metadata owner");
        return describe();
    }

    /**
     * Restarts the Raft group on this node if needed, without restarting the node. Ratis shuts down
     * the division of a removed owner, which then responds to no one. Ratis also keeps the peers of
     * a new group only in memory until it has a leader, so a node that was stopped before that
     * needs the list again.
     */
    private OwnerReport restartGroupIfNeeded(RaftGroupId group, List<Owner> owners) {
        OwnerReport report = describe();
        // The owner may have missed its removal, and no health check may have detected it yet.
        if (report.getClosed() && !isRemoved(report)) removalDetector.check(report);
        boolean lostPeers =
                !owners.isEmpty() && report.getOwnersCount() == 0 && !report.getRole().isEmpty();
        if (!lostPeers && (!report.getClosed() || !isRemoved(report))) return report;
        manage(
                GroupManagementRequest.newRemove(
                        self, raft.getId(), callIds.incrementAndGet(), group, false, false));
        manage(
                GroupManagementRequest.newAdd(
                        self,
                        raft.getId(),
                        callIds.incrementAndGet(),
                        RaftGroup.valueOf(group, peers(lostPeers ? owners : List.of())),
                        false));
        removalDetector.reset();
        log.atInfo()
                .addKeyValue("group", group.getUuid())
                .log(
                        lostPeers
                                ? "restored the list of metadata owners on this node"
                                : "waiting to be added as a metadata owner again");
        return describe();
    }

    /**
     * Stops a Raft group that a recovery has replaced, and moves its files to a sibling of the
     * storage directory. Does nothing if this node is not in that group.
     */
    public synchronized OwnerReport leave(UUID id) {
        var group = RaftGroupId.valueOf(id);
        if (!group().equals(Optional.of(group))) return describe();
        manage(
                GroupManagementRequest.newRemove(
                        self, raft.getId(), callIds.incrementAndGet(), group, false, false));
        history.replace(0, null);
        removalDetector.reset();
        Path kept = directory.resolveSibling(directory.getFileName() + ".superseded");
        try {
            AtomicFile.makePrivateDirectory(kept);
            Path target = Files.createTempDirectory(kept, "group-").resolve(id.toString());
            Files.move(directory.resolve(id.toString()), target, StandardCopyOption.ATOMIC_MOVE);
            DurableFiles.fsync(directory);
        } catch (IOException failed) {
            throw unavailable(
                    "cannot move Raft group "
                            + id
                            + " to "
                            + kept
                            + ": "
                            + IoErrors.describe(failed));
        }
        log.atWarn()
                .addKeyValue("group", id)
                .addKeyValue("kept_in", kept)
                .log("left a metadata Raft group that a recovery has replaced");
        return describe();
    }

    private void manage(GroupManagementRequest request) {
        try {
            RaftClientReply reply = raft.groupManagement(request);
            if (!reply.isSuccess()) throw unavailable(String.valueOf(reply.getException()));
        } catch (IOException failed) {
            throw unavailable(String.valueOf(failed));
        }
    }

    /** Changes the set of owners. See {@link OwnerReconfiguration#change}. */
    public CompletableFuture<OwnerReconfiguration.Progress> changeOwners(
            List<Owner> expected, List<Owner> target, @Nullable LeaseEpoch lease) {
        return reconfiguration.change(ownGroup(), expected, target, lease);
    }

    @Override
    public void close() {
        recovery.closeAndWait(Duration.ofSeconds(10));
        leaderMonitor.close();
        diskMonitor.close();
        try {
            raft.close();
        } catch (IOException failed) {
            log.atWarn().setCause(failed).log("failed to close the Raft server cleanly");
        }
        channels.close();
    }
}
