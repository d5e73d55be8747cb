package io.lynse.engine.blob;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;

import io.lynse.engine.TestEngine;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.blob.BlobRange;
import io.lynse.model.blob.SavedObjectChange;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.v1.ChangeSavedObject;
import io.lynse.wire.v1.EntryType;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The storage of saved objects in their hidden collection. */
class SavedObjectsIT {

    @TempDir Path directory;

    private TestEngine engine;

    @BeforeEach
    void open() {
        engine = new TestEngine(directory.resolve("node"));
    }

    @AfterEach
    void close() {
        engine.close();
    }

    @Test
    void aChangeAppliesOnlyToTheExpectedVersion() {
        assertThat(version(engine, "a")).isZero();
        assertThat(change("a", 5L, 1)).isFalse();
        assertThat(change("a", 0L, 1)).isTrue();
        assertThat(change("a", 0L, 2)).isFalse();
        engine.reopen();
        assertThat(change("a", 1L, 3)).isTrue();
        assertThat(change("a", 1L, 0)).isFalse();
        assertThat(version(engine, "a")).isEqualTo(3);
        assertThat(change("b", null, 4)).isTrue();
        assertThat(change("a", 3L, 0)).isTrue();
        assertThat(engine.engine().listBlobKeys(SavedObjectChange.COLLECTION, null, 10))
                .containsExactly("b");
    }

    @Test
    void aRetryGetsTheFirstResult() {
        ChangeSavedObject create = entry("a", 0L, 1);
        engine.apply(EntryType.CHANGE_SAVED_OBJECT, create);
        assertThat(change("a", 1L, 2)).isTrue();
        engine.reopen();
        assertThat(engine.apply(EntryType.CHANGE_SAVED_OBJECT, create))
                .isEqualTo(new ApplyResult.RowsChanged(1));
        assertThat(version(engine, "a")).isEqualTo(2);
    }

    @Test
    void theCollectionIsInvisible() {
        assertThat(change("a", null, 1)).isTrue();
        engine.reopen();
        assertThat(engine.engine().catalog().databases()).isEmpty();
        assertThat(engine.engine().catalog().collections()).isEmpty();
        assertThat(engine.engine().largestCollectionId()).isZero();
        assertThatThrownBy(() -> engine.drop(SavedObjectChange.COLLECTION))
                .isInstanceOf(LynseException.class);
        assertThat(engine.create("first").value()).isEqualTo(1);
        engine.dropDatabase("_system");
        assertThat(version(engine, "a")).isEqualTo(1);
    }

    @Test
    void aCopyHasTheCheckpointAndTheLaterEntries() throws IOException {
        assertThat(change("a", null, 1)).isTrue();
        engine.engine().checkpoint();
        assertThat(change("a", 1L, 2)).isTrue();
        assertThat(change("a", 1L, 3)).isFalse();
        Path source = directory.resolve("node");
        Path target = directory.resolve("copy");
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList())
                Files.copy(file, target.resolve(source.relativize(file)));
        }
        ByteBuffer catalog = ByteBuffer.wrap(Files.readAllBytes(target.resolve("catalog")));
        assertThat(catalog.order(ByteOrder.LITTLE_ENDIAN).getInt(8))
                .as("format version")
                .isEqualTo(5);
        try (var copy = new TestEngine(target)) {
            assertThat(version(copy, "a")).isEqualTo(2);
        }
    }

    private boolean change(String key, @Nullable Long expected, long version) {
        return engine.apply(EntryType.CHANGE_SAVED_OBJECT, entry(key, expected, version))
                .equals(new ApplyResult.RowsChanged(1));
    }

    /** Version 0 deletes the object. */
    private static ChangeSavedObject entry(String key, @Nullable Long expected, long version) {
        var entry = ChangeSavedObject.newBuilder().setKey(key).setWriteId(TestEngine.writeId());
        if (expected != null) entry.setExpectedVersion(expected);
        if (version != 0) {
            ByteBuffer value = ByteBuffer.allocate(100_000).order(ByteOrder.LITTLE_ENDIAN);
            entry.setValue(ByteString.copyFrom(value.putLong(0, version)));
        }
        return entry.build();
    }

    private static long version(TestEngine of, String key) {
        try (RequestMemory memory = RequestMemory.unbounded()) {
            return of.engine()
                    .readBlob(SavedObjectChange.COLLECTION, key, BlobRange.WHOLE, memory)
                    .map(SavedObjectChange::versionOf)
                    .orElse(0L);
        }
    }
}
