package io.lynse.engine.warmup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.TestEngine;
import io.lynse.model.CollectionId;
import io.lynse.model.ElementType;
import io.lynse.model.Ids;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class StartWarmUpIT {

    private static final SpareTime PLENTY = new SpareTime(() -> 0.9, () -> 0.8);
    private static final SpareTime NONE = new SpareTime(() -> 0.9, () -> 0.2);

    @TempDir
    private Path folder;

    @Test
    void writesAllItsRowsUnlessToldToStop() {
        assertThat(StartWarmUp.write(folder.resolve("all"), () -> true)).isEqualTo(StartWarmUp.BATCHES);
        var asked = new AtomicInteger();
        assertThat(StartWarmUp.write(folder.resolve("some"), () -> asked.incrementAndGet() <= 3)).isEqualTo(3);
    }

    @Test
    void theKernelsFollowInSpareTime() throws Exception {
        var kernels = new CountDownLatch(1);
        try (var warmUp = new StartWarmUp(folder.resolve("warm-up"), PLENTY, () -> false, kernels::countDown)) {
            warmUp.start();
            kernels.await();
        }
    }

    /** Simulates {@code kill -9} during the warm-up. Leftover files must not accumulate. */
    @Test
    void whatAKilledProcessLeftIsClearedAway() {
        Path left = folder.resolve("data").resolve("warm-up");
        var settings = EngineSettings.of(folder.resolve("data"));
        try (var engine = new TestEngine(settings.withWarmUp(false))) {
            assertThat(engine.engine().health().isWarmingUp()).isFalse();
        }
        assertThat(StartWarmUp.write(left, () -> true)).isEqualTo(StartWarmUp.BATCHES);
        assertThat(left).isNotEmptyDirectory();
        new TestEngine(settings.withWarmUp(true)).close();
        assertThat(left).doesNotExist();
    }

    @Test
    void nothingIsDoneWhileOthersNeedTheMachine() {
        var kernels = new AtomicInteger();
        var asked = new CountDownLatch(2);
        var withoutSpareTime = new StartWarmUp(folder.resolve("warm-up"), NONE, () -> {
            asked.countDown();
            return false;
        }, kernels::incrementAndGet);
        withoutSpareTime.start();
        await().atMost(Duration.ofMinutes(1)).until(() -> asked.getCount() == 0);
        assertThat(withoutSpareTime.isRunning()).isTrue();
        withoutSpareTime.close();
        assertThat(withoutSpareTime.isRunning()).isFalse();
        assertThat(kernels).hasValue(0);
    }

    /** Once there is real work, the load of this process counts too. */
    @Test
    @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    void realWorkLeavesOnlyTheKernelsForAQuietMoment() throws Exception {
        var load = new AtomicReference<>(0.9);
        var looks = new CountDownLatch(2);
        var spare = new SpareTime(() -> {
            looks.countDown();
            return load.get();
        }, () -> 0.8);
        var kernels = new CountDownLatch(1);
        try (var warmUp = new StartWarmUp(folder.resolve("warm-up"), spare, () -> true, kernels::countDown)) {
            warmUp.start();
            looks.await();
            assertThat(kernels.getCount()).isOne();
            load.set(0.4);
            kernels.await();
        }
    }

    @Test
    void leavesTheDataDirectoryAloneAndIsOverWhenTheEngineIsClosed() {
        var settings = EngineSettings.of(folder.resolve("data")).withWarmUp(true);
        try (var engine = new TestEngine(settings)) {
            assertThat(engine.engine().catalog().collections()).isEmpty();
            CollectionId id = engine.create("c", 2, ElementType.FLOAT32);
            engine.add(id, Ids.range(0, 1), new float[] {1, 2});
            engine.engine().close();
            assertThat(engine.engine().health().isWarmingUp()).isFalse();
            assertThat(folder.resolve("data").resolve("collections").toFile().list()).containsExactly(id.toString());
        }
    }

    @Test
    void spareTimeIsWhatOthersLeave() {
        assertThat(new SpareTime(() -> 0.3, () -> 0.0).is()).isTrue();
        assertThat(new SpareTime(() -> 1.0, () -> 0.5).is()).isTrue();
        assertThat(new SpareTime(() -> 0.6, () -> 0.0).is()).isFalse();
        assertThat(new SpareTime(() -> -1.0, () -> 0.5).is()).as("not known yet").isFalse();
    }
}
