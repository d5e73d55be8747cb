package io.lynse.query.execution;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.query.api.NamePatterns;
import io.lynse.query.budget.QueryThreads;
import io.lynse.query.syntax.QueryEnvironment;

import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.concurrent.CompletableFuture;

class RequestThreadsTest {

    @Test
    void aRequestComputesOnTheThreadThatStartsIt() {
        var scope = new ShardRequest.Scope("* | stats count", 0, 1);

        List<Thread> threads = threadsOf(new ShardRequest.Aggregate(scope).encode());

        assertThat(threads.getFirst().isVirtual()).isFalse();
        assertThat(threads.getLast()).isSameAs(threads.getFirst());
    }

    @Test
    void aPollOfALiveTailWaitsWithoutAQueryThread() {
        var size = new ShardRequest.PageSize(1, 1);
        byte[] poll = new ShardRequest.Live("*", 0, size, 5000, QueryEnvironment.DEFAULT).encode();
        byte[] scoped = new ScopedRequest(NamePatterns.parse("main"), poll).encode();

        for (byte[] request : List.of(poll, scoped)) {
            List<Thread> threads = threadsOf(request);
            assertThat(threads.getFirst().isVirtual()).isTrue();
            assertThat(threads.getLast().isVirtual()).isFalse();
        }
    }

    /** Returns the thread that starts a request, and the thread on which it computes. */
    private static List<Thread> threadsOf(byte[] request) {
        return CompletableFuture.supplyAsync(
                        () ->
                                List.of(
                                        Thread.currentThread(),
                                        QueryThreads.parse(Thread::currentThread)),
                        ShardQueryExecutor.executorFor(request))
                .join();
    }
}
