package io.lynse.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.MessageLite;

import io.lynse.engine.TestEngine;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.apply.AdmittedEntry;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.entry.WriteId;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.EntryType;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;

/** Tests the log operations that the replication shell uses for locally originated entries. */
class MemberLogIT {

    private record Notification(long lsn, WriteId id, boolean cached) {}

    @TempDir Path directory;

    private TestEngine node;
    private ReplicatedLog log;
    private CollectionId collection;
    private final List<Notification> notifications = new ArrayList<>();

    @BeforeEach
    void setUp() {
        node = new TestEngine(directory);
        collection = node.create("c");
        log = node.engine().log();
        log.setCommitRule(new CommitRule.WhenReplicated());
        log.setAppliedListener(
                (lsn, id, cached) -> notifications.add(new Notification(lsn.value(), id, cached)));
    }

    @AfterEach
    void tearDown() {
        node.close();
    }

    @Test
    void duplicateIsAppendedAndGetsOriginalResult() {
        ParsedEntry entry = rows(collection, 1);
        long first = log.lastLsn().value() + 1;
        assertThat(log.duplicateResult(entry)).isNull();
        CompletableFuture<ApplyResult> once = append(entry);
        CompletableFuture<ApplyResult> twice = append(entry);
        assertThat(log.lastLsn().value()).isEqualTo(first + 1);
        assertThat(once).isNotDone();
        log.sync(log.lastLsn()).join();
        log.commitUpTo(new Lsn(first));
        assertThat(once.join().lsn().value()).isEqualTo(first);
        assertThat(twice).isNotDone();
        log.commitUpTo(new Lsn(first + 1));
        assertThat(twice.join()).isEqualTo(once.join());
        assertThat(log.duplicateResult(entry)).isCompletedWithValue(once.join());
        await().until(() -> notifications.size() == 2);
        assertThat(notifications)
                .containsExactly(
                        new Notification(first, entry.decoded().writeId(), true),
                        new Notification(first + 1, entry.decoded().writeId(), true));
    }

    /** A write that bypassed the protocol would belong to no epoch and reach no other member. */
    @Test
    void memberRejectsDirectSubmit() {
        Lsn last = log.lastLsn();
        assertThat(node.engine().submit(TestEngine.EPOCH, rows(collection, 1)))
                .failsWithin(Duration.ofSeconds(30))
                .withThrowableThat()
                .withMessageContaining("member of a shard group");
        assertThat(log.lastLsn()).isEqualTo(last);
    }

    @Test
    void resultForUnknownCollectionIsNotCached() {
        ParsedEntry entry = rows(new CollectionId(99), 1);
        CompletableFuture<ApplyResult> early = append(entry);
        log.sync(log.lastLsn()).join();
        log.commitUpTo(log.lastLsn());
        assertThat(early.join().result()).isInstanceOf(ApplyResult.Rejected.class);
        await().until(() -> !notifications.isEmpty());
        assertThat(notifications)
                .containsExactly(
                        new Notification(log.lastLsn().value(), entry.decoded().writeId(), false));
        assertThat(log.duplicateResult(entry)).isNull();
    }

    @Test
    void notifiesListenerBeforeTheWriterCanRetry() {
        CompletableFuture<ApplyResult> result = append(rows(new CollectionId(99), 1));
        var doneAtNotification = new CompletableFuture<Boolean>();
        log.setAppliedListener((_, _, _) -> doneAtNotification.complete(result.isDone()));
        log.sync(log.lastLsn()).join();
        log.commitUpTo(log.lastLsn());

        assertThat(doneAtNotification).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(false);
        assertThat(result.join().result()).isInstanceOf(ApplyResult.Rejected.class);
    }

    @Test
    void notifiesListenerOfReplicatedEntries() {
        ParsedEntry entry = rows(collection, 1);
        log.append(
                log.lastLsn().next(),
                TestEngine.EPOCH,
                entry.type(),
                entry.version(),
                entry.payload());
        log.sync(log.lastLsn()).join();
        log.commitUpTo(log.lastLsn());
        await().until(() -> !notifications.isEmpty());
        assertThat(notifications)
                .containsExactly(
                        new Notification(log.lastLsn().value(), entry.decoded().writeId(), true));
    }

    @Test
    void checkpointDoesNotWaitForBacklogOfCommittedEntries() {
        Lsn first = log.lastLsn().next();
        var afterFirst = new CompletableFuture<Boolean>();
        var afterOthers = new CompletableFuture<Boolean>();
        log.setAppliedListener(
                (lsn, _, _) -> (lsn.equals(first) ? afterFirst : afterOthers).join());
        for (int i = 0; i < 3; i++) append(rows(collection, 1));
        log.sync(log.lastLsn()).join();
        var checkpoint = new FutureTask<Lsn>(node.engine()::checkpoint);
        try {
            log.commitUpTo(log.lastLsn());
            await().until(() -> log.appliedLsn().equals(first));
            Thread caller = Thread.ofPlatform().start(checkpoint);
            await().atMost(Duration.ofMinutes(1)).until(() -> waitsForApplyThread(caller));
            afterFirst.complete(true);

            assertThat(checkpoint).succeedsWithin(Duration.ofMinutes(1)).isEqualTo(first);
        } finally {
            afterFirst.complete(true);
            afterOthers.complete(true);
        }
        await().until(() -> log.appliedLsn().equals(log.lastLsn()));
    }

    private static boolean waitsForApplyThread(Thread thread) {
        return Arrays.stream(thread.getStackTrace())
                .map(StackTraceElement::getMethodName)
                .toList()
                .containsAll(List.of("runBetweenEntries", "join"));
    }

    @Test
    void rejectsAppendAtWrongLsn() {
        try (AdmittedEntry admitted = log.admit(rows(collection, 1))) {
            assertThatThrownBy(() -> log.append(log.lastLsn(), TestEngine.EPOCH, admitted))
                    .isInstanceOf(IllegalStateException.class);
            assertThatThrownBy(() ->
                            log.append(log.lastLsn().next().next(), TestEngine.EPOCH, admitted))
                    .isInstanceOf(IllegalStateException.class);
        }
    }

    @Test
    void truncatedEntryHasUnknownOutcome() {
        Lsn next = log.lastLsn().next();
        CompletableFuture<ApplyResult> truncated = append(rows(collection, 1));
        log.truncateFrom(next);
        assertThatThrownBy(truncated::join)
                .cause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        unknown ->
                                assertThat(unknown.error())
                                        .isInstanceOf(LynseError.OutcomeUnknown.class));
    }

    @Test
    void closingAdmittedEntryReleasesCapacity() {
        ParsedEntry large = rows(collection, 1000);
        // The total far exceeds the queue budget.
        for (int i = 0; i < 1000; i++) log.admit(large).close();
        assertThat(append(large)).isNotDone();
    }

    private CompletableFuture<ApplyResult> append(ParsedEntry entry) {
        CompletableFuture<ApplyResult> applied =
                log.append(
                        log.lastLsn().next(),
                        new Epoch(TestEngine.EPOCH.value()),
                        log.admit(entry));
        log.requestSync();
        return applied;
    }

    private static ParsedEntry rows(CollectionId collection, int count) {
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(new float[count][100]),
                        new Ids.Range(1, count),
                        FieldBlock.NONE);
        MessageLite message =
                Wire.writeRows(collection, batch, 1, TestEngine.writeId().toByteArray());
        return EntryDecoder.parse(
                EntryType.WRITE_ROWS_VALUE, 1, message.toByteString().asReadOnlyByteBuffer());
    }
}
