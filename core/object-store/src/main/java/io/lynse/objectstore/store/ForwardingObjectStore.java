package io.lynse.objectstore.store;

import java.io.InputStream;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Passes every call to another store. A subclass overrides the calls that it changes. */
public abstract class ForwardingObjectStore implements ObjectStore {

    protected final ObjectStore store;

    protected ForwardingObjectStore(ObjectStore store) {
        this.store = store;
    }

    @Override
    public void put(String key, long bytes, ObjectContent content) {
        store.put(key, bytes, content);
    }

    @Override
    public InputStream get(String key, long offset) {
        return store.get(key, offset);
    }

    @Override
    public InputStream get(String key, long offset, long bytes) {
        return store.get(key, offset, bytes);
    }

    @Override
    public List<ObjectInfo> list(String prefix) {
        return store.list(prefix);
    }

    @Override
    public void scan(String prefix, Consumer<ObjectInfo> visitor) {
        store.scan(prefix, visitor);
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
    public void deleteAll(List<String> keys) {
        store.deleteAll(keys);
    }

    @Override
    public boolean keepsDeletedVersions() {
        return store.keepsDeletedVersions();
    }

    @Override
    public String locate(String key) {
        return store.locate(key);
    }

    @Override
    public Optional<String> readOnlyReason() {
        return store.readOnlyReason();
    }

    @Override
    public void requireOriginalDirectory(String cluster) {
        store.requireOriginalDirectory(cluster);
    }

    @Override
    public void close() {
        store.close();
    }
}
