package io.lynse.compute;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

class CarriersTest {
    @Test
    void aRequestRunsWhileOneVirtualThreadPerCoreComputes() throws InterruptedException {
        Carriers.addSpare();
        int cores = CoreScheduler.ofThisProcess().cores();
        var computing = new CountDownLatch(cores);
        var ended = new AtomicBoolean();
        try {
            for (int i = 0; i < cores; i++) {
                Thread.startVirtualThread(() -> {
                    computing.countDown();
                    while (!ended.get()) Thread.onSpinWait();
                });
            }
            assertThat(computing.await(1, TimeUnit.MINUTES)).isTrue();

            assertThat(Thread.startVirtualThread(() -> {}).join(Duration.ofSeconds(30))).isTrue();
        } finally {
            ended.set(true);
        }
    }
}
