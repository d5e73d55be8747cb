package io.lynse.engine.log;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.google.protobuf.MessageLite;

import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.engine.apply.EntryDecoder;
import io.lynse.engine.changes.LiveCopy;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.field.FieldBlock;
import io.lynse.model.filter.RowSelection;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;
import io.lynse.model.row.Vectors;
import io.lynse.model.row.WriteKind;
import io.lynse.storage.apply.CommitRule;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.log.EntryAppender;
import io.lynse.storage.log.EpochEnd;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.WriteRows;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.LongStream;

/**
 * Compares a member's log with a list under random local submits, replicated entries (whole and
 * frame by frame), commits, truncations, epoch changes, restarts and kills. The applied entries
 * must always be exactly the committed entries.
 *
 * <p>The test name contains the seed. Reproduce a failure with {@code -Dlynse.seed=N}. {@code
 * -Dlynse.engine.seeds=N} sets the number of seeds (default 4).
 */
class ReplicatedLogPropertyTest {

    private static final int STEPS = 150;

    @TempDir Path temporary;

    /** One entry, which adds a row whose id and vector are both its number. */
    private record ModelEntry(long number, long epoch) {}

    private final List<ModelEntry> log = new ArrayList<>(); // indexed by LSN - base - 1
    private final Map<Long, CompletableFuture<ApplyResult>> waiting = new TreeMap<>(); // by LSN
    private Random random = new Random(0);
    private long base; // the last LSN before the node became a member
    private long committed;
    private long epoch = TestEngine.EPOCH.value();
    private long numbers;
    private CollectionId collection = new CollectionId(1);
    private int copies;

    static LongStream seeds() {
        long first = Long.getLong("lynse.seed", 1);
        return LongStream.range(first, first + Integer.getInteger("lynse.engine.seeds", 4));
    }

    @ParameterizedTest(name = "seed {0}")
    @MethodSource("seeds")
    void appliesExactlyWhatIsCommitted(long seed) {
        random = new Random(seed);
        String directory = "node";
        try (var first = new TestEngine(settings(directory))) {
            collection = first.create("c");
            first.engine().log().setCommitRule(new CommitRule.WhenReplicated());
            base = first.engine().lastLsn().value();
            committed = base;
        }
        Engine engine = Engine.open(settings(directory));
        try {
            assertThat(engine.log().rule()).isEqualTo(new CommitRule.WhenReplicated());
            for (int step = 0; step < STEPS; step++) {
                switch (random.nextInt(22)) {
                    case 0, 1, 2, 3, 4, 5 -> submit(engine);
                    case 6, 7, 8, 9 -> appendReplicated(engine);
                    case 10, 11, 12, 13, 14 -> commit(engine);
                    case 15, 16 -> truncate(engine);
                    case 17 -> epoch += random.nextInt(3);
                    case 18 -> {
                        if (random.nextBoolean()) engine.checkpoint();
                    }
                    case 19 -> {
                        engine.close();
                        assertPendingWritesResolved();
                        engine = Engine.open(settings(directory));
                    }
                    // Simulate a kill: appended entries are durable, but applied ones are not
                    // flushed.
                    case 20 -> {
                        engine.log().sync(engine.lastLsn()).join();
                        String copy = "copy" + copies++;
                        LiveCopy.of(temporary.resolve(directory), temporary.resolve(copy));
                        engine.close();
                        assertPendingWritesResolved();
                        directory = copy;
                        engine = Engine.open(settings(directory));
                    }
                    default -> assertInvalidCallsRejected(engine);
                }
                compare(engine);
            }
        } finally {
            engine.close();
        }
    }

    private EngineSettings settings(String name) {
        return EngineSettings.builder(temporary.resolve(name)).flushRows(20).build();
    }

    private long last() {
        return base + log.size();
    }

    private void submit(Engine engine) {
        WriteRows rows = next();
        ReplicatedLog member = engine.log();
        waiting.put(
                last(),
                member.append(
                        member.lastLsn().next(),
                        new Epoch(epoch),
                        member.admit(
                                EntryDecoder.parse(EntryType.WRITE_ROWS_VALUE, 1, bytes(rows)))));
        member.requestSync();
    }

    private void appendReplicated(Engine engine) {
        ByteBuffer payload = bytes(next());
        var lsn = new Lsn(last());
        if (random.nextBoolean()) {
            engine.log().append(lsn, new Epoch(epoch), EntryType.WRITE_ROWS_VALUE, 1, payload);
            return;
        }
        try (EntryAppender entry =
                engine.log()
                        .begin(
                                lsn,
                                new Epoch(epoch),
                                EntryType.WRITE_ROWS_VALUE,
                                1,
                                payload.remaining())) {
            int half = random.nextInt(payload.remaining());
            if (half > 0) entry.add(payload.slice(0, half));
            assertThat(entry.bytes()).isEqualTo(half);
            if (random.nextInt(4) == 0) { // the stream broke, so the entry is discarded
                log.removeLast();
                return;
            }
            entry.add(payload.slice(half, payload.remaining() - half));
        }
        engine.log().requestSync();
    }

    private WriteRows next() {
        long number = numbers++;
        log.add(new ModelEntry(number, epoch));
        var batch =
                new RowBatch(
                        WriteKind.ADD,
                        Vectors.of(new float[] {number}),
                        Ids.of(number),
                        FieldBlock.NONE);
        return Wire.writeRows(collection, batch, 1 + number, TestEngine.writeId().toByteArray());
    }

    private void commit(Engine engine) {
        long upTo = committed + random.nextLong(last() - committed + 1);
        engine.log().commitUpTo(new Lsn(upTo));
        committed = Math.max(committed, upTo);
        // A late, lower commit LSN changes nothing.
        if (random.nextInt(3) == 0) {
            engine.log().commitUpTo(new Lsn(random.nextLong(committed + 1)));
        }
    }

    private void truncate(Engine engine) {
        if (committed == last()) return;
        long from = committed + 1 + random.nextLong(last() - committed);
        engine.log().truncateFrom(new Lsn(from));
        while (last() >= from) {
            CompletableFuture<ApplyResult> result = waiting.remove(last());
            if (result != null) assertUnknown(result);
            log.removeLast();
        }
    }

    private void assertInvalidCallsRejected(Engine engine) {
        assertThatThrownBy(() -> engine.log().commitUpTo(new Lsn(last() + 1)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> engine.log().truncateFrom(new Lsn(committed)))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(
                        () -> engine.log().begin(new Lsn(last() + 2), new Epoch(epoch), 16, 1, 5))
                .isInstanceOf(IllegalArgumentException.class);
        assertThatThrownBy(() -> engine.log().begin(new Lsn(last()), new Epoch(epoch), 16, 1, 5))
                .isInstanceOf(IllegalArgumentException.class);
    }

    private void assertPendingWritesResolved() {
        for (var each : waiting.entrySet()) {
            if (each.getKey() <= committed) {
                assertThat(each.getValue().join().lsn()).isEqualTo(new Lsn(each.getKey()));
            } else {
                assertUnknown(each.getValue());
            }
        }
        waiting.clear();
    }

    private static void assertUnknown(CompletableFuture<ApplyResult> result) {
        assertThatThrownBy(result::join)
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        LynseException.class,
                        thrown ->
                                assertThat(thrown.error())
                                        .isInstanceOf(LynseError.OutcomeUnknown.class));
    }

    private void compare(Engine engine) {
        await().pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(1))
                .until(() -> engine.appliedLsn().value() >= committed);
        assertThat(engine.lastLsn()).isEqualTo(new Lsn(last()));
        assertThat(engine.appliedLsn()).isEqualTo(new Lsn(committed));
        assertThat(engine.log().committedLsn()).isEqualTo(new Lsn(committed));
        for (var each = waiting.entrySet().iterator(); each.hasNext(); ) {
            var submitted = each.next();
            if (submitted.getKey() <= committed) {
                assertThat(submitted.getValue().join().lsn())
                        .isEqualTo(new Lsn(submitted.getKey()));
                each.remove();
            } else {
                assertThat(submitted.getValue()).isNotDone();
            }
        }
        List<Long> expected =
                log.subList(0, (int) (committed - base)).stream().map(ModelEntry::number).toList();
        assertThat(
                        engine.read(collection, new RowSelection.Head(STEPS), false, false)
                                .ids()
                                .toList())
                .extracting(Object::toString)
                .containsExactlyElementsOf(expected.stream().map(Object::toString).toList());
        List<EpochEnd> epochs = engine.log().epochs();
        if (!log.isEmpty()) {
            assertThat(epochs.getLast())
                    .isEqualTo(new EpochEnd(new Epoch(log.getLast().epoch()), new Lsn(last())));
        }
    }

    private static ByteBuffer bytes(MessageLite message) {
        return message.toByteString().asReadOnlyByteBuffer();
    }
}
