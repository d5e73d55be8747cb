package io.lynse.tests.simulation.reshard;

import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStoreException;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.util.List;
import java.util.NavigableMap;
import java.util.TreeMap;

/** An object store in memory, for one thread. */
record MemoryObjectStore(NavigableMap<String, byte[]> objects) implements ObjectStore {

    MemoryObjectStore copy() {
        return new MemoryObjectStore(new TreeMap<>(objects));
    }

    @Override
    public void put(String key, long bytes, ObjectStore.ObjectContent content) {
        try (InputStream in = content.open(0)) {
            objects.put(key, in.readAllBytes());
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    @Override
    public InputStream get(String key, long offset) {
        byte[] content = objects.get(key);
        if (content == null)
            throw new ObjectStoreException(
                    ObjectStoreException.StoreFailure.MISSING, key + " is missing", null);
        return new ByteArrayInputStream(content, (int) offset, content.length);
    }

    @Override
    public List<ObjectStore.ObjectInfo> list(String prefix) {
        return objects.subMap(prefix, prefix + Character.MAX_VALUE).entrySet().stream()
                .map(each ->
                        new ObjectStore.ObjectInfo(
                                each.getKey(), each.getValue().length, Instant.EPOCH))
                .toList();
    }

    @Override
    public List<String> listDirectories(String prefix) {
        return list(prefix).stream()
                .map(object -> object.key().substring(prefix.length()))
                .filter(rest -> rest.contains("/"))
                .map(rest -> rest.substring(0, rest.indexOf('/')))
                .distinct()
                .toList();
    }

    @Override
    public void delete(String key) {
        objects.remove(key);
    }

    @Override
    public String locate(String key) {
        return key;
    }

    @Override
    public void close() {}
}
