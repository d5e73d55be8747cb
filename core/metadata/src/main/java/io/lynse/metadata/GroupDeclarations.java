package io.lynse.metadata;

import io.lynse.model.Checksums;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionProperties;

import org.pcollections.TreePMap;

import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The properties that declare the indexes of one shard group, by generation id. Immutable.
 *
 * <p>The hash is the sum of the generations' hashes, so it depends only on the contents, and every
 * coordinator computes the same value. A history of recent hashes gives the changes that a member
 * lacks.
 */
public final class GroupDeclarations {

    static final GroupDeclarations NONE =
            new GroupDeclarations(TreePMap.empty(), 0, TreePMap.empty());

    static final int HISTORY_MAX = 1024;

    private record Change(long hashBefore, long generation) {}

    private final TreePMap<Long, CollectionProperties> byGeneration;
    private final long hash;
    private final TreePMap<Long, Change> history; // by sequence number

    private GroupDeclarations(
            TreePMap<Long, CollectionProperties> byGeneration,
            long hash,
            TreePMap<Long, Change> history) {
        this.byGeneration = byGeneration;
        this.hash = hash;
        this.history = history;
    }

    /** Sets the declarations of a generation. Empty properties remove the generation. */
    GroupDeclarations with(CollectionId generation, CollectionProperties properties) {
        long id = generation.value();
        CollectionProperties before = propertiesOf(id);
        if (before.equals(properties)) return this;
        long sequence = history.isEmpty() ? 0 : history.lastKey() + 1;
        return new GroupDeclarations(
                properties.isEmpty() ? byGeneration.minus(id) : byGeneration.plus(id, properties),
                hash - hashOf(id, before) + hashOf(id, properties),
                history.plus(sequence, new Change(hash, id)).minus(sequence - HISTORY_MAX));
    }

    public SortedMap<Long, CollectionProperties> all() {
        return byGeneration;
    }

    /** Returns the hash, which is 0 if there are no declarations. */
    public long hash() {
        return hash;
    }

    /**
     * Returns the generations that have changed since an earlier hash, or empty if the history
     * lacks that hash. A removed generation has empty properties.
     */
    public Optional<Map<Long, CollectionProperties>> changesSince(long earlierHash) {
        var changed = new TreeMap<Long, CollectionProperties>();
        if (earlierHash == hash) return Optional.of(changed);
        for (Change change : history.descendingMap().values()) {
            changed.put(change.generation(), propertiesOf(change.generation()));
            if (change.hashBefore() == earlierHash) return Optional.of(changed);
        }
        return Optional.empty();
    }

    private CollectionProperties propertiesOf(long id) {
        return byGeneration.getOrDefault(id, CollectionProperties.NONE);
    }

    private static long hashOf(long id, CollectionProperties properties) {
        if (properties.isEmpty()) return 0;
        var text = new StringBuilder().append(id);
        properties
                .values()
                .forEach((key, value) -> {
                    text.append(' ').append(key.length()).append(' ').append(key);
                    text.append(' ').append(value.length()).append(' ').append(value);
                });
        return Checksums.sha256Prefix(text.toString().getBytes(StandardCharsets.UTF_8));
    }
}
