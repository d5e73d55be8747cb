package io.lynse.objectstore.layout;

import io.lynse.objectstore.store.ObjectStore;

import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Records in the store which objects have failed a verification, so that no primary reuses them,
 * even after a restart. The mark of {@code CLUSTER/KEY} is the object {@code CLUSTER/corrupt/KEY}.
 * The corrupt object stays, because the other files of a pack can still be restored.
 */
public final class CorruptionMarks {
    private static final String DIRECTORY = "corrupt/";

    private CorruptionMarks() {}

    public static void add(ObjectStore store, String key) {
        store.put(
                markOf(key),
                "The object has failed a verification.\n".getBytes(StandardCharsets.UTF_8));
    }

    public static void remove(ObjectStore store, String key) {
        store.delete(markOf(key));
    }

    /** Returns the keys that have a mark. Sends one listing for each cluster. */
    public static Set<String> among(ObjectStore store, Collection<String> keys) {
        var marks = new HashSet<String>();
        keys.stream()
                .map(CorruptionMarks::clusterPrefix)
                .distinct()
                .forEach(cluster -> store.scan(cluster + DIRECTORY, mark -> marks.add(mark.key())));
        return keys.stream().filter(key -> marks.contains(markOf(key))).collect(Collectors.toSet());
    }

    private static String markOf(String key) {
        String cluster = clusterPrefix(key);
        return cluster + DIRECTORY + key.substring(cluster.length());
    }

    private static String clusterPrefix(String key) {
        return key.substring(0, key.indexOf('/') + 1);
    }
}
