package io.lynse.streams.segment;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.events.model.EventBatch;
import io.lynse.events.model.EventBatchWriter;
import io.lynse.events.model.FieldType;
import io.lynse.events.model.LogEvent;
import io.lynse.memory.MemoryAccount;
import io.lynse.memory.MemoryPlan;
import io.lynse.memory.MemoryPool;
import io.lynse.memory.MemoryUse;
import io.lynse.query.plan.QueryPlanner;
import io.lynse.query.source.BatchChunk.Numbered;
import io.lynse.query.transform.EventSelection;
import io.lynse.streams.segment.ChunkDirectory.ColumnInfo;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

class IdFiltersTest {
    private static final int ROWS = 200;

    @TempDir Path directory;
    private SegmentFile segment;
    private SegmentChunk chunk;

    @BeforeEach
    void write() throws IOException {
        var batch = new EventBatchWriter();
        for (int row = 0; row < ROWS; row++)
            batch.add(
                    new LogEvent()
                            .reset("done")
                            .set("trace", FieldType.STRING, trace(row))
                            .set("span", FieldType.STRING, "s%015d".formatted(row)));
        Path path = directory.resolve("segment");
        SegmentTestEvents.write(
                path, Compression.LZ4, List.of(new Numbered(1, EventBatch.parse(batch.toBytes()))));
        segment = SegmentFile.open(path);
        chunk = segment.index().getFirst();
    }

    @AfterEach
    void close() {
        segment.close();
    }

    private static String trace(int row) {
        return "F%031x".formatted(row);
    }

    private static EventSelection selection(String query) {
        return QueryPlanner.plan(query).selection();
    }

    private boolean rulesOutInMemory(String query) {
        return selection(query).rulesOutInMemory(chunk);
    }

    @ParameterizedTest
    @ValueSource(strings = {"trace=", ""})
    void aPreloadedChunkRulesOutOnlyAbsentIdsWithoutItsFile(String prefix) throws IOException {
        segment.preload();
        Files.write(directory.resolve("segment"), new byte[0]);

        assertThat(
                        IntStream.range(0, 2 * ROWS)
                                .filter(row -> rulesOutInMemory(prefix + trace(row))))
                .hasSizeGreaterThan(ROWS * 9 / 10)
                .allMatch(row -> row >= ROWS);
        assertThat(List.of("span=s000000000000007", "s000000000000007", trace(7).substring(0, 16)))
                .noneMatch(this::rulesOutInMemory);
    }

    @ParameterizedTest
    @ValueSource(strings = {"trace=", ""})
    void aLookupLoadsTheFiltersUntilTheSegmentIsClosed(String prefix) {
        String absent = prefix + trace(ROWS);
        assertThat(rulesOutInMemory(absent)).isFalse();
        assertThat(selection(absent).rulesOut(chunk)).isTrue();
        assertThat(rulesOutInMemory(absent)).isTrue();
        segment.close();
        assertThat(rulesOutInMemory(absent)).isFalse();
    }

    @Test
    void aCorruptPageIsNotCached() throws IOException {
        ColumnInfo trace = DirectoryCache.get(chunk, segment.newFrameReader()).fields().getFirst();
        byte[] bytes = Files.readAllBytes(directory.resolve("segment"));
        bytes[(int) trace.end() - 10] ^= 1;
        Files.write(directory.resolve("segment"), bytes);

        assertThatThrownBy(segment::preload).isInstanceOf(CorruptSegmentException.class);
        assertThat(chunk.ids().filters()).isNull();
    }

    @Test
    void theNewestFiltersFillHalfOfTheAccount() {
        FrameReader frames = segment.newFrameReader();
        IdFilters filters = IdFilters.read(DirectoryCache.get(chunk, frames), frames);
        MemoryAccount memory =
                new MemoryPool(MemoryPlan.ofThisProcess())
                        .open(MemoryUse.CHUNK_DIRECTORY_CACHE, 1_000 * filters.heapBytes());
        var cache = new IdFilterCache(memory);
        List<IdFilterCache.Slot> slots =
                Stream.generate(IdFilterCache.Slot::new).limit(600).toList();

        slots.forEach(slot -> cache.put(slot, filters));
        assertThat(slots)
                .filteredOn(slot -> slot.filters() != null)
                .isEqualTo(slots.subList(100, 600));
        assertThat(memory.usedBytes()).isEqualTo(500 * filters.heapBytes());
        assertThat(cache.hasRoom()).isFalse();

        slots.forEach(cache::remove);
        assertThat(memory.usedBytes()).isZero();
        assertThat(cache.hasRoom()).isTrue();
    }
}
