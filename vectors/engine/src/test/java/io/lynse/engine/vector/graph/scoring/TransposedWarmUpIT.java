package io.lynse.engine.vector.graph.scoring;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.engine.crash.ChildJvm;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CancellationException;

class TransposedWarmUpIT {

    /** With {@code -Xbatch}, the child waits for each compilation, whatever the machine's load. */
    @Test
    void compilesTheKernelForLongRowsAlsoAfterACancellation() throws Exception {
        Process child = ChildJvm.start(List.of("-Xbatch"), TransposedWarmUpIT.class, 64);

        assertThat(new String(child.getInputStream().readAllBytes(), UTF_8))
                .contains("allocates after the cancellation: true")
                .contains("allocates after the warm-up: false");
        assertThat(child.waitFor()).isZero();
    }

    static void main(String[] arguments) {
        var block = new TransposedWarmUp.SampleBlock(768 / 4);
        try {
            TransposedWarmUp.await(() -> {
                throw new CancellationException();
            });
        } catch (CancellationException expected) {
            System.out.println("allocates after the cancellation: " + block.scanAllocates());
        }
        TransposedWarmUp.await(() -> {});
        boolean allocates = block.scanAllocates();
        System.out.println("allocates after the warm-up: " + allocates);
    }
}
