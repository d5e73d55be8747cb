package io.lynse.http.logs;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.MemoryBudget;
import io.lynse.model.request.Deadline;
import io.lynse.query.api.QueryException;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryThreads;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;

class BackgroundOutputTest {
    @Test
    @Timeout(60)
    void aQueryEndsWhileItsClientIsStalledAndNoBytesAreLost() {
        var reads = new CompletableFuture<Boolean>();
        var client =
                new ByteArrayOutputStream() {
                    @Override
                    public synchronized void write(byte[] bytes, int offset, int length) {
                        reads.join();
                        super.write(bytes, offset, length);
                    }
                };
        var output = new BackgroundOutput(client);
        output.write(1);

        try (var budget =
                new QueryBudget(MemoryBudget.unlimited(), Deadline.after(Duration.ZERO))) {
            assertThatThrownBy(() -> QueryThreads.run(budget, output::awaitReady))
                    .isInstanceOf(QueryException.class);
        }

        reads.complete(true);
        output.write(2);
        output.drain();
        assertThat(client.toByteArray()).containsExactly(1, 2);
    }
}
