package io.lynse.engine.derived.lifecycle;

import org.apache.lucene.util.IOConsumer;
import org.apache.lucene.util.IOUtils;

import java.io.IOException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/**
 * The indexes of a segment whose last load failed. Their files are kept for the retry, while the
 * other indexes are built. Not thread-safe.
 */
public final class LoadFailures<K> {

    private final Map<K, Throwable> failures = new HashMap<>();

    /** Tries to load each missing index. Throws a failure only if nothing is left to build. */
    public void loadAll(Supplier<List<K>> missing, IOConsumer<K> load) throws IOException {
        failures.clear();
        for (K key : missing.get()) {
            try {
                load.accept(key);
            } catch (IOException | RuntimeException | InternalError | OutOfMemoryError failure) {
                failures.put(key, failure);
            }
        }
        List<K> left = missing.get();
        if (failures.keySet().containsAll(left)) buildAll(left, _ -> {});
    }

    /** Builds each missing index whose load did not fail, and then throws the first failure. */
    public void buildAll(List<K> missing, IOConsumer<K> build) throws IOException {
        IOUtils.applyToAll(
                missing,
                key -> {
                    if (failures.remove(key) instanceof Throwable failure)
                        throw IOUtils.rethrowAlways(failure);
                    build.accept(key);
                });
    }
}
