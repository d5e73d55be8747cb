package io.lynse.coordinator.shardclient.control;

import com.google.protobuf.ByteString;

import io.grpc.ConnectivityState;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusException;
import io.grpc.StatusRuntimeException;
import io.grpc.stub.BlockingClientCall;
import io.lynse.coordinator.shardclient.NodeAddress;
import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.LeaseEpoch;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.wire.ChangeWire;
import io.lynse.metadata.wire.CommandWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.RaftRole;
import io.lynse.model.request.Deadline;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.v1.ChangeOwnersRequest;
import io.lynse.wire.v1.DescribeOwnerRequest;
import io.lynse.wire.v1.ImageVersion;
import io.lynse.wire.v1.JoinOwnersRequest;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.Owner;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.OwnerReport;
import io.lynse.wire.v1.ProposeReply;
import io.lynse.wire.v1.ProposeRequest;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;
import io.lynse.wire.v1.WatchEvent;
import io.lynse.wire.v1.WatchRequest;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/**
 * A client for the metadata owner service of one node. Calls block until a response or the
 * deadline. They throw {@link LynseException} with the node's error, or with a transport failure as
 * translated by {@link CallErrors}.
 */
public final class OwnerClient {

    /**
     * Identifies a proposal for deduplication.
     *
     * @param proposer 16 random bytes that identify the proposing process
     * @param number the same for every attempt of one command
     */
    public record ProposalId(byte[] proposer, long number) {}

    /**
     * The last Raft entry that an image reflects.
     *
     * @param id identifies the entry's proposal, and thus the log; 0 if the owner did not send it
     */
    public record LastEntry(long position, long id) {
        public static final LastEntry NONE = new LastEntry(0, 0);
    }

    /** An update that an owner sends to a watcher. */
    public sealed interface Update {
        long position();

        record FullImage(long position, long entryId, ClusterImage image) implements Update {}

        /**
         * The changes since the watcher's own image, which an owner sends instead of a full image.
         */
        record Resumed(LastEntry since, long position, long entryId, List<MetadataRecord> records)
                implements Update {}

        /**
         * All changes between two log positions.
         *
         * @param after the position of the image to which the changes apply
         * @param records the changes; empty for a heartbeat
         */
        record Changes(long after, long position, long entryId, List<MetadataRecord> records)
                implements Update {
            public Changes {
                records = List.copyOf(records);
            }
        }
    }

    /**
     * An image and its log position.
     *
     * @param image null if the Raft group has no image yet
     */
    public record ReadResult(long position, long entryId, @Nullable ClusterImage image) {}

    /**
     * A committed proposal.
     *
     * @param records the resulting changes; empty if the command changed nothing
     */
    public record ProposalResult(long position, List<MetadataRecord> records) {
        public ProposalResult {
            records = List.copyOf(records);
        }
    }

    private final NodeAddress node;
    private final ManagedChannel channel;
    private final PolledOwnerState polledOwner;
    private final MetadataOwnerGrpc.MetadataOwnerBlockingV2Stub stub;

    public OwnerClient(NodeAddress node, ManagedChannel channel, PolledOwnerState polledOwner) {
        this.polledOwner = polledOwner;
        this.node = node;
        this.channel = channel;
        this.stub = MetadataOwnerGrpc.newBlockingV2Stub(channel);
    }

    public NodeAddress node() {
        return node;
    }

    /**
     * Returns the node's {@link FormatLevel}, or 0 if it is below {@link FormatLevel#ATTACHMENTS}.
     */
    public int formatLevel(Deadline deadline) {
        return call(
                CallErrors.Kind.READ,
                () ->
                        stubWith(deadline)
                                .describe(DescribeOwnerRequest.getDefaultInstance())
                                .getFormatLevel());
    }

    /**
     * Returns the state from a recent poll of the host, if the host is still connected. Never
     * blocks.
     */
    public Optional<PolledOwnerState.Recent> polledState() {
        return polledOwner
                .get(System.nanoTime())
                .filter(_ -> channel.getState(false) == ConnectivityState.READY);
    }

    public OwnerState describe(Deadline deadline) {
        polledOwner.discard(System.nanoTime());
        return call(
                CallErrors.Kind.READ,
                () ->
                        state(
                                stubWith(deadline)
                                        .describe(DescribeOwnerRequest.getDefaultInstance())));
    }

    /**
     * Proposes a command that only an owner of the given cluster accepts. An empty id matches every
     * cluster.
     *
     * @throws LynseException the rejection; OutcomeUnknown if the command may have been committed
     *     or may still be
     */
    public ProposalResult propose(
            String clusterId, ProposalId id, Command command, Deadline deadline) {
        return propose(
                clusterId,
                id,
                OwnerEntry.newBuilder().setCommand(CommandWire.command(command)).build(),
                deadline);
    }

    /** Proposes the initial image. Has no effect if the Raft group already has one. */
    public void form(ProposalId id, ClusterImage first, Deadline deadline) {
        propose("", id, OwnerEntry.newBuilder().setForm(ImageWire.image(first)).build(), deadline);
    }

    private ProposalResult propose(
            String clusterId, ProposalId id, OwnerEntry entry, Deadline deadline) {
        var request =
                ProposeRequest.newBuilder()
                        .setProposerId(ByteString.copyFrom(id.proposer()))
                        .setProposalId(id.number())
                        .setEntry(entry)
                        .setClusterId(clusterId)
                        .build();
        return call(
                CallErrors.Kind.WRITE,
                () -> {
                    ProposeReply reply = stubWith(deadline).propose(request);
                    if (reply.hasRefused()) {
                        throw new LynseException(ErrorWire.error(reply.getRefused()));
                    }
                    return new ProposalResult(
                            reply.getPosition(), ChangeWire.records(reply.getAccepted()));
                });
    }

    /** Reads the image, confirmed by a quorum. */
    public ReadResult read(Deadline deadline) {
        return call(
                CallErrors.Kind.READ,
                () -> toReadResult(stubWith(deadline).read(ReadImageRequest.getDefaultInstance())));
    }

    /**
     * Like {@link #read}, but downloads only the changes since a known image if the owner has them.
     *
     * @param last the last entry of the known image, or {@link LastEntry#NONE}
     */
    public ReadResult readSince(LastEntry last, ClusterImage known, Deadline deadline) {
        var request = ReadImageRequest.newBuilder().setClusterId(known.clusterId());
        if (last.position() > 0) request.setChangesSince(version(last, known));
        return call(
                CallErrors.Kind.READ,
                () -> {
                    ReadImageReply reply = stubWith(deadline).read(request.build());
                    return reply.hasChanges()
                            ? new ReadResult(
                                    reply.getPosition(),
                                    reply.getEntryId(),
                                    known.applyAll(ChangeWire.records(reply.getChanges())))
                            : toReadResult(reply);
                });
    }

    /** Reads the image at the end of the node's own log, which may be stale or uncommitted. */
    public ReadResult readLogged(Deadline deadline) {
        var request = ReadImageRequest.newBuilder().setStale(true).setLogged(true).build();
        return call(CallErrors.Kind.READ, () -> toReadResult(stubWith(deadline).read(request)));
    }

    private static ImageVersion version(LastEntry last, ClusterImage image) {
        return ImageVersion.newBuilder()
                .setPosition(last.position())
                .setEntryId(last.id())
                .setMetaEpoch(image.metaEpoch())
                .build();
    }

    private static ReadResult toReadResult(ReadImageReply reply) {
        return new ReadResult(
                reply.getPosition(),
                reply.getEntryId(),
                reply.hasImage() ? ImageWire.image(reply.getImage()) : null);
    }

    /**
     * Streams the changes after a position, until the deadline, an interrupt or a failure.
     *
     * @param after the position of the known image. If it is 0, the first update is a full image.
     * @param last the last entry of the known image. If the owner's log has that entry, {@link
     *     Update.Resumed} replaces the full image.
     * @param idleTimeout the idle timeout; an owner sends a heartbeat once per second
     */
    public void watch(
            ClusterImage known,
            long after,
            LastEntry last,
            Deadline deadline,
            Duration idleTimeout,
            Consumer<Update> listener) {
        var request = WatchRequest.newBuilder().setClusterId(known.clusterId()).setAfter(after);
        if (after == 0 && last.position() > 0) request.setResume(version(last, known));
        Duration firstTimeout = after == 0 ? idleTimeout.plus(transferTime(known)) : idleTimeout;
        call(
                CallErrors.Kind.READ,
                () -> {
                    BlockingClientCall<?, WatchEvent> events =
                            stubWith(deadline).watch(request.build());
                    try {
                        long position = after;
                        for (WatchEvent event = next(events, firstTimeout);
                                event != null;
                                event = next(events, idleTimeout)) {
                            listener.accept(toUpdate(last, position, event));
                            position = event.getPosition();
                        }
                    } finally {
                        events.cancel("watch ended", null);
                    }
                    return true;
                });
    }

    private static @Nullable WatchEvent next(
            BlockingClientCall<?, WatchEvent> events, Duration idleTimeout)
            throws InterruptedException, StatusException {
        try {
            return events.read(idleTimeout.toNanos(), TimeUnit.NANOSECONDS);
        } catch (TimeoutException timeout) {
            throw Status.UNAVAILABLE
                    .withDescription("no heartbeat for " + idleTimeout.toMillis() + " ms")
                    .asException();
        }
    }

    private static Update toUpdate(LastEntry since, long after, WatchEvent event) {
        long position = event.getPosition();
        long id = event.getEntryId();
        return switch (event.getWhatCase()) {
            case IMAGE -> new Update.FullImage(position, id, ImageWire.image(event.getImage()));
            case RESUMED ->
                    new Update.Resumed(since, position, id, ChangeWire.records(event.getResumed()));
            case CHANGES, WHAT_NOT_SET ->
                    new Update.Changes(after, position, id, ChangeWire.records(event.getChanges()));
        };
    }

    /** Returns the time that a timeout must add for an image of this size: 1 s per 2 MiB. */
    public static Duration transferTime(ClusterImage image) {
        return Duration.ofSeconds(image.catalog().encodedBytesMax() / (2 << 20));
    }

    /**
     * Makes the node join a Raft group.
     *
     * @param owners the initial membership of a new group; empty if the group exists and will add
     *     this node
     */
    public OwnerState join(UUID group, List<OwnerState.Owner> owners, Deadline deadline) {
        var request =
                JoinOwnersRequest.newBuilder()
                        .setGroupId(group.toString())
                        .addAllOwners(owners.stream().map(OwnerClient::message).toList())
                        .build();
        return call(CallErrors.Kind.WRITE, () -> state(stubWith(deadline).join(request)));
    }

    /**
     * Makes the node leave a Raft group that a recovery has replaced. The node keeps the group's
     * files.
     */
    public void leave(UUID group, Deadline deadline) {
        var request =
                JoinOwnersRequest.newBuilder().setGroupId(group.toString()).setLeave(true).build();
        call(CallErrors.Kind.WRITE, () -> stubWith(deadline).join(request));
    }

    /**
     * Changes the membership of the Raft group.
     *
     * @param expected the current owners
     * @param lease the lease epoch of the decision
     * @throws LynseException Conflict if the current owners differ, or the lease epoch has changed
     */
    public OwnerState change(
            List<OwnerState.Owner> expected,
            List<OwnerState.Owner> owners,
            LeaseEpoch lease,
            Deadline deadline) {
        var request =
                ChangeOwnersRequest.newBuilder()
                        .addAllExpected(expected.stream().map(OwnerClient::message).toList())
                        .addAllOwners(owners.stream().map(OwnerClient::message).toList())
                        .setUnderLease(lease.value())
                        .build();
        return call(CallErrors.Kind.WRITE, () -> state(stubWith(deadline).changeOwners(request)));
    }

    private static Owner message(OwnerState.Owner owner) {
        return Owner.newBuilder()
                .setNodeId(owner.node().value())
                .setAddress(owner.address())
                .build();
    }

    static OwnerState state(OwnerReport report) {
        return new OwnerState(
                new NodeId(report.getNodeId()),
                report.getGroupId().isEmpty() ? null : UUID.fromString(report.getGroupId()),
                report.getClusterId().isEmpty() ? null : report.getClusterId(),
                RaftRole.parse(report.getRole()),
                report.getOwnersList().stream()
                        .map(owner ->
                                new OwnerState.Owner(
                                        new NodeId(owner.getNodeId()), owner.getAddress()))
                        .toList(),
                report.hasLeader() ? new NodeId(report.getLeader().getNodeId()) : null,
                report.getApplied(),
                report.getMetaEpoch(),
                report.getTerm(),
                report.getClosed(),
                report.getMemberOf().isEmpty() ? null : report.getMemberOf(),
                report.getMachine());
    }

    private MetadataOwnerGrpc.MetadataOwnerBlockingV2Stub stubWith(Deadline deadline) {
        return stub.withDeadlineAfter(deadline.remainingNanos(), TimeUnit.NANOSECONDS);
    }

    private interface Call<T> {
        T get() throws StatusException, InterruptedException;
    }

    private <T> T call(CallErrors.Kind kind, Call<T> call) {
        try {
            return call.get();
        } catch (StatusException | StatusRuntimeException failed) {
            // Without this reset, gRPC could take up to two minutes to reconnect to a node that is
            // back.
            if (Status.fromThrowable(failed).getCode() == Status.Code.UNAVAILABLE) {
                channel.resetConnectBackoff();
            }
            throw CallErrors.of(node, kind, failed);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new LynseException(
                    new LynseError.OutcomeUnknown("this coordinator is shutting down"), stopped);
        } catch (IllegalArgumentException malformed) {
            throw new LynseException(
                    new LynseError.Internal(
                            node + " sent invalid metadata: " + malformed.getMessage()),
                    malformed);
        }
    }
}
