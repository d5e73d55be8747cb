package io.lynse.streams;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.error.LynseError;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.QueryControl;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.query.api.LogQuery;
import io.lynse.query.api.QueryException;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;

/** Queries over a remote block while the store returns errors. */
class FailingStoreIT {
    private static final String SCAN = "stats count, max(_raw)";
    private static final Duration TIMEOUT = Duration.ofMinutes(5);

    @TempDir Path temporary;
    private RemoteStream stream;
    private final AtomicLong skippedNanos = new AtomicLong();
    private final QueryControl control = new QueryControl();

    @BeforeEach
    void uploadBlock() {
        stream = new RemoteStream(temporary);
        stream.appendBlock(1, List.of("a", "b"));
        stream.upload();
    }

    @AfterEach
    void stop() {
        stream.close();
    }

    private static ObjectStoreException slowDown() {
        return new ObjectStoreException(StoreFailure.UNAVAILABLE, "503 SlowDown", null);
    }

    private Object count() {
        var rows = new ArrayList<Map<String, Object>>();
        Deadline deadline =
                Deadline.after(TIMEOUT, () -> System.nanoTime() + skippedNanos.get())
                        .controlledBy(control);
        stream.queries().run(LogQuery.of("from main | " + SCAN), 0, 1, rows::add, deadline);
        return rows.getFirst().getOrDefault("count", 0);
    }

    @Test
    void aQueryOutlastsAnOutageOfAMinute() {
        stream.store.beforeGet =
                _ -> {
                    if (stream.store.gets.size() > 4) return;
                    skippedNanos.addAndGet(Duration.ofSeconds(15).toNanos());
                    throw slowDown();
                };

        assertThat(count()).isEqualTo(2L);
    }

    @Test
    void theErrorAtTheDeadlineIsThatOfTheStore() {
        stream.store.beforeGet =
                _ -> {
                    skippedNanos.addAndGet(TIMEOUT.toNanos() / 4);
                    throw slowDown();
                };

        assertThatThrownBy(this::count).hasMessageContaining("503 SlowDown");
        assertThat(stream.store.gets).hasSize(4);
    }

    @Test
    void aCancellationEndsTheRetries() {
        stream.store.beforeGet =
                _ -> {
                    if (stream.store.gets.size() == 2)
                        control.cancel(new LynseError.Unavailable("cancelled", Duration.ZERO));
                    throw slowDown();
                };

        assertThatThrownBy(this::count)
                .isInstanceOfSatisfying(
                        QueryException.class,
                        failure ->
                                assertThat(failure.code())
                                        .isEqualTo(QueryException.Code.QUERY_TIMEOUT));
        assertThat(stream.store.gets).hasSize(2);
    }

    @Test
    void aPermanentErrorIsNotRetried() {
        stream.store.beforeGet =
                _ -> {
                    throw new ObjectStoreException(
                            StoreFailure.MISCONFIGURED, "403 AccessDenied", null);
                };

        assertThatThrownBy(this::count).hasMessageContaining("403 AccessDenied");
        assertThat(stream.store.gets).hasSize(1);
    }
}
