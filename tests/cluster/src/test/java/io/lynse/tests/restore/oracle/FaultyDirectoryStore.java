package io.lynse.tests.restore.oracle;

import io.lynse.objectstore.store.DirectoryObjectStore;
import io.lynse.objectstore.store.ObjectStore;

import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * A directory as the object store. Manifests and images have consecutive numbers, so empty
 * directories at the next keys make their uploads fail. Listings ignore such directories.
 */
final class FaultyDirectoryStore implements FaultyStore {
    private static final int BLOCKED_KEYS = 200;

    private final Path root;
    private final ObjectStore objects;
    private final List<Path> obstacles = new ArrayList<>();

    FaultyDirectoryStore(Path root) {
        this.root = root;
        objects = new DirectoryObjectStore(root);
    }

    @Override
    public Map<String, String> environment() {
        return Map.of("LYNSE_STORAGE_OBJECT_STORE_DIR", root.toString());
    }

    @Override
    public ObjectStore objects() {
        return objects;
    }

    @Override
    public void failUploads(String prefix) throws IOException {
        Path newest = root.resolve(RestoreDriver.restorePoints(objects, prefix).getLast());
        long number = Long.parseLong(newest.getFileName().toString());
        for (int i = 1; i <= BLOCKED_KEYS; i++) {
            try {
                obstacles.add(
                        Files.createDirectory(
                                newest.resolveSibling("%019d".formatted(number + i))));
            } catch (FileAlreadyExistsException _) {
                // The key is already blocked, or was uploaded after the listing.
            }
        }
    }

    @Override
    public void heal() throws IOException {
        while (!obstacles.isEmpty()) Files.delete(obstacles.removeLast());
    }
}
