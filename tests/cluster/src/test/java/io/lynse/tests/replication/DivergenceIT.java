package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.ByteString;

import io.lynse.metadata.Durability;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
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

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tests the comparison of rows between members. Divergence is injected by modifying an entry on its
 * way to a replica, so the replica stores a different row with valid checksums.
 */
class DivergenceIT {

    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    // The first component of this row's vector is its id plus one.
    static final long TAMPERED_ID = 100;

    @TempDir Path directory;

    private @Nullable RealGroup runningGroup;

    @AfterEach
    void stop() {
        if (runningGroup != null) runningGroup.close();
    }

    @Test
    void divergentMemberOfThreeIsOutvotedAndRebuilt() {
        RealGroup group = startAgreeingGroup(3);
        RealNode primary = group.nodes.getFirst();
        RealNode divergent = group.nodes.getLast();
        ReplicatedLog before = divergent.engine().log();
        writeDivergentRow(group, divergent);

        await().atMost(TIMEOUT).ignoreExceptions().until(() -> divergent.engine().log() != before);
        ReplicationIT.awaitAllInSync(group);
        awaitAgreement(group, primary);
        assertThat(lastVector(divergent)).isEqualTo(lastVector(primary));
        assertThat(report(group, primary).divergence()).isNull();
    }

    @Test
    void twoDivergentMembersAreKeptUntilAnOperatorDecides() {
        RealGroup group = startAgreeingGroup(2);
        RealNode primary = group.nodes.getFirst();
        RealNode divergent = group.nodes.getLast();
        writeDivergentRow(group, divergent);

        await().atMost(TIMEOUT).until(() -> report(group, primary).divergence() != null);
        Divergence divergence = Objects.requireNonNull(report(group, primary).divergence());
        assertThat(divergence.members()).isEqualTo(Set.of(divergent.identity()));
        assertThat(divergence.description())
                .isEqualTo(
                        "collection 1 has 2 rows on the primary and the same number of different"
                                + " rows on the replica");
        assertThat(divergent.engine().storage().rebuildMarker()).isNull();
        assertThat(report(group, primary).integrity()).isEqualTo(DataIntegrity.INTACT);
        assertThat(lastVector(divergent)).isNotEqualTo(lastVector(primary));

        divergent.markForRebuild(group.fence());
        await().atMost(TIMEOUT)
                .ignoreExceptions()
                .until(() -> lastVector(divergent).equals(lastVector(primary)));
        ReplicationIT.awaitAllInSync(group);
        awaitAgreement(group, primary);
        assertThat(report(group, primary).divergence()).isNull();
    }

    @Test
    void membersAgreeAcrossFailovers() {
        RealGroup group = startAgreeingGroup(3);
        RealNode primary = group.nodes.getFirst();
        for (int round = 1; round <= 4; round++) {
            changeRows(group, primary, 1000 * round);
            ReplicationIT.awaitAllInSync(group);
            primary.stop();
            RealNode next = group.nodes.get(round % 3);
            group.promote(next);
            group.sendAssignment();
            changeRows(group, next, 1000 * round + 500);
            primary.start();
            group.sendAssignment();
            primary = next;
            ReplicationIT.awaitAllInSync(group);
            awaitAgreement(group, primary);
            for (RealNode node : group.nodes) {
                assertThat(node.engine().storage().rebuildMarker()).as(node.uri).isNull();
            }
        }
    }

    @Test
    void logOfIdleGroupDoesNotGrow() {
        RealGroup group = startAgreeingGroup(2);
        RealNode primary = group.nodes.getFirst();
        awaitAgreement(group, primary);
        // Four times the interval between checksum entries. A member that stalls reconnects, which
        // causes one more comparison.
        var last = new AtomicReference<>(Lsn.NONE);
        await().during(Duration.ofSeconds(4))
                .atMost(TIMEOUT)
                .until(() -> {
                    Lsn now = primary.engine().lastLsn();
                    return now.equals(last.getAndSet(now));
                });
    }

    /**
     * Starts a group and waits until its members have compared a row and agreed. From then on, each
     * member's checksums count in a vote.
     */
    private RealGroup startAgreeingGroup(int members) {
        var group =
                new RealGroup(
                        directory,
                        FreePorts.find(members),
                        settings -> settings,
                        Durability.DEFAULT);
        runningGroup = group;
        group.sendAssignment();
        RealNode primary = group.nodes.getFirst();
        group.createCollection(primary);
        ReplicationIT.awaitAllInSync(group);
        group.add(primary, 0).join();
        awaitAgreement(group, primary);
        return group;
    }

    /**
     * Waits until all members have reported equal checksums at or after the current end of the log.
     */
    private static void awaitAgreement(RealGroup group, RealNode primary) {
        Lsn last = primary.engine().lastLsn();
        await().atMost(TIMEOUT).until(() -> report(group, primary).agreed().compareTo(last) >= 0);
    }

    private static MemberReport report(RealGroup group, RealNode node) {
        return node.probe(group.view());
    }

    /** Writes a row that the given member receives with a different value. */
    private static void writeDivergentRow(RealGroup group, RealNode divergent) {
        RealNode primary = group.nodes.getFirst();
        primary.transformMessagesTo(divergent, DivergenceIT::tamper);
        Lsn written = group.add(primary, TAMPERED_ID).join().lsn();
        // The write does not wait for an out-of-sync replica.
        await().atMost(TIMEOUT).until(() -> RealGroup.hasApplied(divergent, written));
        primary.transformMessagesTo(divergent, message -> message);
    }

    /** Modifies the message if it carries the row {@link #TAMPERED_ID}. */
    static MemberMessage tamper(MemberMessage message) {
        if (!message.hasFrame()
                || message.getFrame().getEntryType() != EntryType.WRITE_ROWS_VALUE) {
            return message;
        }
        byte[] entry = message.getFrame().getData().toByteArray();
        ByteBuffer in = ByteBuffer.wrap(entry).order(ByteOrder.LITTLE_ENDIAN);
        for (int at = 0; at + Float.BYTES <= entry.length; at++) {
            if (in.getFloat(at) == TAMPERED_ID + 1) in.putFloat(at, TAMPERED_ID + 2);
        }
        return message.toBuilder()
                .setFrame(message.getFrame().toBuilder().setData(ByteString.copyFrom(entry)))
                .build();
    }

    /** Returns the vector of the last row. */
    static ByteBuffer lastVector(RealNode node) {
        return node.engine()
                .read(RealGroup.COLLECTION, new RowSelection.Tail(1), true, false)
                .vectors()
                .data();
    }

    /** Inserts, deletes, restores and compacts rows. */
    private static void changeRows(RealGroup group, RealNode primary, long firstId) {
        primary.write(group.fence(), group.addRowsEntry(firstId, 200, 2)).join();
        setTombstones(group, primary, Ids.range(firstId, 100), true);
        setTombstones(group, primary, Ids.range(firstId, 20), false);
        var compact = Compact.newBuilder().setCollectionId(RealGroup.COLLECTION.value());
        if (firstId % 1000 == 0) {
            primary.write(
                            group.fence(),
                            RealGroup.entry(
                                    EntryType.COMPACT,
                                    compact.build().toByteString().asReadOnlyByteBuffer()))
                    .join();
        }
    }

    private static void setTombstones(RealGroup group, RealNode primary, Ids ids, boolean deleted) {
        var request =
                MarkRows.newBuilder()
                        .setCollectionId(RealGroup.COLLECTION.value())
                        .setIds(Wire.ids(ids))
                        .setDeleted(deleted);
        primary.write(
                        group.fence(),
                        RealGroup.entry(
                                EntryType.MARK_ROWS,
                                request.build().toByteString().asReadOnlyByteBuffer()))
                .join();
    }
}
