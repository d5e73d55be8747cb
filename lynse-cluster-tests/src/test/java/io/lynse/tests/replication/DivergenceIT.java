package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;
import io.lynse.metadata.Durability;
import io.lynse.model.CopyState;
import io.lynse.model.Ids;
import io.lynse.model.Lsn;
import io.lynse.model.RowSelection;
import io.lynse.shard.replication.Divergence;
import io.lynse.shard.replication.MemberReport;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.Compact;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.MarkRows;
import io.lynse.wire.v1.MemberMessage;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the comparison of rows between members. Divergence is injected by modifying an entry on its way to a replica, so the replica stores a different row with valid checksums. */
class DivergenceIT {

    private static final Duration LONG = Duration.ofSeconds(60);
    static final long SPOILT = 100; // the first component of this row's vector is its id plus one

    @TempDir
    Path folder;

    private @Nullable RealGroup begun;

    @AfterEach
    void end() {
        if (begun != null) begun.close();
    }

    @Test
    void ofThreeMembersTheOneWithAnotherStateIsOutvotedAndFilledAnew() {
        RealGroup group = agreeing(3);
        RealNode primary = group.nodes.getFirst();
        RealNode wrong = group.nodes.getLast();
        ReplicatedLog before = wrong.engine().log();
        spoil(group, wrong);

        await().atMost(LONG).ignoreExceptions().until(() -> wrong.engine().log() != before);
        ReplicationIT.active(group);
        agree(group, primary);
        assertThat(vector(wrong)).isEqualTo(vector(primary));
        assertThat(report(group, primary).divergence()).isNull();
    }

    @Test
    void ofTwoMembersThatDifferBothStayUntilAPersonNamesTheWrongOne() {
        RealGroup group = agreeing(2);
        RealNode primary = group.nodes.getFirst();
        RealNode wrong = group.nodes.getLast();
        spoil(group, wrong);

        await().atMost(LONG).until(() -> report(group, primary).divergence() != null);
        Divergence told = Objects.requireNonNull(report(group, primary).divergence());
        assertThat(told.with()).isEqualTo(Set.of(wrong.identity()));
        assertThat(told.where()).isEqualTo("collection 1 has 2 rows here, and as many others there");
        assertThat(wrong.engine().storage().abandonment()).isNull();
        assertThat(report(group, primary).copy()).isEqualTo(CopyState.WHOLE);
        assertThat(vector(wrong)).isNotEqualTo(vector(primary));

        wrong.giveUpCopy(group.fence());
        await().atMost(LONG).ignoreExceptions().until(() -> vector(wrong).equals(vector(primary)));
        ReplicationIT.active(group);
        agree(group, primary);
        assertThat(report(group, primary).divergence()).isNull();
    }

    @Test
    void membersThatReplaceEachOtherAgreeAllTheWhile() {
        RealGroup group = agreeing(3);
        RealNode primary = group.nodes.getFirst();
        for (int round = 1; round <= 4; round++) {
            change(group, primary, 1000 * round);
            ReplicationIT.active(group);
            primary.stop();
            RealNode next = group.nodes.get(round % 3);
            group.promote(next);
            group.show();
            change(group, next, 1000 * round + 500);
            primary.start();
            group.show();
            primary = next;
            ReplicationIT.active(group);
            agree(group, primary);
            for (RealNode node : group.nodes) assertThat(node.engine().storage().abandonment()).as(node.uri).isNull();
        }
    }

    @Test
    void theLogOfAGroupAtRestDoesNotGrow() {
        RealGroup group = agreeing(2);
        RealNode primary = group.nodes.getFirst();
        agree(group, primary);
        // Four times the interval between checksum entries. A member that stalls reconnects, which causes one more comparison.
        var last = new AtomicReference<>(Lsn.NONE);
        await().during(Duration.ofSeconds(4)).atMost(LONG).until(() -> {
            Lsn now = primary.engine().lastLsn();
            return now.equals(last.getAndSet(now));
        });
    }

    /** Starts a group and waits until its members have compared a row and agreed. From then on, each member's checksums count in a vote. */
    private RealGroup agreeing(int members) {
        var group = new RealGroup(folder, FreePorts.find(members), settings -> settings, Durability.DEFAULT);
        begun = group;
        group.show();
        RealNode primary = group.nodes.getFirst();
        group.create(primary);
        ReplicationIT.active(group);
        group.add(primary, 0).join();
        agree(group, primary);
        return group;
    }

    /** Waits until all members have reported equal checksums at or after the current end of the log. */
    private static void agree(RealGroup group, RealNode primary) {
        Lsn last = primary.engine().lastLsn();
        await().atMost(LONG).until(() -> report(group, primary).agreed().compareTo(last) >= 0);
    }

    private static MemberReport report(RealGroup group, RealNode node) {
        return node.see(group.view());
    }

    /** Writes a row that the given member receives with a different value. */
    private static void spoil(RealGroup group, RealNode wrong) {
        RealNode primary = group.nodes.getFirst();
        primary.alterTowards(wrong, DivergenceIT::spoilt);
        Lsn written = group.add(primary, SPOILT).join().lsn();
        await().atMost(LONG).until(() -> RealGroup.reached(wrong, written)); // the write does not wait for an out-of-sync replica
        primary.alterTowards(wrong, message -> message);
    }

    /** Modifies the message if it carries the row {@link #SPOILT}. */
    static MemberMessage spoilt(MemberMessage message) {
        if (!message.hasFrame() || message.getFrame().getEntryType() != EntryType.WRITE_ROWS_VALUE) return message;
        byte[] entry = message.getFrame().getData().toByteArray();
        ByteBuffer in = ByteBuffer.wrap(entry).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at + Float.BYTES <= entry.length; at++) {
            if (in.getFloat(at) == SPOILT + 1) in.putFloat(at, SPOILT + 2);
        }
        return message.toBuilder().setFrame(message.getFrame().toBuilder().setData(ByteString.copyFrom(entry))).build();
    }

    /** Returns the vector of the last row. */
    static ByteBuffer vector(RealNode node) {
        return node.engine().read(RealGroup.COLLECTION, new RowSelection.Tail(1), true, false).vectors().data();
    }

    /** Inserts, deletes, restores and compacts rows. */
    private static void change(RealGroup group, RealNode primary, long firstId) {
        primary.write(group.fence(), group.rows(firstId, 200, 2)).join();
        mark(group, primary, Ids.range(firstId, 100), true);
        mark(group, primary, Ids.range(firstId, 20), false);
        var compact = Compact.newBuilder().setCollectionId(RealGroup.COLLECTION.value());
        if (firstId % 1000 == 0) primary.write(group.fence(), RealGroup.entry(EntryType.COMPACT, compact.build().toByteString().asReadOnlyByteBuffer())).join();
    }

    private static void mark(RealGroup group, RealNode primary, Ids ids, boolean deleted) {
        var marks = MarkRows.newBuilder().setCollectionId(RealGroup.COLLECTION.value()).setIds(Wire.ids(ids)).setDeleted(deleted);
        primary.write(group.fence(), RealGroup.entry(EntryType.MARK_ROWS, marks.build().toByteString().asReadOnlyByteBuffer())).join();
    }
}
