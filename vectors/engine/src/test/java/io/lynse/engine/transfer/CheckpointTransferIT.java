package io.lynse.engine.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.flush.FlushObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.DataIntegrity;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Rows;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.model.search.Query;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.directory.RebuildMarker;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.EpochEnd;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Replaces a node's data with a checkpoint of another member, which keeps running during the
 * transfer.
 */
class CheckpointTransferIT extends CheckpointTransferFixture {

    private static final int GRAPH_ROWS = 2500;

    @Test
    void receiverHasSameRowsAndContinuesFromTheLog() {
        CheckpointContents contents = CheckpointTransfers.replace(sourceNode.engine(), receiver);
        assertThat(contents.applied()).isEqualTo(sourceNode.engine().appliedLsn());
        assertThat(contents.epochs())
                .containsExactly(new EpochEnd(TestEngine.EPOCH, contents.applied()));
        assertSameContents();
        assertThat(receiver.log().rule()).isEqualTo(new CommitRule.WhenReplicated());
        assertThat(receiver.log().epochs()).isEqualTo(contents.epochs());
        assertThat(receiver.log().firstLsn()).isEqualTo(contents.firstLsn());
        assertThat(receiver.nodeId()).isNotEqualTo(sourceNode.engine().nodeId());
        sourceNode.add(plain, Ids.of(5_000), rows(1));
        sourceNode.setIndex(float16, "FLAT-IP", true);
        replicateLog();
        assertSameContents();
        Engine reopened = reopenReceiver();
        assertSameContents();
        assertThat(reopened.log().rule()).isEqualTo(new CommitRule.WhenReplicated());
    }

    @Test
    void checkpointIncludesHnswGraph() {
        sourceNode.add(graph, Ids.range(1000, GRAPH_ROWS), rows(GRAPH_ROWS));
        sourceNode.engine().flush();
        await().atMost(Duration.ofMinutes(1))
                .until(() ->
                        sourceNode.engine().indexes().state(graph).linked() == GRAPH_ROWS + 300);
        CheckpointTransfers.replace(sourceNode.engine(), receiver);
        assertThat(receiver.indexes().state(graph).linked()).isEqualTo(GRAPH_ROWS + 300);
        assertThat(receiver.indexes().stats(graph).builds().started())
                .as("graphs built here")
                .isZero();
        assertSameContents();
    }

    @Test
    void concurrentWritesOnSourceDoNotAffectCheckpoint() {
        sourceNode.engine().log().setCommitRule(new CommitRule.WhenDurable());
        Rows before = head(sourceNode.engine(), plain);
        try (CheckpointLease lease =
                        sourceNode.engine().storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver incoming = receiver.storage().checkpointReceiver()) {
            for (int round = 0; round < 10; round++) {
                sourceNode.upsert(plain, Ids.range(0, 200), rows(200));
                sourceNode.engine().checkpoint();
            }
            sourceNode.drop(float16);
            sourceNode.engine().checkpoint();
            incoming.begin(lease.manifest());
            CheckpointTransfers.fetch(lease, incoming, 1_000);
            incoming.verify(() -> false);
            receiver.storage().install(incoming);
            assertThat(sourceNode.engine().log().firstLsn())
                    .as("the log retains the entries after the snapshot")
                    .isLessThanOrEqualTo(lease.lsn().next());
            assertThat(receiver.appliedLsn()).isEqualTo(lease.lsn());
        }
        assertThat(head(receiver, plain).vectors().row(0)).isEqualTo(before.vectors().row(0));
        assertThat(receiver.catalog().byId(float16)).isPresent();
        replicateLog();
        assertThat(receiver.catalog().byId(float16)).isEmpty();
        assertThat(head(receiver, plain).vectors().data())
                .isEqualTo(head(sourceNode.engine(), plain).vectors().data());
    }

    @Test
    void checkpointIncludesDeduplicationTable() {
        var entry =
                sourceNode.entry(
                        plain,
                        new RowBatch(
                                WriteKind.ADD,
                                Vectors.of(rows(1)),
                                Ids.of(77_777),
                                FieldBlock.NONE));
        sourceNode.apply(EntryType.WRITE_ROWS, entry);
        CheckpointContents contents = CheckpointTransfers.replace(sourceNode.engine(), receiver);
        assertThat(contents.writes())
                .containsEntry(WriteId.of(entry.getWriteId()), sourceNode.engine().appliedLsn());
        var repeat =
                receiver.log()
                        .duplicateResult(
                                EntryDecoder.parse(
                                        EntryType.WRITE_ROWS.getNumber(),
                                        1,
                                        entry.toByteString().asReadOnlyByteBuffer()));
        ApplyResult again = Objects.requireNonNull(repeat).join();
        assertThat(again.lsn()).isEqualTo(sourceNode.engine().appliedLsn());
        assertThat(again.result()).isInstanceOf(ApplyResult.RowsWritten.class);
    }

    @Test
    void rebuildMarkerSurvivesRestartUntilCheckpointIsInstalled() {
        CheckpointTransfers.replace(sourceNode.engine(), receiver);
        var marker =
                new RebuildMarker(
                        DataIntegrity.CORRUPT, "rows differ from those of two others,\nat LSN 7");
        receiver.storage().markForRebuild(marker);
        Engine reopened = reopenReceiver();
        assertThat(reopened.storage().rebuildMarker()).isEqualTo(marker);
        assertThatThrownBy(() -> receiver.storage().leaseCheckpoint(sourceNode.engine().nodeId()))
                .hasMessageContaining("rows differ");
        assertSameContents();
        CheckpointTransfers.replace(sourceNode.engine(), receiver);
        assertThat(receiver.storage().rebuildMarker()).isNull();
        assertThat(reopenReceiver().storage().rebuildMarker()).isNull();
    }

    @Test
    void nodeMarkedForRebuildKeepsItsLog() {
        receiver.close();
        var other =
                new TestEngine(
                        EngineSettings.of(temporary.resolve("receiver")),
                        SMALL_SEGMENTS,
                        FlushObserver.NONE);
        CollectionId id = other.create("some");
        other.engine()
                .storage()
                .markForRebuild(new RebuildMarker(DataIntegrity.CORRUPT, "for a test"));
        for (int round = 0; round < 20; round++) other.upsert(id, Ids.range(0, 200), rows(200));
        other.engine().checkpoint();
        assertThat(other.engine().log().firstLsn()).isEqualTo(new Lsn(1));
        receiver = other.engine();
    }

    @Test
    void quarantinedNodeCanBeRebuilt() throws IOException {
        CheckpointTransfers.replace(sourceNode.engine(), receiver);
        receiver.close();
        flipBit(temporary.resolve("receiver/catalog"), 20);
        receiver =
                TestEngine.open(EngineSettings.of(temporary.resolve("receiver")), SMALL_SEGMENTS);
        assertThat(receiver.quarantine()).contains("catalog");
        CheckpointTransfers.replace(sourceNode.engine(), receiver);
        assertThat(receiver.quarantine()).isNull();
        assertSameContents();
    }

    @Test
    void readDuringInstallSucceedsOrIsUnavailable() throws Exception {
        CheckpointTransfers.replace(sourceNode.engine(), receiver);
        var stop = new AtomicBoolean();
        var readersStarted = new CountDownLatch(3);
        try (var threads = Executors.newFixedThreadPool(3)) {
            var readers = new ArrayList<Future<Integer>>();
            for (int i = 0; i < 3; i++) {
                readers.add(
                        threads.submit(() -> {
                            int succeeded = 0;
                            while (!stop.get()) {
                                try {
                                    var hits =
                                            receiver.search(
                                                    plain,
                                                    new Query(
                                                            new float[DIMENSION],
                                                            new Query.Options(5, false, 0)));
                                    assertThat(hits.size()).isEqualTo(5);
                                    if (succeeded++ == 0) readersStarted.countDown();
                                } catch (LynseException rejected) {
                                    assertThat(rejected.error())
                                            .isInstanceOf(LynseError.Unavailable.class);
                                }
                            }
                            return succeeded;
                        }));
            }
            for (int round = 0; round < 5; round++) {
                CheckpointTransfers.replace(sourceNode.engine(), receiver);
            }
            // On a busy machine a reader may not have run yet.
            boolean _ = readersStarted.await(1, TimeUnit.MINUTES);
            stop.set(true);
            for (var reader : readers) assertThat(reader.get()).isPositive();
        }
    }
}
