package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.flush.FoldObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.CollectionId;
import io.lynse.model.CopyState;
import io.lynse.model.Ids;
import io.lynse.model.Lsn;
import io.lynse.model.Query;
import io.lynse.model.RowBatch;
import io.lynse.model.Rows;
import io.lynse.model.Vectors;
import io.lynse.model.WriteKind;
import io.lynse.model.field.FieldBlock;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.directory.GivenUp;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.WriteId;
import io.lynse.storage.log.EpochEnd;
import io.lynse.storage.snapshot.CopyContents;
import io.lynse.storage.snapshot.GivenCheckpoint;
import io.lynse.storage.snapshot.IncomingCopy;
import io.lynse.wire.v1.EntryType;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

/** Replaces a node's data with a snapshot of another member, which keeps running during the transfer. */
class FileCopyIT extends GiverAndTaker {

    private static final int GRAPH_ROWS = 2500;

    @Test
    void theTakerHoldsTheSameRowsAndGoesOnWithTheLog() {
        CopyContents contents = FileCopies.replace(giver.engine(), taker);
        assertThat(contents.applied()).isEqualTo(giver.engine().appliedLsn());
        assertThat(contents.epochs()).containsExactly(new EpochEnd(TestEngine.EPOCH, contents.applied()));
        same();
        assertThat(taker.log().rule()).isEqualTo(new CommitRule.WhenTold());
        assertThat(taker.log().epochs()).isEqualTo(contents.epochs());
        assertThat(taker.log().firstLsn()).isEqualTo(contents.firstLsn());
        assertThat(taker.nodeId()).isNotEqualTo(giver.engine().nodeId());
        giver.add(plain, Ids.of(5_000), rows(1));
        giver.setIndex(half, "FLAT-IP", true);
        followTheLog();
        same();
        Engine reopened = reopened();
        same();
        assertThat(reopened.log().rule()).isEqualTo(new CommitRule.WhenTold());
    }

    @Test
    void aGraphComesWithTheFiles() {
        giver.add(graph, Ids.range(1000, GRAPH_ROWS), rows(GRAPH_ROWS));
        giver.engine().fold();
        await().atMost(Duration.ofMinutes(1)).until(() -> giver.engine().indexState(graph).linked() == GRAPH_ROWS + 300);
        FileCopies.replace(giver.engine(), taker);
        assertThat(taker.indexState(graph).linked()).isEqualTo(GRAPH_ROWS + 300);
        assertThat(taker.indexFigures(graph).builds().started()).as("graphs built here").isZero();
        same();
    }

    @Test
    void whatTheGiverWritesMeanwhileIsNotInTheCopyAndHarmsItNot() {
        giver.engine().log().commitBy(new CommitRule.WhenDurable());
        Rows before = head(giver.engine(), plain);
        try (GivenCheckpoint given = giver.engine().storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            for (int round = 0; round < 10; round++) {
                giver.upsert(plain, Ids.range(0, 200), rows(200));
                giver.engine().checkpoint();
            }
            giver.drop(half);
            giver.engine().checkpoint();
            copy.begin(given.list());
            FileCopies.fetch(given, copy, 1_000);
            copy.verify(() -> false);
            taker.storage().install(copy);
            assertThat(giver.engine().log().firstLsn()).as("the log retains the entries after the snapshot").isLessThanOrEqualTo(given.lsn().next());
            assertThat(taker.appliedLsn()).isEqualTo(given.lsn());
        }
        assertThat(head(taker, plain).vectors().row(0)).isEqualTo(before.vectors().row(0));
        assertThat(taker.catalog().byId(half)).isPresent();
        followTheLog();
        assertThat(taker.catalog().byId(half)).isEmpty();
        assertThat(head(taker, plain).vectors().data()).isEqualTo(head(giver.engine(), plain).vectors().data());
    }

    @Test
    void aRepeatedWriteIsAnsweredFromTheCopy() {
        var entry = giver.entry(plain, new RowBatch(
                WriteKind.ADD, Vectors.of(rows(1)), Ids.of(77_777), FieldBlock.NONE));
        giver.apply(EntryType.WRITE_ROWS, entry);
        CopyContents contents = FileCopies.replace(giver.engine(), taker);
        assertThat(contents.writes()).containsEntry(WriteId.of(entry.getWriteId()), giver.engine().appliedLsn());
        var repeat = taker.log().repeated(EntryDecoder.parse(EntryType.WRITE_ROWS.getNumber(), 1, entry.toByteString().asReadOnlyByteBuffer()));
        Applied again = Objects.requireNonNull(repeat).join();
        assertThat(again.lsn()).isEqualTo(giver.engine().appliedLsn());
        assertThat(again.result()).isInstanceOf(Applied.RowsWritten.class);
    }

    @Test
    void aGivenUpCopyStaysSoOverARestartUntilItIsReplaced() {
        FileCopies.replace(giver.engine(), taker);
        var why = new GivenUp(CopyState.DAMAGED, "rows differ from those of two others,\nat LSN 7");
        taker.storage().giveUp(why);
        Engine reopened = reopened();
        assertThat(reopened.storage().abandonment()).isEqualTo(why);
        assertThatThrownBy(() -> taker.storage().give(giver.engine().nodeId())).hasMessageContaining("rows differ");
        same();
        FileCopies.replace(giver.engine(), taker);
        assertThat(taker.storage().abandonment()).isNull();
        assertThat(reopened().storage().abandonment()).isNull();
    }

    @Test
    void aGivenUpCopyKeepsItsLog() {
        taker.close();
        var other = new TestEngine(EngineSettings.of(temporary.resolve("taker")), SMALL_SEGMENTS, FoldObserver.NONE);
        CollectionId id = other.create("some");
        other.engine().storage().giveUp(new GivenUp(CopyState.DAMAGED, "for a test"));
        for (int round = 0; round < 20; round++) other.upsert(id, Ids.range(0, 200), rows(200));
        other.engine().checkpoint();
        assertThat(other.engine().log().firstLsn()).isEqualTo(new Lsn(1));
        taker = other.engine();
    }

    @Test
    void aQuarantinedNodeIsFilledAgain() throws IOException {
        FileCopies.replace(giver.engine(), taker);
        taker.close();
        alter(temporary.resolve("taker/catalog"), 20);
        taker = TestEngine.open(EngineSettings.of(temporary.resolve("taker")), SMALL_SEGMENTS);
        assertThat(taker.quarantine()).contains("catalog");
        FileCopies.replace(giver.engine(), taker);
        assertThat(taker.quarantine()).isNull();
        same();
    }

    @Test
    void aReadInTheMiddleIsAnsweredOrRefused() throws Exception {
        FileCopies.replace(giver.engine(), taker);
        var stop = new AtomicBoolean();
        var answering = new CountDownLatch(3);
        try (var threads = Executors.newFixedThreadPool(3)) {
            var readers = new ArrayList<Future<Integer>>();
            for (int i = 0; i < 3; i++) {
                readers.add(threads.submit(() -> {
                    int answered = 0;
                    while (!stop.get()) {
                        try {
                            var hits = taker.search(plain, new Query(new float[DIMENSION], new Query.Options(5, false, 0)));
                            assertThat(hits.size()).isEqualTo(5);
                            if (answered++ == 0) answering.countDown();
                        } catch (LynseException refused) {
                            assertThat(refused.error()).isInstanceOf(LynseError.Unavailable.class);
                        }
                    }
                    return answered;
                }));
            }
            for (int round = 0; round < 5; round++) FileCopies.replace(giver.engine(), taker);
            boolean _ = answering.await(1, TimeUnit.MINUTES); // on a busy machine a reader may not have run yet
            stop.set(true);
            for (var reader : readers) assertThat(reader.get()).isPositive();
        }
    }
}
