package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.flush.FoldObserver;
import io.lynse.engine.index.hnsw.IndexState;
import io.lynse.model.CollectionId;
import io.lynse.model.ElementType;
import io.lynse.model.Ids;
import io.lynse.model.Query;
import io.lynse.model.RowSelection;
import io.lynse.model.Rows;
import io.lynse.storage.log.LogSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.io.TempDir;

/** Test fixture with a snapshot source that has some collections, and an empty receiver. */
abstract class GiverAndTaker {

    static final int DIMENSION = 8;
    static final LogSettings SMALL_SEGMENTS = new LogSettings(64 << 10, 4 << 10, 64 << 10, Duration.ofMillis(1));

    @TempDir
    Path temporary;

    final Random random = new Random(1);
    TestEngine giver;
    Engine taker;
    CollectionId plain = new CollectionId(1);
    CollectionId half = new CollectionId(1);
    CollectionId graph = new CollectionId(1);

    @BeforeEach
    void fill() {
        giver = new TestEngine(EngineSettings.of(temporary.resolve("giver")), SMALL_SEGMENTS, FoldObserver.NONE);
        taker = TestEngine.open(EngineSettings.of(temporary.resolve("taker")), SMALL_SEGMENTS);
        plain = giver.create("plain");
        half = giver.create("half", DIMENSION, ElementType.FLOAT16);
        graph = giver.create("graph");
        giver.setIndex(graph, "HNSW-L2", true);
        for (CollectionId id : List.of(plain, half, graph)) giver.add(id, Ids.range(0, 300), rows(300));
        giver.engine().checkpoint();
        giver.mark(plain, Ids.of(3, 4, 5), true);
        giver.upsert(plain, Ids.of(7), rows(1));
        giver.add(half, Ids.of(1_000), rows(1));
        giver.create("without-rows");
    }

    @AfterEach
    void close() {
        giver.close();
        taker.close();
    }

    Engine reopened() {
        taker.close();
        taker = TestEngine.open(EngineSettings.of(temporary.resolve("taker")), SMALL_SEGMENTS);
        return taker;
    }

    /** Appends the source's remaining log entries to the receiver, as replication would. */
    void followTheLog() {
        try (var reader = giver.engine().log().read(taker.log().lastLsn().next())) {
            for (var entry = reader.next(); entry != null; entry = reader.next()) {
                taker.log().append(entry.lsn(), entry.epoch(), entry.type(), entry.version(), entry.payload());
            }
        }
        taker.log().commitUpTo(taker.lastLsn());
        await().until(() -> taker.appliedLsn().equals(giver.engine().appliedLsn()));
    }

    void same() {
        Engine expected = giver.engine();
        assertThat(taker.catalog().collections()).isEqualTo(expected.catalog().collections());
        assertThat(taker.catalog().databases()).isEqualTo(expected.catalog().databases());
        assertThat(taker.largestStamp()).isEqualTo(expected.largestStamp());
        for (var info : expected.catalog().collections()) {
            Rows theirs = head(expected, info.id());
            Rows ours = head(taker, info.id());
            assertThat(ours.ids().toList()).isEqualTo(theirs.ids().toList());
            assertThat(ours.vectors().data()).isEqualTo(theirs.vectors().data());
            assertThat(ours.stamps()).isEqualTo(theirs.stamps());
            assertThat(taker.read(info.id(), new RowSelection.Deleted(), false, false).ids().toList())
                    .isEqualTo(expected.read(info.id(), new RowSelection.Deleted(), false, false).ids().toList());
            assertThat(taker.stats(info.id(), true)).usingRecursiveComparison().ignoringFields("path").isEqualTo(expected.stats(info.id(), true));
            if (theirs.vectors().count() == 0) continue;
            var query = new Query(rows(1)[0], new Query.Options(10, false, 0));
            assertThat(taker.search(info.id(), query).ids().toList()).isEqualTo(expected.search(info.id(), query).ids().toList());
        }
        assertThat(taker.indexBuilt(graph).join().phase()).isEqualTo(IndexState.Phase.READY);
    }

    static Rows head(Engine engine, CollectionId id) {
        return engine.read(id, new RowSelection.Head(10_000), true, true);
    }

    float[][] rows(int count) {
        var rows = new float[count][];
        for (int i = 0; i < count; i++) rows[i] = RandomRows.vector(random, DIMENSION);
        return rows;
    }

    static void alter(Path file, long offset) throws IOException {
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer one = ByteBuffer.allocate(1);
            channel.read(one, offset);
            channel.write(ByteBuffer.wrap(new byte[] {(byte) (one.get(0) ^ 1)}), offset);
        }
    }
}
