package io.lynse.maintenance.compaction;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.row.ElementType;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;

class CompactionLoopTest {

    private static final long WAIT_NANOS = CompactionPolicy.WAIT_MAX.toNanos();

    /** The deleted rows of each collection. Each has 1,000 rows. */
    private final Map<String, Long> deleted = new TreeMap<>();

    private boolean mayCompact = true;
    private boolean held;
    private boolean surveyFails;
    private int statsCalls;
    private final CompactionLoop loop =
            new CompactionLoop(
                    proxy(CatalogOperations.class),
                    proxy(ReadOperations.class),
                    proxy(MaintenanceOperations.class),
                    proxy(CollectionSurvey.class),
                    new CompactionLoop.Step() {
                        @Override
                        public void pause() {}

                        @Override
                        public void run(List<CollectionInfo> all, BooleanSupplier mayWrite) {}

                        @Override
                        public boolean holdsDeletedRows(CollectionName name) {
                            return held;
                        }
                    },
                    () -> mayCompact,
                    Duration.ofSeconds(15));

    @ParameterizedTest
    @CsvSource({
        "0, 0, 999, false",
        "1000, 0, 999, false",
        "1000, 99, 299, false",
        "1000, 100, 0, true",
        "1000, 1, 300, true",
        "9000000, 9999, 0, false",
        "9000000, 10000, 0, true"
    })
    void thePolicyWeighsShareCountAndAge(long rows, long tombstones, long seconds, boolean due) {
        assertThat(CompactionPolicy.isDue(rows, tombstones, Duration.ofSeconds(seconds)))
                .isEqualTo(due);
    }

    @Test
    void compactsOnlyCollectionsWithThePropertyAndSkipsAnUnavailableOne() {
        deleted.putAll(Map.of("down", 500L, "manual", 500L, "many", 500L));
        mayCompact = false;
        loop.runRound(0);
        assertThat(deleted).containsEntry("many", 500L);
        mayCompact = true;
        loop.runRound(0);
        assertThat(deleted).isEqualTo(Map.of("down", 500L, "manual", 500L, "many", 0L));
    }

    @Test
    void heldRowsAreRemovedOnlyAfterTheHold() {
        deleted.put("many", 500L);
        held = true;
        loop.runRound(0);
        assertThat(deleted).containsEntry("many", 500L);

        held = false;
        loop.runRound(0);
        assertThat(deleted).containsEntry("many", 0L);
    }

    @Test
    void aSingleDeletedRowWaitsFromWhenItWasNoticed() {
        for (long start : new long[] {WAIT_NANOS, 3 * WAIT_NANOS}) {
            deleted.put("few", 1L);
            loop.runRound(start);
            loop.runRound(start + WAIT_NANOS - 1);
            assertThat(deleted).containsEntry("few", 1L);
            loop.runRound(start + WAIT_NANOS);
            assertThat(deleted).containsEntry("few", 0L);
        }
    }

    @Test
    void readsOnlyTheCollectionsWithDeletedRows() {
        for (int i = 0; i < 100; i++) deleted.put("idle" + i, 0L);
        deleted.put("many", 500L);
        loop.runRound(0);
        loop.runRound(0);
        assertThat(deleted).containsEntry("many", 0L);
        assertThat(statsCalls).isOne();
    }

    @Test
    void aFailedSurveyDoesNotRestartTheWait() {
        deleted.put("few", 1L);
        loop.runRound(0);
        surveyFails = true;
        loop.runRound(1);
        surveyFails = false;
        loop.runRound(WAIT_NANOS);
        assertThat(deleted).containsEntry("few", 0L);
    }

    private List<CollectionInfo> withDeletedRows() {
        return deleted.entrySet().stream()
                .filter(each -> each.getValue() > 0 && !surveyFails)
                .map(each -> info(each.getKey()))
                .toList();
    }

    private <T> T proxy(Class<T> type) {
        return type.cast(
                Proxy.newProxyInstance(
                        type.getClassLoader(),
                        new Class<?>[] {type},
                        (_, method, args) ->
                                switch (method.getName()) {
                                    case "withDeletedRows" -> withDeletedRows();
                                    case "listDatabases" -> List.of("db");
                                    case "listCollections" ->
                                            deleted.keySet().stream().map(this::info).toList();
                                    default ->
                                            call(
                                                    method.getName(),
                                                    ((CollectionName) args[0]).collection());
                                }));
    }

    private Object call(String method, String name) {
        if (method.equals("properties"))
            return new TreeMap<>(Map.of("auto_compact", String.valueOf(!name.equals("manual"))));
        if (name.equals("down"))
            throw new LynseException(new LynseError.Unavailable("down", Duration.ZERO));
        if (method.equals("stats")) statsCalls++;
        long tombstones = deleted.getOrDefault(name, 0L);
        if (method.equals("stats"))
            return new CollectionStats(
                    info(name), 1000, tombstones, -1, 1000, false, List.of(), "");
        assertThat(method).isEqualTo("compact");
        deleted.put(name, 0L);
        return tombstones;
    }

    private CollectionInfo info(String name) {
        return new CollectionInfo(
                new CollectionId(1 + List.copyOf(deleted.keySet()).indexOf(name)),
                new CollectionName("db", name),
                1,
                ElementType.FLOAT32,
                null,
                null);
    }
}
