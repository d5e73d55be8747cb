package io.lynse.streams;

import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BiFunction;
import java.util.function.Consumer;

/** A directory store that records its reads. */
final class ObservedStore implements ObjectStore {
    record ObservedGet(String key, long offset) {}

    final Queue<ObservedGet> gets = new ConcurrentLinkedQueue<>();
    volatile Consumer<ObservedGet> beforeGet = _ -> {};
    volatile Consumer<String> beforePut = _ -> {};

    /** Can replace the response to a range request. */
    volatile BiFunction<ObservedGet, byte[], byte[]> onRange = (_, bytes) -> bytes;

    private final ObjectStore store;

    ObservedStore(Path root) {
        store = new DirectoryObjectStore(root);
    }

    @Override
    public void put(String key, long bytes, ObjectContent content) {
        beforePut.accept(key);
        store.put(key, bytes, content);
    }

    @Override
    public InputStream get(String key, long offset) {
        var get = new ObservedGet(key, offset);
        gets.add(get);
        beforeGet.accept(get);
        return store.get(key, offset);
    }

    @Override
    public InputStream get(String key, long offset, long bytes) {
        try (InputStream in = get(key, offset)) {
            return new ByteArrayInputStream(
                    onRange.apply(
                            new ObservedGet(key, offset), in.readNBytes(Math.toIntExact(bytes))));
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    @Override
    public List<ObjectInfo> list(String prefix) {
        return store.list(prefix);
    }

    @Override
    public List<String> listDirectories(String prefix) {
        return store.listDirectories(prefix);
    }

    @Override
    public void delete(String key) {
        store.delete(key);
    }

    @Override
    public String locate(String key) {
        return store.locate(key);
    }

    @Override
    public void close() {
        store.close();
    }
}
