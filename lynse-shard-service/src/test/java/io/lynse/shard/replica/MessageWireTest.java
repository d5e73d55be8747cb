package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;

import io.lynse.metadata.MemberImage;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.replication.EpochHistory;
import io.lynse.shard.replication.ReplicationMessage;
import io.lynse.shard.replication.RequestKey;
import io.lynse.storage.log.EpochEnd;
import io.lynse.wire.v1.MemberMessage;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.stream.Collectors;

class MessageWireTest {

    private static final Fence F = new Fence(new ShardGroupId("sg0"), new Epoch(7));
    private static final Lsn L = new Lsn(1L << 40);
    private static final EncodedChecksum CHECKSUM =
            new EncodedChecksum(ByteString.copyFromUtf8("sum"));

    static final List<ReplicationMessage> MESSAGES =
            List.of(
                    new ReplicationMessage.Hello(
                            F, 3, new MemberImage("http://b:1", new NodeId("b"))),
                    new ReplicationMessage.Hello(F, 3, new MemberImage("http://b:1", null)),
                    new ReplicationMessage.Report(F, 3, EpochHistory.EMPTY, Lsn.NONE),
                    new ReplicationMessage.Report(
                            F,
                            3,
                            new EpochHistory(
                                    List.of(
                                            new EpochEnd(new Epoch(1), new Lsn(4)),
                                            new EpochEnd(new Epoch(7), L))),
                            new Lsn(2)),
                    new ReplicationMessage.Accept(F, 3, L, L.next()),
                    new ReplicationMessage.CheckpointRequired(F, 3),
                    new ReplicationMessage.Frame(
                            F,
                            3,
                            L,
                            new Epoch(5),
                            0,
                            true,
                            new RequestKey(1, -2),
                            part("bytes"),
                            new Lsn(9)),
                    new ReplicationMessage.Frame(
                            F, 3, L, new Epoch(5), 9, false, null, part(""), Lsn.NONE),
                    new ReplicationMessage.Gap(F, 3, L),
                    new ReplicationMessage.Commit(F, 3, L),
                    new ReplicationMessage.Commit(F, 3, L, true),
                    new ReplicationMessage.Ack(F, 3, L, L.next(), 0, true),
                    new ReplicationMessage.Ack(F, 3, L, L.next(), 12),
                    new ReplicationMessage.Corrupt(F, 3),
                    new ReplicationMessage.Compare(F, 3, L, CHECKSUM),
                    new ReplicationMessage.Compared(F, 3, L, CHECKSUM, true),
                    new ReplicationMessage.Outvoted(F, 3, L),
                    new ReplicationMessage.Fenced(F),
                    new ReplicationMessage.ReadRequest(F, 3, 4),
                    new ReplicationMessage.ReadRequest(F, 3, 4, true),
                    new ReplicationMessage.ReadGrant(F, 3, 4, L),
                    new ReplicationMessage.ReadGrant(F, 3, 4, L, true),
                    new ReplicationMessage.LeaseReturned(F, 3),
                    new ReplicationMessage.LeaseHolders(F, 3, 9, List.of()),
                    new ReplicationMessage.LeaseHolders(
                            F, 3, 9, List.of(new MemberImage("http://b:1", new NodeId("b")))),
                    new ReplicationMessage.ConfirmEpoch(F, 3, 4),
                    new ReplicationMessage.Confirmed(F, 3, 4));

    @ParameterizedTest
    @FieldSource("MESSAGES")
    void roundTrips(ReplicationMessage message) throws InvalidProtocolBufferException {
        assertThat(
                        MessageWire.message(
                                MemberMessage.parseFrom(
                                        MessageWire.message(message).toByteString())))
                .isEqualTo(message);
    }

    @Test
    void coversEveryMessageType() {
        assertThat(MESSAGES.stream().map(Object::getClass).collect(Collectors.toSet()))
                .containsExactlyInAnyOrderElementsOf(
                        Arrays.stream(ReplicationMessage.class.getPermittedSubclasses())
                                .collect(Collectors.toSet()));
    }

    @Test
    void rejectsMalformedMessages() {
        assertRejected(
                MemberMessage.newBuilder().setFenced(MemberMessage.Fenced.getDefaultInstance()),
                "has no fence");
        assertRejected(message(1), "newer version");
        assertRejected(message(-1).setFenced(MemberMessage.Fenced.getDefaultInstance()), "epoch");
        assertRejected(
                frame(
                        MemberMessage.EntryFrame.newBuilder()
                                .setEntryType(16)
                                .setData(ByteString.copyFrom(new byte[(1 << 20) + 1]))),
                "1 MiB");
        assertRejected(
                frame(
                        MemberMessage.EntryFrame.newBuilder()
                                .setEntryType(16)
                                .setWriteId(ByteString.copyFrom(new byte[15]))),
                "16 bytes");
        assertRejected(frame(MemberMessage.EntryFrame.newBuilder()), "type");
        assertRejected(
                frame(MemberMessage.EntryFrame.newBuilder().setEntryType(16).setIndex(-1)),
                "count");
        var report = MemberMessage.Report.newBuilder();
        report.addHistoryBuilder().setEpoch(2).setLastLsn(5);
        report.addHistoryBuilder().setEpoch(1).setLastLsn(6);
        assertRejected(message(1).setReport(report), "ascend");
    }

    private static MemberMessage.Builder frame(MemberMessage.EntryFrame.Builder frame) {
        return message(1).setFrame(frame);
    }

    private static MemberMessage.Builder message(long epoch) {
        return MemberMessage.newBuilder()
                .setFence(
                        io.lynse.wire.v1.Fence.newBuilder().setGroup("sg0").setPrimaryEpoch(epoch));
    }

    private static void assertRejected(MemberMessage.Builder message, String reason) {
        assertThatThrownBy(() -> MessageWire.message(message.build()))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    private static EntryPart part(String text) {
        return new EntryPart(16, 1, 77, ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)));
    }
}
