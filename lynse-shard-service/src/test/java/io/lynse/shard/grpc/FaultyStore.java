package io.lynse.shard.grpc;

import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A directory store whose requests a test can observe, delay and fail. */
final class FaultyStore implements ObjectStore {
    /** The keys of all attempted PUTs, in order. */
    final List<String> puts = new CopyOnWriteArrayList<>();

    volatile Consumer<String> beforePut = _ -> {};
    volatile Consumer<String> afterPut = _ -> {};
    volatile Consumer<String> beforeList = _ -> {};

    private final ObjectStore directory;

    FaultyStore(Path root) {
        directory = new DirectoryObjectStore(root);
    }

    @Override
    public void put(String key, long bytes, ObjectContent content) {
        puts.add(key);
        beforePut.accept(key);
        directory.put(key, bytes, content);
        afterPut.accept(key);
    }

    @Override
    public InputStream get(String key, long offset) {
        return directory.get(key, offset);
    }

    @Override
    public List<ObjectInfo> list(String prefix) {
        beforeList.accept(prefix);
        return directory.list(prefix);
    }

    @Override
    public List<String> listDirectories(String prefix) {
        beforeList.accept(prefix);
        return directory.listDirectories(prefix);
    }

    @Override
    public void delete(String key) {
        directory.delete(key);
    }

    @Override
    public String locate(String key) {
        return directory.locate(key);
    }

    @Override
    public void close() {
        directory.close();
    }
}
