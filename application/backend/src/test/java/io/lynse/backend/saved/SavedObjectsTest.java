package io.lynse.backend.saved;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.model.request.Deadline;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;

class SavedObjectsTest {
    private static final byte[] OUTER = {1};
    private static final byte[] INNER = {2};

    private final SavedObjects objects = new SavedObjects(new UnconditionalStorage());

    private static final class UnconditionalStorage implements SavedObjectStorage {
        private final Map<String, ByteBuffer> values = new ConcurrentHashMap<>();

        @Override
        public Optional<ByteBuffer> read(
                String key, BlobRange range, RequestMemory memory, Deadline deadline) {
            return Optional.ofNullable(values.get(key));
        }

        @Override
        public List<String> keys(String after, int limit, Deadline deadline) {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean change(SavedObjectChange change, Deadline deadline) {
            values.put(change.key(), change.value());
            return true;
        }
    }

    @Test
    void anUpdateDoesNotWaitForAnotherKeyWithTheSameHashCode() {
        updateDuringAnUpdate("Aa", "BB");
        assertThat(objects.read("Aa", expired())).isEqualTo(OUTER);
        assertThat(objects.read("BB", expired())).isEqualTo(INNER);
    }

    @Test
    void anUpdateWaitsForAnotherOfTheSameKey() {
        assertThatThrownBy(() -> updateDuringAnUpdate("a", "a"))
                .hasMessageContaining("other requests changed a");
        assertThat(objects.read("a", expired())).isNull();
        objects.update("a", _ -> INNER, expired());
        assertThat(objects.read("a", expired())).isEqualTo(INNER);
    }

    private void updateDuringAnUpdate(String outerKey, String innerKey) {
        objects.update(
                outerKey,
                _ -> {
                    CompletableFuture.runAsync(
                                    () -> objects.update(innerKey, _ -> INNER, expired()),
                                    Thread::startVirtualThread)
                            .join();
                    return OUTER;
                },
                expired());
    }

    private static Deadline expired() {
        return Deadline.after(Duration.ZERO);
    }
}
