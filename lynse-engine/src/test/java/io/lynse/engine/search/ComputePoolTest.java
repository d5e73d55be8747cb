package io.lynse.engine.search;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicLong;

class ComputePoolTest {

    private final AtomicLong nanos = new AtomicLong();
    private final ComputePool pool = new ComputePool(1, 4, nanos::get);

    @AfterEach
    void close() {
        pool.close();
    }

    @Test
    void runsAShortTaskOnTheCallingThread() {
        assertThat(pool.invokeShort(Thread::currentThread)).isSameAs(Thread.currentThread());
        assertThat(pool.invokeShort(pool::idleThreads)).isZero();
        assertThat(pool.idleThreads()).isOne();
    }

    @Test
    void usesThePoolWhenAsManyCallersComputeAsItHasThreads() {
        Thread second = pool.invokeShort(() -> pool.invokeShort(Thread::currentThread));

        assertThat(second.getName()).startsWith("lynse-compute-");
    }

    @Test
    void usesThePoolForAWhileAfterASlowShortTask() {
        pool.invokeShort(() -> nanos.addAndGet(ComputePool.SHORT_TIME_MAX.toNanos() + 1));

        for (int i = 0; i < ComputePool.POOLED_AFTER_SLOW; i++) {
            assertThat(pool.invokeShort(Thread::currentThread)).isNotSameAs(Thread.currentThread());
        }
        assertThat(pool.invokeShort(Thread::currentThread)).isSameAs(Thread.currentThread());
    }

    @Test
    void aFailedShortTaskReturnsItsPermit() {
        assertThatThrownBy(
                        () ->
                                pool.invokeShort(
                                        () -> {
                                            throw new IOException("unreadable");
                                        }))
                .isInstanceOf(UncheckedIOException.class);

        assertThat(pool.invokeShort(Thread::currentThread)).isSameAs(Thread.currentThread());
    }

    @Test
    void aClosedPoolRefusesShortTasks() {
        pool.close();

        assertThatThrownBy(() -> pool.invokeShort(() -> 1)).isInstanceOf(LynseException.class);
    }
}
