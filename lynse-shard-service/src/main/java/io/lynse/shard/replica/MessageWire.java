package io.lynse.shard.replica;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnsafeByteOperations;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.Checksum;
import io.lynse.shard.replication.EpochHistory;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.ReplicationMessage.Accept;
import io.lynse.shard.replication.ReplicationMessage.Ack;
import io.lynse.shard.replication.ReplicationMessage.CheckpointRequired;
import io.lynse.shard.replication.ReplicationMessage.Commit;
import io.lynse.shard.replication.ReplicationMessage.Compare;
import io.lynse.shard.replication.ReplicationMessage.Compared;
import io.lynse.shard.replication.ReplicationMessage.ConfirmEpoch;
import io.lynse.shard.replication.ReplicationMessage.Confirmed;
import io.lynse.shard.replication.ReplicationMessage.Corrupt;
import io.lynse.shard.replication.ReplicationMessage.Fenced;
import io.lynse.shard.replication.ReplicationMessage.Frame;
import io.lynse.shard.replication.ReplicationMessage.Gap;
import io.lynse.shard.replication.ReplicationMessage.Hello;
import io.lynse.shard.replication.ReplicationMessage.LeaseHolders;
import io.lynse.shard.replication.ReplicationMessage.LeaseReturned;
import io.lynse.shard.replication.ReplicationMessage.Outvoted;
import io.lynse.shard.replication.ReplicationMessage.ReadGrant;
import io.lynse.shard.replication.ReplicationMessage.ReadRequest;
import io.lynse.shard.replication.ReplicationMessage.Report;
import io.lynse.shard.replication.RequestKey;
import io.lynse.storage.log.EpochEnd;
import io.lynse.wire.v1.MemberMessage;
import io.lynse.wire.v1.MemberMessage.EntryFrame;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;

/** Converts {@link ReplicationMessage} to and from protobuf. Entry bytes are not copied. */
final class MessageWire {

    /** The maximum payload size of one frame. */
    static final int FRAME_BYTES_MAX = 1 << 20;

    private static final int WRITE_ID_BYTES = 16;

    private MessageWire() {}

    /**
     * Encodes a message.
     *
     * @throws IllegalArgumentException if a frame's payload is not an {@link EntryPart}, or a
     *     checksum is not an {@link EncodedChecksum}
     */
    static MemberMessage message(ReplicationMessage message) {
        var out =
                MemberMessage.newBuilder()
                        .setFence(
                                io.lynse.wire.v1.Fence.newBuilder()
                                        .setGroup(message.fence().group().value())
                                        .setPrimaryEpoch(message.epoch().value()));
        return switch (message) {
            case Hello(_, long stream, MemberImage to) -> {
                NodeId node = to.nodeId();
                out.setStream(stream)
                        .getHelloBuilder()
                        .setToUri(to.uri())
                        .setToNodeId(node == null ? "" : node.value());
                yield out.build();
            }
            case Report(_, long stream, var history, var applied) -> {
                var report = out.setStream(stream).getReportBuilder().setApplied(applied.value());
                for (EpochEnd end : history.ends()) {
                    report.addHistoryBuilder()
                            .setEpoch(end.epoch().value())
                            .setLastLsn(end.last().value());
                }
                yield out.build();
            }
            case Accept(_, long stream, var keep, var inherited) ->
                    out.setStream(stream)
                            .setAccept(
                                    MemberMessage.Accept.newBuilder()
                                            .setKeep(keep.value())
                                            .setInherited(inherited.value()))
                            .build();
            case CheckpointRequired(_, long stream) ->
                    out.setStream(stream)
                            .setTakeFiles(MemberMessage.TakeFiles.getDefaultInstance())
                            .build();
            case Frame frame -> out.setStream(frame.stream()).setFrame(frame(frame)).build();
            case Gap(_, long stream, var next) ->
                    out.setStream(stream)
                            .setGap(MemberMessage.Gap.newBuilder().setNext(next.value()))
                            .build();
            case Commit(_, long stream, var committed, boolean idle) ->
                    out.setStream(stream)
                            .setCommit(
                                    MemberMessage.CommitMark.newBuilder()
                                            .setIdle(idle)
                                            .setCommitted(committed.value()))
                            .build();
            case Ack(_, long stream, var durable, var next, int frames, boolean idle) ->
                    out.setStream(stream)
                            .setAck(
                                    MemberMessage.Ack.newBuilder()
                                            .setDurable(durable.value())
                                            .setNext(next.value())
                                            .setFrames(frames)
                                            .setIdle(idle))
                            .build();
            case Corrupt(_, long stream) ->
                    out.setStream(stream)
                            .setDamaged(MemberMessage.DamagedCopy.getDefaultInstance())
                            .build();
            case Compare(_, long stream, var lsn, var checksum) ->
                    out.setStream(stream)
                            .setCompare(
                                    MemberMessage.Compare.newBuilder()
                                            .setLsn(lsn.value())
                                            .setSum(checksum(checksum)))
                            .build();
            case Compared(_, long stream, var lsn, var checksum, boolean verified) ->
                    out.setStream(stream)
                            .setCompared(
                                    MemberMessage.Compared.newBuilder()
                                            .setLsn(lsn.value())
                                            .setSum(checksum(checksum))
                                            .setSound(verified))
                            .build();
            case Outvoted(_, long stream, var lsn) ->
                    out.setStream(stream)
                            .setOutvoted(MemberMessage.Outvoted.newBuilder().setLsn(lsn.value()))
                            .build();
            case Fenced _ -> out.setFenced(MemberMessage.Fenced.getDefaultInstance()).build();
            case ReadRequest(_, long stream, long round, boolean lease) ->
                    out.setStream(stream)
                            .setAskToRead(
                                    MemberMessage.AskToRead.newBuilder()
                                            .setRound(round)
                                            .setLease(lease))
                            .build();
            case ReadGrant(_, long stream, long round, var committed, boolean lease) ->
                    out.setStream(stream)
                            .setMayRead(
                                    MemberMessage.MayRead.newBuilder()
                                            .setRound(round)
                                            .setLease(lease)
                                            .setCommitted(committed.value()))
                            .build();
            case LeaseReturned(_, long stream) ->
                    out.setStream(stream)
                            .setLeaseReturned(MemberMessage.LeaseReturned.getDefaultInstance())
                            .build();
            case LeaseHolders holders ->
                    out.setStream(holders.stream()).setLeaseHolders(holders(holders)).build();
            case ConfirmEpoch(_, long stream, long round) ->
                    out.setStream(stream)
                            .setStillPrimary(
                                    MemberMessage.StillPrimary.newBuilder().setRound(round))
                            .build();
            case Confirmed(_, long stream, long round) ->
                    out.setStream(stream)
                            .setConfirmed(MemberMessage.Confirmed.newBuilder().setRound(round))
                            .build();
        };
    }

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the message is malformed
     */
    static ReplicationMessage message(MemberMessage message) {
        if (!message.hasFence()) {
            throw new IllegalArgumentException(
                    message.hasIntroduction()
                            ? "An introduction is allowed only as the first message"
                            : "The message has no fence with its group and epoch");
        }
        var fence =
                new Fence(
                        new ShardGroupId(message.getFence().getGroup()),
                        new Epoch(message.getFence().getPrimaryEpoch()));
        long stream = message.getStream();
        return switch (message.getWhatCase()) {
            case HELLO ->
                    new Hello(
                            fence,
                            stream,
                            member(
                                    message.getHello().getToUri(),
                                    message.getHello().getToNodeId()));
            case REPORT ->
                    new Report(
                            fence,
                            stream,
                            history(message.getReport()),
                            new Lsn(message.getReport().getApplied()));
            case ACCEPT ->
                    new Accept(
                            fence,
                            stream,
                            new Lsn(message.getAccept().getKeep()),
                            new Lsn(message.getAccept().getInherited()));
            case TAKE_FILES -> new CheckpointRequired(fence, stream);
            case FRAME -> frame(fence, stream, message.getFrame());
            case GAP -> new Gap(fence, stream, new Lsn(message.getGap().getNext()));
            case COMMIT ->
                    new Commit(
                            fence,
                            stream,
                            new Lsn(message.getCommit().getCommitted()),
                            message.getCommit().getIdle());
            case ACK ->
                    new Ack(
                            fence,
                            stream,
                            new Lsn(message.getAck().getDurable()),
                            new Lsn(message.getAck().getNext()),
                            nonNegative(message.getAck().getFrames()),
                            message.getAck().getIdle());
            case DAMAGED -> new Corrupt(fence, stream);
            case COMPARE ->
                    new Compare(
                            fence,
                            stream,
                            new Lsn(message.getCompare().getLsn()),
                            new EncodedChecksum(message.getCompare().getSum()));
            case COMPARED ->
                    new Compared(
                            fence,
                            stream,
                            new Lsn(message.getCompared().getLsn()),
                            new EncodedChecksum(message.getCompared().getSum()),
                            message.getCompared().getSound());
            case OUTVOTED -> new Outvoted(fence, stream, new Lsn(message.getOutvoted().getLsn()));
            case FENCED -> new Fenced(fence);
            case ASK_TO_READ ->
                    new ReadRequest(
                            fence,
                            stream,
                            message.getAskToRead().getRound(),
                            message.getAskToRead().getLease());
            case MAY_READ ->
                    new ReadGrant(
                            fence,
                            stream,
                            message.getMayRead().getRound(),
                            new Lsn(message.getMayRead().getCommitted()),
                            message.getMayRead().getLease());
            case LEASE_RETURNED -> new LeaseReturned(fence, stream);
            case LEASE_HOLDERS -> holders(fence, stream, message.getLeaseHolders());
            case STILL_PRIMARY ->
                    new ConfirmEpoch(fence, stream, message.getStillPrimary().getRound());
            case CONFIRMED -> new Confirmed(fence, stream, message.getConfirmed().getRound());
            case INTRODUCTION ->
                    throw new IllegalArgumentException(
                            "An introduction is allowed only as the first message");
            case WHAT_NOT_SET ->
                    throw new IllegalArgumentException(
                            "Unknown message type; the sender may run a newer version");
        };
    }

    /**
     * Decodes a member.
     *
     * @throws IllegalArgumentException if the address is empty
     */
    static MemberImage member(String uri, String nodeId) {
        return new MemberImage(uri, nodeId.isEmpty() ? null : new NodeId(nodeId));
    }

    private static MemberMessage.LeaseHolders holders(LeaseHolders holders) {
        var out = MemberMessage.LeaseHolders.newBuilder().setGroupVersion(holders.version());
        for (MemberImage member : holders.members()) {
            NodeId node = member.nodeId();
            out.addMembersBuilder()
                    .setUri(member.uri())
                    .setNodeId(node == null ? "" : node.value());
        }
        return out.build();
    }

    private static LeaseHolders holders(
            Fence fence, long stream, MemberMessage.LeaseHolders holders) {
        return new LeaseHolders(
                fence,
                stream,
                holders.getGroupVersion(),
                holders.getMembersList().stream()
                        .map(each -> member(each.getUri(), each.getNodeId()))
                        .toList());
    }

    private static EntryFrame frame(Frame frame) {
        if (!(frame.payload()
                instanceof EntryPart(int type, int version, long entryBytes, ByteBuffer bytes))) {
            throw new IllegalArgumentException("The frame's payload is not an EntryPart");
        }
        var out =
                EntryFrame.newBuilder()
                        .setLsn(frame.lsn().value())
                        .setEntryEpoch(frame.entryEpoch().value())
                        .setEntryType(type)
                        .setEntryVersion(version)
                        .setEntryBytes(entryBytes)
                        .setIndex(frame.index())
                        .setLast(frame.last())
                        .setCommitted(frame.committed().value())
                        .setData(UnsafeByteOperations.unsafeWrap(bytes));
        RequestKey id = frame.writeId();
        if (id != null) {
            out.setWriteId(
                    ByteString.copyFrom(
                            ByteBuffer.allocate(WRITE_ID_BYTES)
                                    .putLong(id.high())
                                    .putLong(id.low())
                                    .flip()));
        }
        return out.build();
    }

    private static Frame frame(Fence fence, long stream, EntryFrame frame) {
        if (frame.getData().size() > FRAME_BYTES_MAX) {
            throw new IllegalArgumentException(
                    "A frame must be at most 1 MiB, but its size is " + frame.getData().size());
        }
        if (frame.getEntryType() < 1) {
            throw new IllegalArgumentException("The frame has no valid entry type");
        }
        if (frame.getEntryBytes() < 0) {
            throw new IllegalArgumentException("The frame has a negative entry size");
        }
        var part =
                new EntryPart(
                        frame.getEntryType(),
                        frame.getEntryVersion(),
                        frame.getEntryBytes(),
                        frame.getData().asReadOnlyByteBuffer());
        return new Frame(
                fence,
                stream,
                new Lsn(frame.getLsn()),
                new Epoch(frame.getEntryEpoch()),
                nonNegative(frame.getIndex()),
                frame.getLast(),
                writeId(frame.getWriteId()),
                part,
                new Lsn(frame.getCommitted()));
    }

    private static @Nullable RequestKey writeId(ByteString bytes) {
        if (bytes.isEmpty()) return null;
        if (bytes.size() != WRITE_ID_BYTES) {
            throw new IllegalArgumentException(
                    "A write id must have 16 bytes, but has " + bytes.size());
        }
        ByteBuffer in = bytes.asReadOnlyByteBuffer();
        return new RequestKey(in.getLong(), in.getLong());
    }

    private static EpochHistory history(MemberMessage.Report report) {
        return new EpochHistory(
                report.getHistoryList().stream()
                        .map(end ->
                                new EpochEnd(new Epoch(end.getEpoch()), new Lsn(end.getLastLsn())))
                        .toList());
    }

    private static int nonNegative(int number) {
        if (number < 0) {
            throw new IllegalArgumentException(
                    "A frame count or index must not be negative: " + number);
        }
        return number;
    }

    private static ByteString checksum(Checksum checksum) {
        if (checksum instanceof EncodedChecksum(ByteString bytes)) return bytes;
        throw new IllegalArgumentException("The checksum is not an EncodedChecksum");
    }
}
