package io.lynse.engine.crash;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.TestEngine;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * If direct memory runs out while a batch is applied, the batch is either fully present or fully
 * absent after a restart.
 */
class DirectMemoryExhaustionIT {

    private static final int ROWS = 100;

    @TempDir Path directory;

    @Test
    void checkpointContainsNoPartialEntry() throws IOException, InterruptedException {
        Process child =
                ChildJvm.start(
                        List.of("-XX:TieredStopAtLevel=1", "-XX:MaxDirectMemorySize=64m"),
                        DirectMemoryExhaustionIT.class,
                        256,
                        directory.toString());
        String output = new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(child.waitFor()).as(output).isZero();
    }

    public static void main(String[] arguments) {
        ChildJvm.runWithTimeout(Duration.ofMinutes(2), () -> run(Path.of(arguments[0])));
    }

    private static void run(Path directory) {
        CollectionId id;
        try (var engine = new TestEngine(directory)) {
            id = engine.create("c");
            engine.bulkAdd(id, new float[ROWS][256]);
            engine.engine().flush();
            List<ByteBuffer> buffers = exhaustDirectMemory();
            try {
                engine.bulkAdd(id, new float[ROWS][256]);
                throw new AssertionError("expected the write to run out of direct memory");
            } catch (LynseException rejected) {
                System.out.println(rejected.getMessage());
            }
            assertThat(engine.engine().health().unavailableCollections()).hasSize(1);
            assertThat(engine.engine().health().corruptCollections())
                    .as("collections reported as corrupt")
                    .isEmpty();
            buffers.clear();
            System.gc(); // frees the direct buffers
        }
        try (var engine = new TestEngine(directory)) {
            assertThat(engine.engine().stats(id, false).rows()).isIn((long) ROWS, 2L * ROWS);
        }
    }

    private static List<ByteBuffer> exhaustDirectMemory() {
        var buffers = new ArrayList<ByteBuffer>();
        for (int bytes = 16 << 20; bytes >= 1 << 10; ) {
            try {
                buffers.add(ByteBuffer.allocateDirect(bytes));
            } catch (OutOfMemoryError exhausted) {
                bytes /= 2;
            }
        }
        return buffers;
    }
}
