package io.lynse.objectstore.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Random;

/** The behavior that all stores share. */
abstract class ObjectStoreContract {

    static final byte[] BYTES = {1, 2, 3, 4, 5};

    ObjectStore store;

    /** Returns an empty store. */
    abstract ObjectStore openStore();

    @BeforeEach
    void open() {
        store = openStore();
    }

    @AfterEach
    void close() {
        store.close();
    }

    @Test
    void readsFromAnyOffset() throws IOException {
        store.put("a/b", BYTES);
        store.put("empty", new byte[0]);
        assertThat(read("a/b", 0)).isEqualTo(BYTES);
        assertThat(read("a/b", 3)).containsExactly(4, 5);
        assertThat(read("a/b", 5)).isEmpty();
        assertThat(read("empty", 0)).isEmpty();
    }

    @Test
    void readsABoundedRange() throws IOException {
        store.put("a/b", BYTES);
        try (InputStream start = store.get("a/b", 0, 2);
                InputStream end = store.get("a/b", 3, 9)) {
            assertThat(start.readNBytes(2)).containsExactly(1, 2);
            assertThat(end.readNBytes(9)).containsExactly(4, 5);
        }
    }

    @Test
    void repeatedPutStoresOneObject() {
        store.put("a", BYTES);
        store.put("a", BYTES);
        assertThat(store.list("")).extracting(ObjectInfo::bytes).containsExactly(5L);
    }

    @Test
    void storesAnObjectLargerThanOnePart() throws IOException {
        var large = new byte[S3ObjectStore.PART_BYTES + 17];
        new Random(1).nextBytes(large);
        store.put("large", large);
        assertThat(Arrays.mismatch(read("large", 0), large)).isEqualTo(-1);
    }

    @Test
    void truncatedSourceStoresNothing() {
        assertTruncatedSourceFails(1);
        assertTruncatedSourceFails(S3ObjectStore.PART_BYTES);
        assertThat(store.list("")).isEmpty();
        assertThat(store.listDirectories("")).isEmpty();
    }

    @Test
    void listsByPrefixInKeyOrder() {
        List<String> keys = List.of("a-1", "a/b/c", "a/b0", "a/d/e", "ab/c", "b/x y+%20&=");
        keys.reversed().forEach(key -> store.put(key, BYTES));
        assertThat(keys("")).isEqualTo(keys);
        assertThat(keys("a/")).containsExactly("a/b/c", "a/b0", "a/d/e");
        assertThat(keys("a/b")).containsExactly("a/b/c", "a/b0");
        assertThat(keys("none/")).isEmpty();
        assertThat(store.listDirectories("")).containsExactly("a", "ab", "b");
        assertThat(store.listDirectories("a/")).containsExactly("b", "d");
        assertThat(store.listDirectories("none/")).isEmpty();
    }

    @Test
    void deletedObjectIsMissing() {
        store.put("a/b/c", BYTES);
        store.put("d/e", BYTES);
        store.delete("a/b/c");
        store.delete("a/b/c");
        assertFails(() -> read("a/b/c", 0), StoreFailure.MISSING, store.locate("a/b/c"));
        assertThat(keys("")).containsExactly("d/e");
    }

    @Test
    void deletesSeveralObjects() {
        List.of("a/b", "a/x y+%20&<", "c").forEach(key -> store.put(key, BYTES));
        store.deleteAll(List.of());
        store.deleteAll(List.of("a/b", "absent", "a/x y+%20&<"));
        assertThat(keys("")).containsExactly("c");
    }

    @Test
    void keysCannotLeaveTheRoot() {
        for (String key : List.of("../a", "/a", "a/../../b", "a//b", "a\\b", ".staging/a")) {
            assertThatIllegalArgumentException().isThrownBy(() -> store.put(key, BYTES));
            assertThatIllegalArgumentException().isThrownBy(() -> read(key, 0));
            assertThatIllegalArgumentException().isThrownBy(() -> store.delete(key));
            assertThatIllegalArgumentException().isThrownBy(() -> store.list(key));
        }
    }

    void assertTruncatedSourceFails(int bytes) {
        ObjectStore.ObjectContent source =
                offset -> new ByteArrayInputStream(new byte[bytes - (int) offset]);
        assertFails(
                () -> store.put("a/b", bytes + 1L, source),
                StoreFailure.UNAVAILABLE,
                "a/b",
                "shorter");
    }

    byte[] read(String key, long offset) throws IOException {
        try (InputStream in = store.get(key, offset)) {
            return in.readAllBytes();
        }
    }

    private List<String> keys(String prefix) {
        return store.list(prefix).stream().map(ObjectInfo::key).toList();
    }

    static ObjectStoreException assertFails(
            ThrowingCallable call, StoreFailure failure, String... words) {
        ObjectStoreException thrown = catchThrowableOfType(ObjectStoreException.class, call);
        assertThat(thrown).hasMessageContainingAll(words);
        assertThat(thrown.failure()).isEqualTo(failure);
        return thrown;
    }
}
