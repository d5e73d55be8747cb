package io.lynse.shard.replica;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.shard.replication.Event;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;

@Timeout(120)
class MemberLoopTest {
    private static final ScheduledExecutorService TIMER =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

    private final MemberLoop loop = new MemberLoop(TIMER, System::nanoTime);
    private final TickCounter member = new TickCounter();

    @BeforeEach
    void start() throws InterruptedException {
        loop.start(member);
        member.ticks.acquire();
    }

    @AfterEach
    void stop() {
        loop.close();
    }

    @Test
    void blockingPartOfAnInlineTaskRunsNextOnTheMemberThread() throws Exception {
        var order = new ArrayList<String>();
        runInline(() -> {
            loop.executeNonBlocking(() -> order.add("later task"));
            loop.runBlocking(() -> order.add(Thread.currentThread().getName()));
        });
        assertThat(loop.submit(() -> order).get()).containsExactly("lynse-member", "later task");
    }

    @Test
    void failureOfAnInlineTaskIsReportedToTheMember() throws Exception {
        var cause = new IllegalStateException("expected by the test");
        runInline(() -> {
            throw cause;
        });
        assertThat(member.failure.get()).isSameAs(cause);
    }

    @Test
    void hungMemberRunsNothingWhileAnotherMemberKeepsTicking() throws Exception {
        loop.execute(() -> member.interval = Duration.ofMillis(1));
        member.ticks.acquire(3);
        var hung = new Semaphore(0);
        var resume = new Semaphore(0);
        var responded = new AtomicBoolean();
        loop.execute(() -> {
            hung.release();
            resume.acquireUninterruptibly();
        });
        try (var otherLoop = new MemberLoop(TIMER, System::nanoTime)) {
            hung.acquire();
            member.ticks.drainPermits();
            loop.executeNonBlocking(() -> responded.set(true));
            var other = new TickCounter();
            other.interval = Duration.ofMillis(1);
            otherLoop.start(other);
            other.ticks.acquire(10);
            assertThat(member.ticks.availablePermits()).isZero();
            assertThat(responded).isFalse();
        } finally {
            resume.release();
        }
        member.ticks.acquire(3);
        assertThat(responded).isTrue();
    }

    @Test
    void tasksOfConcurrentProducersRunInOrderAndOneAtATime() throws Exception {
        int tasks = 20_000;
        int[] next = new int[4];
        int[] inOrder = {0};
        var producers = new ArrayList<Thread>();
        for (int i = 0; i < next.length; i++) {
            int producer = i;
            Runnable produce =
                    () -> {
                        for (int task = 0; task < tasks; task++) {
                            int number = task;
                            loop.executeNonBlocking(() -> {
                                if (next[producer]++ == number) inOrder[0]++;
                            });
                            if (task % 16 == 0) Thread.yield();
                        }
                    };
            producers.add(Thread.ofPlatform().start(produce));
        }
        for (Thread producer : producers) producer.join();
        assertThat(loop.submit(() -> inOrder[0]).get()).isEqualTo(tasks * next.length);
    }

    /** Retries until the member is idle, so that the task runs on the calling thread. */
    private void runInline(Runnable task) throws InterruptedException {
        Thread caller = Thread.currentThread();
        var ran = new AtomicBoolean();
        while (!ran.get()) {
            Thread.sleep(1);
            loop.executeNonBlocking(() -> {
                if (!caller.equals(Thread.currentThread())) return;
                ran.set(true);
                task.run();
            });
        }
    }

    private static final class TickCounter implements MemberLoop.Member {
        final Semaphore ticks = new Semaphore(0);
        final CompletableFuture<Throwable> failure = new CompletableFuture<>();
        Duration interval = Duration.ofDays(1);

        @Override
        public void on(Event event) {
            ticks.release();
        }

        @Override
        public long nextTickNanos(long nowNanos) {
            return nowNanos + interval.toNanos();
        }

        @Override
        public void onFailure(Throwable cause) {
            failure.complete(cause);
        }
    }
}
