package io.lynse.objectstore.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;

class DirectoryObjectStoreTest extends ObjectStoreContract {

    @TempDir Path directory;

    @Override
    ObjectStore openStore() {
        return new DirectoryObjectStore(directory.resolve("store"));
    }

    @Test
    void missingRootIsAnErrorInsteadOfAnEmptyStore() throws IOException {
        store.put("a", BYTES);
        Files.move(directory.resolve("store"), directory.resolve("moved"));
        assertFails(() -> store.list(""), StoreFailure.MISCONFIGURED, "object_store_dir");
        assertFails(() -> read("a", 0), StoreFailure.MISCONFIGURED, "object_store_dir");
        assertFails(() -> store.put("b", BYTES), StoreFailure.MISCONFIGURED, "object_store_dir");
    }

    @Test
    void openingDeletesOnlyAbandonedUploads() throws IOException {
        Path staging = Files.createDirectories(directory.resolve("store/.staging"));
        Path running = Files.write(staging.resolve("running"), BYTES);
        Path abandoned = Files.write(staging.resolve("abandoned"), BYTES);
        Files.setLastModifiedTime(abandoned, FileTime.fromMillis(0));
        assertThat(openStore().list("")).isEmpty();
        assertThat(running).exists();
        assertThat(abandoned).doesNotExist();
    }

    @Test
    void deletionRemovesEmptyDirectories() {
        store.put("a/b/c", BYTES);
        store.delete("a/b/c");
        assertThat(directory.resolve("store/a")).doesNotExist();
    }
}
