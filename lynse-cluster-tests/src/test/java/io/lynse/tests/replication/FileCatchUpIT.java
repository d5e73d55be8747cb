package io.lynse.tests.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.metadata.Command;
import io.lynse.metadata.ReplicaState;
import io.lynse.model.CopyState;
import io.lynse.model.Lsn;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.shard.replication.MemberReport;
import io.lynse.shard.snapshot.CatchUpProgress.Phase;
import io.lynse.shard.snapshot.CatchUpSettings;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.log.RetentionLimits;
import io.lynse.testkit.process.FreePorts;
import io.lynse.tests.inprocess.RealNode;
import io.lynse.tests.processes.AlteredFile;
import io.lynse.wire.v1.DropCollection;
import io.lynse.wire.v1.EntryType;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.springframework.util.FileSystemUtils;

/** Tests that a member is rebuilt from a snapshot automatically if it cannot catch up from the primary's log, or if its data is corrupt. */
class FileCatchUpIT {

    private static final Duration LONG = Duration.ofSeconds(60);
    private static final int ROWS_AT_ONCE = 500;
    private static final int DIMENSION = 1024;

    @TempDir
    Path folder;

    private RealGroup group;
    private RealNode primary;
    private RealNode replica;
    private int rows;

    @BeforeEach
    void begin() {
        group = new RealGroup(folder, FreePorts.find(2), settings -> settings.withRetention(RetentionLimits.DEFAULT.withoutFollowers()));
        primary = group.nodes.getFirst();
        replica = group.nodes.getLast();
        group.show();
        group.create(primary);
        write();
        ReplicationIT.active(group);
    }

    @AfterEach
    void end() {
        group.close();
    }

    private void write() {
        write(ROWS_AT_ONCE);
    }

    private void write(int count) {
        primary.write(group.fence(), group.rows(rows, count, DIMENSION)).join();
        rows += count;
    }

    /** Writes and checkpoints until the primary has trimmed the entries that the replica needs next. */
    private void leaveBehind() {
        Lsn reached = primary.engine().lastLsn();
        await().atMost(LONG).until(() -> {
            write();
            primary.engine().checkpoint();
            return primary.engine().log().firstLsn().compareTo(reached.next()) > 0;
        });
    }

    private void refilled() {
        ReplicationIT.active(group);
        ReplicationIT.settled(group, rows);
        assertThat(replica.engine().storage().abandonment()).isNull();
        assertThat(replica.engine().log().firstLsn()).as("the log starts at the snapshot's checkpoint").isGreaterThan(new Lsn(1));
        await().atMost(LONG).untilAsserted(() -> assertThat(replica.directory().resolve("incoming")).doesNotExist());
    }

    @Test
    void whoseLogIsBehindThatOfThePrimaryIsRefilledWhileWritesGoOn() {
        replica.stop();
        leaveBehind();
        assertThat(group.state(replica)).isEqualTo(ReplicaState.STALE);
        var enough = new AtomicBoolean();
        CompletableFuture<Void> writing = CompletableFuture.runAsync(() -> {
            while (!enough.get()) write(1);
        });
        replica.start();
        group.show();
        ReplicationIT.active(group);
        enough.set(true);
        writing.join();
        refilled();
    }

    @Test
    void whoseDiskWasLostIsRefilled() throws IOException {
        leaveBehind();
        replica.stop();
        try (Stream<Path> all = Files.walk(replica.directory())) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) Files.delete(each);
        }
        replica.start();
        group.metadata.decide(new Command.BindNode(RealGroup.ID, replica.uri, replica.id()));
        group.show();
        refilled();
    }

    @Test
    void whoEndsInTheMidstOfTheFetchGoesOnWithIt() {
        primary.stop();
        primary.gives = CatchUpSettings.DEFAULT.withBytesPerSecond(4_000_000);
        primary.start();
        group.promote(primary);
        group.show();
        replica.stop();
        leaveBehind();
        replica.start();
        group.show();
        await().atMost(LONG).until(() -> replica.catchUp().phase() == Phase.FETCHING && replica.catchUp().bytesDone() > 0);
        replica.stop();
        assertThat(replica.directory().resolve("incoming")).isNotEmptyDirectory();
        write();
        replica.start();
        group.show();
        refilled();
    }

    @Test
    void whoseFilesAreDamagedGivesThemUpAndIsRefilled() throws IOException {
        leaveBehind();
        replica.stop();
        AlteredFile.largestOf(replica.directory().resolve("collections"));
        replica.start();
        assertThat(replica.engine().health().unavailableCollections()).isNotEmpty();
        group.show();
        await().atMost(LONG).until(() -> replica.engine().quarantine() == null && replica.engine().health().unavailableCollections().isEmpty());
        refilled();
    }

    /** Disk corruption is silent, so only the background scrub can find it. */
    @Test
    void aRowThatWasAlteredOnAReplicasDiskIsFoundAndRepaired() throws IOException {
        ReplicationIT.settled(group, rows); // an earlier checkpoint would have no row to corrupt
        replica.engine().checkpoint();
        ReplicatedLog before = replica.engine().log();
        AlteredFile.largestOf(replica.directory().resolve("collections"));
        await().atMost(LONG).ignoreExceptions().until(() -> replica.engine().log() != before);
        ReplicationIT.active(group);
        assertSameVectors();
    }

    @Test
    void aPrimaryWhoseRowWasAlteredSaysSoAndIsFilledByItsSuccessor() throws IOException {
        primary.engine().checkpoint();
        ReplicatedLog before = primary.engine().log();
        AlteredFile.largestOf(primary.directory().resolve("collections"));
        await().atMost(LONG).until(() -> primary.see(group.view()).copy() == CopyState.DAMAGED);
        ReplicationIT.active(group);
        group.promote(replica);
        group.show();
        await().atMost(LONG).ignoreExceptions().until(() -> primary.engine().log() != before);
        ReplicationIT.active(group);
        assertSameVectors();
    }

    private void assertSameVectors() {
        assertThat(vectors(primary)).isEqualTo(vectors(replica));
    }

    private ByteBuffer vectors(RealNode node) {
        Rows all = node.engine().read(RealGroup.COLLECTION, new RowSelection.Head(rows), true, false);
        assertThat(all.ids().size()).isEqualTo(rows);
        return all.vectors().data();
    }

    /** The replica is lost permanently while the metadata still lists it as in sync. */
    @Test
    void aPrimaryThatRestartsWithoutACollectionLeadsOnAndFillsOthersOnceThatIsDropped() throws IOException {
        leaveBehind(); // so that no replica can be restored from the log alone
        ReplicationIT.active(group);
        primary.stop(); // first, so that it does not see the replica stop
        replica.stop();
        FileSystemUtils.deleteRecursively(replica.directory());
        AlteredFile.largestOf(primary.directory().resolve("collections"));
        primary.start();
        MemberReport restarted = primary.see(null);
        assertThat(restarted.copy()).isEqualTo(CopyState.DAMAGED);
        assertThat(restarted.trouble()).contains("db/c");
        group.promote(primary);
        replica.start();
        group.metadata.decide(new Command.BindNode(RealGroup.ID, replica.uri, replica.id()));
        group.show();
        await().atMost(LONG).until(() -> replica.catchUp().trouble().contains("cannot give its files"));
        assertThat(primary.see(null).leads()).isTrue();

        var drop = DropCollection.newBuilder().setCollectionId(RealGroup.COLLECTION.value()).build();
        primary.write(group.fence(), RealGroup.entry(EntryType.DROP_COLLECTION, drop.toByteString().asReadOnlyByteBuffer())).join();
        ReplicationIT.active(group);
        assertThat(primary.see(null).copy()).isEqualTo(CopyState.WHOLE);
        assertThat(primary.engine().storage().abandonment()).isNull();
    }
}
