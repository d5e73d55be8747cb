package io.lynse.shard.metadata;

import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.error.LynseError;
import io.lynse.files.DurableFiles;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.wire.ChangeWire;
import io.lynse.metadata.wire.CommandWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.OwnerSnapshot;
import io.lynse.wire.v1.ProposeReply;

import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RoleInfoProto;
import org.apache.ratis.proto.RaftProtos.StateMachineLogEntryProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftClientRequest;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.thirdparty.com.google.protobuf.ByteString;
import org.apache.ratis.thirdparty.com.google.protobuf.UnsafeByteOperations;
import org.apache.ratis.util.LifeCycle;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * The Raft state machine of the cluster metadata. It applies committed entries in order, using
 * {@link Decision#decide}. An entry that this version cannot read stops the Raft group on this
 * node, because an owner that skipped it would diverge from the others.
 */
final class MetadataStateMachine extends BaseStateMachine {

    private static final Logger log = LoggerFactory.getLogger(MetadataStateMachine.class);

    private final SimpleStateMachineStorage storage = new RaftSnapshotStorage();
    private static final int CACHED_REPLIES_MAX = 4096;

    private final ImageHistory history;
    private final DecidedProposals decided = new DecidedProposals(CACHED_REPLIES_MAX);
    private final Consumer<RaftClientRequest> onAppend;
    private final Consumer<Throwable> onLogFailed;
    private final RaftSnapshotTrigger snapshots;

    /**
     * Creates the state machine.
     *
     * @param onAppend called just before a proposal is appended to the leader's log, after which
     *     its outcome is in doubt
     */
    MetadataStateMachine(
            ImageHistory history,
            Consumer<RaftClientRequest> onAppend,
            Consumer<Throwable> onLogFailed,
            long snapshotThresholdBytes) {
        this.snapshots = new RaftSnapshotTrigger(snapshotThresholdBytes);
        this.onLogFailed = onLogFailed;
        this.history = history;
        this.onAppend = onAppend;
    }

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage raftStorage)
            throws IOException {
        getLifeCycle()
                .startAndTransition(
                        () -> {
                            super.initialize(server, group, raftStorage);
                            storage.init(raftStorage);
                            // The group may have run here before, and its log is replayed from the
                            // start.
                            history.replace(0, null);
                            load();
                        },
                        IOException.class);
    }

    @Override
    public void pause() {
        getLifeCycle().transition(LifeCycle.State.PAUSING);
        getLifeCycle().transition(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        storage.loadLatestSnapshot();
        load();
        if (getLifeCycleState() != LifeCycle.State.PAUSED) return;
        getLifeCycle().transition(LifeCycle.State.STARTING);
        getLifeCycle().transition(LifeCycle.State.RUNNING);
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    private void load() throws IOException {
        SingleFileSnapshotInfo raftSnapshot = storage.getLatestSnapshot();
        if (raftSnapshot == null) return;
        OwnerSnapshot state =
                OwnerSnapshot.parseFrom(Files.readAllBytes(raftSnapshot.getFile().getPath()));
        decided.replace(state.getDecidedList());
        history.replace(
                state.getPosition(), state.hasImage() ? ImageWire.image(state.getImage()) : null);
        setLastAppliedTermIndex(raftSnapshot.getTermIndex());
    }

    /**
     * Writes a temporary file, fsyncs it and renames it. A partial file under the final name would
     * prevent the group from ever starting.
     */
    @Override
    public long takeSnapshot() throws IOException {
        TermIndex at = getLastAppliedTermIndex();
        OwnerSnapshot state = raftSnapshot(history.current());
        Path file = storage.getSnapshotFile(at.getTerm(), at.getIndex()).toPath();
        Path temporary = file.resolveSibling(file.getFileName() + ".aside");
        try (var channel =
                FileChannel.open(
                        temporary,
                        StandardOpenOption.CREATE,
                        StandardOpenOption.TRUNCATE_EXISTING,
                        StandardOpenOption.WRITE)) {
            state.writeTo(Channels.newOutputStream(channel));
            channel.force(true);
        }
        // The log is purged up to this index soon, so the rename must be durable first.
        DurableFiles.replace(temporary, file);
        var digest = MD5FileUtil.computeAndSaveMd5ForFile(file.toFile());
        storage.updateLatestSnapshot(new SingleFileSnapshotInfo(new FileInfo(file, digest), at));
        return at.getIndex();
    }

    private OwnerSnapshot raftSnapshot(ImageHistory.PositionedImage current) {
        var out =
                OwnerSnapshot.newBuilder()
                        .setPosition(current.position())
                        .addAllDecided(decided.all());
        if (current.image() != null) out.setImage(ImageWire.image(current.image()));
        return out.build();
    }

    @Override
    public TransactionContext startTransaction(RaftClientRequest request) throws IOException {
        onAppend.accept(request);
        return super.startTransaction(request);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        LogEntryProto entry = transaction.getLogEntry();
        long position = entry.getIndex();
        ProposeReply reply;
        try {
            reply = applyOnce(position, entry.getStateMachineLogEntry());
        } catch (InvalidProtocolBufferException | IllegalArgumentException unreadable) {
            log.atError()
                    .addKeyValue("position", position)
                    .setCause(unreadable)
                    .log("cannot read a metadata log entry; stopping this metadata owner");
            throw new IllegalStateException(
                    "metadata log entry " + position + " cannot be read by this version",
                    unreadable);
        }
        updateLastAppliedTermIndex(entry.getTerm(), position);
        snapshots.onApplied(entry.getSerializedSize(), getServer().join(), getGroupId());
        return CompletableFuture.completedFuture(
                Message.valueOf(toRatisBytes(reply.toByteString())));
    }

    /**
     * Applies an entry unless it is a duplicate. A proposal that was sent to two owners can be in
     * the log twice.
     */
    ProposeReply applyOnce(long position, StateMachineLogEntryProto entry)
            throws InvalidProtocolBufferException {
        var proposal =
                new DecidedProposals.Key(
                        com.google.protobuf.ByteString.copyFrom(
                                entry.getClientId().asReadOnlyByteBuffer()),
                        entry.getCallId());
        long entryId = proposal.entryId();
        ProposeReply cached = decided.replyTo(proposal);
        if (cached != null) {
            history.advance(position, entryId, history.current().image(), List.of());
            return cached;
        }
        ProposeReply reply =
                apply(
                        position,
                        entryId,
                        OwnerEntry.parseFrom(entry.getLogData().asReadOnlyByteBuffer()));
        decided.add(proposal, reply);
        return reply;
    }

    private ProposeReply apply(long position, long entryId, OwnerEntry entry) {
        ClusterImage image = history.current().image();
        return switch (entry.getKindCase()) {
            case FORM -> {
                ClusterImage formed = image != null ? image : ImageWire.image(entry.getForm());
                history.advance(position, entryId, formed, List.of());
                yield accepted(position, formed, List.of());
            }
            case COMMAND -> {
                if (image == null) {
                    yield rejected(
                            position, 0, new LynseError.NotFound("cluster", "not formed yet"));
                }
                yield decide(position, entryId, image, entry);
            }
            case KIND_NOT_SET ->
                    throw new IllegalArgumentException(
                            "unknown entry kind, probably written by a newer version");
        };
    }

    private ProposeReply decide(long position, long entryId, ClusterImage image, OwnerEntry entry) {
        return switch (Decision.decide(image, CommandWire.command(entry.getCommand()))) {
            case Decision.Rejected(LynseError error) -> {
                history.advance(position, entryId, image, List.of());
                yield rejected(position, image.metaEpoch(), error);
            }
            case Decision.Accepted(List<MetadataRecord> records) -> {
                ClusterImage next = image.applyAll(records);
                history.advance(position, entryId, next, records);
                yield accepted(position, next, records);
            }
        };
    }

    private static ProposeReply accepted(
            long position, ClusterImage image, List<MetadataRecord> records) {
        return ProposeReply.newBuilder()
                .setPosition(position)
                .setMetaEpoch(image.metaEpoch())
                .setAccepted(ChangeWire.changes(records))
                .build();
    }

    private static ProposeReply rejected(long position, long metaEpoch, LynseError error) {
        return ProposeReply.newBuilder()
                .setPosition(position)
                .setMetaEpoch(metaEpoch)
                .setRefused(ErrorWire.detail(error))
                .build();
    }

    /**
     * Returns nothing. The query only makes Raft confirm the read, and the caller then takes the
     * image from the history.
     */
    @Override
    public CompletableFuture<Message> query(Message request) {
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    @Override
    public void notifyLogFailed(Throwable cause, @Nullable LogEntryProto entry) {
        onLogFailed.accept(cause);
    }

    @Override
    public void notifyServerShutdown(@Nullable RoleInfoProto role, boolean allServer) {
        log.atInfo()
                .addKeyValue("whole_server", allServer)
                .log("metadata Raft server stopped on this node");
    }

    static ByteString toRatisBytes(com.google.protobuf.ByteString bytes) {
        return UnsafeByteOperations.unsafeWrap(bytes.asReadOnlyByteBuffer());
    }
}
