package io.lynse.streams.block;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.EventId;
import io.lynse.events.model.LogEvent;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.streams.commit.IdRecords;
import io.lynse.streams.commit.IdRun;
import io.lynse.streams.commit.SavedIds;
import io.lynse.streams.commit.StreamDirectory;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Random;

class IdWindowPropertyTest {
    private static final long SEED_OFFSET = Long.getLong("lynse.seed", 0);
    private static final int IDS_MAX = 300;
    private static final IdRecords EMPTY = new IdRecords(List.of(), 0, 0, IDS_MAX);
    private static final EventBatch ONE_EVENT =
            EventBatch.parse(new EventBatchWriter().add(new LogEvent().reset("line")).toBytes());

    private static NamedBatch event(int id, int content) {
        var ids = ByteBuffer.allocate(EventId.BYTES);
        EventId.of("main", "id" + id, new byte[] {(byte) content}, 0, 1).write(ids, 0);
        return new NamedBatch("main", ONE_EVENT, ids);
    }

    private static IdWindow restore(IdRecords records) {
        List<IdRun> runs = List.of(new IdRun.OnHeap(0, ByteBuffer.wrap(records.toBytes())));
        return new IdWindow(new IdRecords(runs, 0, records.count(), records.idsMax()));
    }

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void skipsExactlyTheIdsInTheWindowAlsoAfterARestore(long seed) {
        var random = new Random(SEED_OFFSET + seed);
        var window = new IdWindow(EMPTY);
        var contentById = new LinkedHashMap<Integer, Integer>();
        for (int step = 0; step < 20_000; step++) {
            int id = random.nextInt(2 * IDS_MAX);
            int content = random.nextInt(2);

            SkippedEvents skipped = window.add(List.of(event(id, content)), 1000, IDS_MAX);

            Integer earlier = contentById.putIfAbsent(id, content);
            if (contentById.size() > IDS_MAX) contentById.pollFirstEntry();
            assertThat(skipped.repeated().get(0)).isEqualTo(earlier != null);
            assertThat(skipped.conflicting().get(0))
                    .isEqualTo(earlier != null && earlier != content);
            if (random.nextInt(500) == 0) window = restore(window.records());
        }
    }

    /** A record of the model. A drop marker has a negative id. */
    private record Arrival(int id, int content, long millis) {}

    @ParameterizedTest(name = "seed {0}")
    @ValueSource(longs = {1, 2, 3})
    void aWindowInFilesAgreesWithAList(long seed, @TempDir Path path) throws IOException {
        var random = new Random(SEED_OFFSET + seed);
        var window = new IdWindow(EMPTY);
        var model = new ArrayList<Arrival>();
        var newestById = new HashMap<Integer, Integer>();
        int first = 0;
        int idsMax = IDS_MAX;
        SavedIds saved = SavedIds.EMPTY;
        SavedIds prepared = null;
        int commitsWithFiles = 0;
        try (var directory = new StreamDirectory(path)) {
            for (int step = 1; step <= 150_000; step++) {
                long millis = 1000L * (step / 100);
                int id = random.nextInt(40_000);
                int content = random.nextInt(2);
                int size = random.nextInt(5000) == 0 ? random.nextInt(20_000) : IDS_MAX;

                SkippedEvents skipped = window.add(List.of(event(id, content)), millis, size);

                idsMax = Math.max(idsMax, size);
                int earlier = newestById.getOrDefault(id, -1);
                boolean repeated = earlier >= first && earlier > newestById.getOrDefault(-1, -1);
                if (!repeated) {
                    newestById.put(id, model.size());
                    model.add(new Arrival(id, content, millis));
                }
                boolean conflicting = repeated && model.get(earlier).content != content;
                if (skipped.repeated().get(0) != repeated
                        || skipped.conflicting().get(0) != conflicting)
                    fail("step %d: id %d gave %s", step, id, skipped);
                if (random.nextInt(30_000) == 0 && window.invalidate("main")) {
                    newestById.put(-1, model.size());
                    model.add(new Arrival(-1, 0, 0));
                }
                first = Math.max(first, model.size() - idsMax);
                if (random.nextInt(15_000) == 0) {
                    long before = millis - 1000L * random.nextInt(-40, 200);
                    window.expire(before);
                    while (first < model.size() && model.get(first).millis < before) first++;
                }
                if (random.nextInt(1500) > 0) continue;

                assertThat(window.records().count()).isEqualTo(model.size() - first);
                if (prepared == null) {
                    // A commit after a scrub reuses no file.
                    prepared =
                            (random.nextInt(10) == 0 ? SavedIds.EMPTY : saved)
                                    .advanceTo(window.records())
                                    .flushTail(directory, new ArrayList<>());
                    assertThat(prepared.records().toBytes()).isEqualTo(window.records().toBytes());
                } else {
                    byte[] before = window.records().toBytes();
                    window.onCommitted(prepared.records());
                    assertThat(window.records().toBytes()).isEqualTo(before);
                    if (!window.records().mappedRuns().isEmpty()) commitsWithFiles++;
                    saved = prepared;
                    prepared = null;
                }
            }
        }
        assertThat(commitsWithFiles).isPositive();
    }

    @Test
    void aCommittedWindowKeepsOnlyItsIndexOnTheHeap(@TempDir Path path) throws IOException {
        int idsMax = 100_000;
        var window = new IdWindow(EMPTY);
        for (int id = 0; id < 3 * idsMax / 2; id++) window.add(List.of(event(id, 0)), 1000, idsMax);
        assertThat(window.heapBytes()).isBetween(26L * idsMax, 28L * idsMax);

        try (var directory = new StreamDirectory(path)) {
            window.onCommitted(
                    SavedIds.EMPTY
                            .advanceTo(window.records())
                            .flushTail(directory, new ArrayList<>())
                            .records());
        }
        assertThat(window.heapBytes()).isBetween(6L * idsMax, 7L * idsMax);

        window.expire(2000);
        assertThat(window.heapBytes()).isZero();
    }

    @Test
    void aDropInvalidatesOnlyTheEarlierIdsOfItsStream() {
        var window = new IdWindow(EMPTY);
        assertThat(window.invalidate("main")).as("an empty window needs no marker").isFalse();
        List<NamedBatch> both = List.of(event(0, 0), event(1, 0));
        window.add(both, 1000, IDS_MAX);

        window.invalidate("other");
        assertThat(window.add(both, 1000, IDS_MAX).repeated().stream()).containsExactly(0, 1);

        for (int drop = 0; drop < IDS_MAX; drop++) {
            window.invalidate("main");
            if (drop % 7 == 0) window = restore(window.records());
            assertThat(window.add(both, 1000, IDS_MAX).repeated().stream()).isEmpty();
            assertThat(window.add(both, 1000, IDS_MAX).repeated().stream()).containsExactly(0, 1);
        }
    }

    @Test
    void laterChangesDoNotAffectAView() {
        var window = new IdWindow(EMPTY);
        window.add(List.of(event(0, 0)), 1000, IDS_MAX);
        IdRecords view = window.records();

        for (int id = 1; id < 1000; id++) window.add(List.of(event(id, 0)), 1000, IDS_MAX);

        assertThat(
                        restore(view)
                                .add(List.of(event(0, 0), event(1, 0)), 1000, IDS_MAX)
                                .repeated()
                                .stream())
                .containsExactly(0);
    }
}
