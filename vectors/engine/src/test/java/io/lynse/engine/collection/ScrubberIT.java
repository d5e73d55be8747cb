package io.lynse.engine.collection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.engine.EngineSettings;
import io.lynse.engine.StoredFiles;
import io.lynse.engine.TestEngine;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.row.Ids;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.zip.CRC32;

/** The scrubber detects corruption in an open collection without any client read. */
class ScrubberIT {

    private static final Duration TIMEOUT = Duration.ofMinutes(3);
    private static final int ROWS = 300;

    @TempDir Path directory;

    private TestEngine engine;
    private CollectionId collection;

    @BeforeEach
    void open() {
        engine =
                new TestEngine(
                        EngineSettings.builder(directory)
                                .scrubInterval(Duration.ofSeconds(1))
                                .build());
        collection = engine.create("c");
        List<float[]> vectors =
                IntStream.range(0, ROWS).mapToObj(row -> new float[] {row, 1, 2, 3}).toList();
        engine.add(collection, Ids.range(0, ROWS), vectors.toArray(float[][]::new));
        engine.engine().checkpoint();
    }

    @AfterEach
    void close() {
        engine.close();
    }

    /**
     * Flips a bit in the middle of the vector file.
     *
     * @param fixChecksum whether to rewrite the file checksum to match the changed content
     */
    private void corruptVectorFile(boolean fixChecksum) throws IOException {
        var vectors = StoredFiles.compoundVectors(directory.resolve("collections/" + collection));
        try (FileChannel file =
                FileChannel.open(
                        vectors.file(), StandardOpenOption.READ, StandardOpenOption.WRITE)) {
            ByteBuffer bytes = ByteBuffer.allocate((int) file.size());
            while (bytes.hasRemaining() && file.read(bytes) >= 0) {}
            int middle = (int) (vectors.offset() + vectors.length() / 2);
            bytes.put(middle, (byte) (bytes.get(middle) ^ 1));
            if (fixChecksum) {
                var crc = new CRC32();
                crc.update(bytes.array(), 0, bytes.capacity() - Long.BYTES);
                bytes.putLong(bytes.capacity() - Long.BYTES, crc.getValue());
            }
            file.write(bytes.rewind(), 0);
        }
    }

    private void awaitCorruption(String expectedReason) {
        await().atMost(TIMEOUT)
                .until(() -> !engine.engine().health().corruptCollections().isEmpty());
        assertThat(engine.engine().health().corruptCollections().values())
                .singleElement()
                .asString()
                .contains(expectedReason);
    }

    @Test
    void detectsFileChecksumMismatch() throws IOException {
        corruptVectorFile(false);
        awaitCorruption("checksum failed");
    }

    @Test
    void detectsRowHashMismatchDespiteValidFileChecksum() throws IOException {
        corruptVectorFile(true);
        awaitCorruption("row");
    }

    @Test
    void requestedPassCompletes() {
        engine.engine()
                .storage()
                .requestScrub()
                .orTimeout(TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .join();
        assertThat(engine.engine().health().scrubStats().bytes()).isPositive();
    }

    @Test
    void onDemandPassDetectsCorruptionWhenPeriodicScrubIsOff() throws IOException {
        engine.close();
        engine = new TestEngine(EngineSettings.builder(directory).scrubBytesPerSecond(0).build());
        corruptVectorFile(false);
        CompletableFuture<Void> pass = engine.engine().storage().requestScrub();
        awaitCorruption("checksum failed");
        assertThat(pass).isNotDone();
    }

    @Test
    void theDailyScheduleBeginsWithAPassAndDelaysNoRequest() {
        engine.close();
        engine = new TestEngine(EngineSettings.of(directory));
        await().atMost(TIMEOUT).until(() -> engine.engine().health().scrubStats().passes() == 1);

        assertThat(engine.engine().storage().requestScrub()).succeedsWithin(TIMEOUT);

        assertThat(engine.engine().health().scrubStats().passes()).isEqualTo(2);
    }

    @Test
    void scrubsIntactCollectionRepeatedly() {
        await().atMost(TIMEOUT).until(() -> engine.engine().health().scrubStats().passes() >= 2);
        assertThat(engine.engine().health().scrubStats().bytes()).isPositive();
        assertThat(engine.engine().health().unavailableCollections()).isEmpty();
    }
}
