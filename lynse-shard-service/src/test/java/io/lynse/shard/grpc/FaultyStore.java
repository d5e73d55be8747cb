package io.lynse.shard.grpc;

import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ForwardingObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectContent;

import java.io.InputStream;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** A directory store whose requests a test can observe, delay and fail. */
final class FaultyStore extends ForwardingObjectStore {
    /** The keys of all attempted PUTs, in order. */
    final List<String> puts = new CopyOnWriteArrayList<>();

    volatile Consumer<String> beforePut = _ -> {};
    volatile Consumer<String> afterPut = _ -> {};
    volatile Consumer<String> beforeList = _ -> {};
    volatile Consumer<String> beforeGet = _ -> {};

    FaultyStore(Path root) {
        super(new DirectoryObjectStore(root));
    }

    @Override
    public void put(String key, long bytes, ObjectContent content) {
        puts.add(key);
        beforePut.accept(key);
        store.put(key, bytes, content);
        afterPut.accept(key);
    }

    @Override
    public List<ObjectInfo> list(String prefix) {
        beforeList.accept(prefix);
        return store.list(prefix);
    }

    @Override
    public List<String> listDirectories(String prefix) {
        beforeList.accept(prefix);
        return store.listDirectories(prefix);
    }

    @Override
    public InputStream get(String key, long offset) {
        beforeGet.accept(key);
        return store.get(key, offset);
    }
}
