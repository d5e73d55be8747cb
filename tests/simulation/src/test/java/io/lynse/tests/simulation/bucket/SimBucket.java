package io.lynse.tests.simulation.bucket;

import com.google.protobuf.ByteString;

import io.lynse.objectstore.layout.StoredManifest;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.objectstore.store.ObjectStore.ObjectInfo;
import io.lynse.objectstore.store.ObjectStoreException;
import io.lynse.objectstore.store.ObjectStoreException.StoreFailure;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;

import org.jspecify.annotations.Nullable;

import java.io.InputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * An object store in virtual time. A write can succeed, fail without effect, or fail and still take
 * effect, either before or long after its response.
 */
final class SimBucket {
    private static final int PAGE_KEYS = 16;

    private record SimObject(ObjectInfo info, ByteString content, boolean hasBlockLists) {}

    /** Receives every change at the moment when it takes effect. */
    interface BucketListener {
        void onPut(String key);

        void onDelete(String key);
    }

    private final NavigableMap<String, SimObject> objects = new TreeMap<>();
    private final World world;
    private final RandomSource random;
    private @Nullable BucketListener listener;
    double failureRate;
    long lateWrites;
    long deletions;

    SimBucket(World world) {
        this.world = world;
        random = world.randomSource("bucket");
    }

    void listen(BucketListener listener) {
        this.listener = listener;
    }

    Instant now() {
        return Instant.EPOCH.plusNanos(world.now());
    }

    boolean contains(String key) {
        return objects.containsKey(key);
    }

    /**
     * Starts a PUT.
     *
     * @param delayMax how long after a failure the PUT can still take effect
     * @param response receives whether the store has confirmed the PUT
     */
    void put(String key, byte[] content, long delayMax, Consumer<Boolean> response) {
        request(() -> putNow(key, content), delayMax, response);
    }

    /** Stores an object without a delay or a failure. */
    void putNow(String key, byte[] content) {
        world.trace(key.hashCode(), () -> "PUT " + key);
        var info = new ObjectInfo(key, content.length, now());
        boolean hasBlockLists =
                key.contains("/manifests/")
                        && !StoredManifest.decode(content, key).blockLists().isEmpty();
        var stored = new SimObject(info, ByteString.copyFrom(content), hasBlockLists);
        SimObject old = objects.put(key, stored);
        if (old != null && !old.content().equals(stored.content())) {
            throw new Violation("no object is overwritten", key);
        }
        Objects.requireNonNull(listener).onPut(key);
    }

    /** Removes an object as an operator or a faulty store does. The listener is not called. */
    void remove(String key) {
        world.trace(-key.hashCode(), () -> "REMOVE " + key);
        objects.remove(key);
    }

    void delete(String key, Consumer<Boolean> response) {
        request(
                () -> {
                    world.trace(-key.hashCode(), () -> "DELETE " + key);
                    if (objects.remove(key) == null) return;
                    deletions++;
                    Objects.requireNonNull(listener).onDelete(key);
                },
                BucketSimulation.DELAY_MAX,
                response);
    }

    private void request(Runnable effect, long delayMax, Consumer<Boolean> response) {
        long latency = random.between(World.MILLI, 60 * World.MILLI);
        boolean confirmed = !random.chance(failureRate);
        if (confirmed || random.chance(0.25)) {
            world.schedule(latency / 2, effect);
        } else if (random.chance(0.6)) {
            lateWrites++;
            world.schedule(random.between(latency, delayMax), effect);
        }
        world.schedule(latency, () -> response.accept(confirmed));
    }

    /**
     * Returns a read-only view for production code.
     *
     * @param beforeRequest runs before each request and each page of a listing. It can advance the
     *     world, or throw.
     */
    ObjectStore view(Runnable beforeRequest) {
        return new ObjectStore() {
            @Override
            public InputStream get(String key, long offset) {
                // Block lists are read on several threads, which must not advance the world. Their
                // delay
                // therefore follows the read of their manifest.
                if (!key.contains("-block-lists-")) beforeRequest.run();
                SimObject object = objects.get(key);
                if (object == null) {
                    throw new ObjectStoreException(StoreFailure.MISSING, key + " is missing", null);
                }
                if (object.hasBlockLists()) beforeRequest.run();
                return object.content().substring((int) offset).newInput();
            }

            @Override
            public List<ObjectInfo> list(String prefix) {
                var listing = new ArrayList<ObjectInfo>();
                beforeRequest.run();
                var next = objects.ceilingEntry(prefix);
                while (next != null && next.getKey().startsWith(prefix)) {
                    listing.add(next.getValue().info());
                    if (listing.size() % PAGE_KEYS == 0) beforeRequest.run();
                    next = objects.higherEntry(next.getKey());
                }
                return listing;
            }

            @Override
            public List<String> listDirectories(String prefix) {
                beforeRequest.run();
                var names = new ArrayList<String>();
                String key = objects.ceilingKey(prefix);
                while (key != null && key.startsWith(prefix)) {
                    int end = key.indexOf('/', prefix.length());
                    if (end >= 0) names.add(key.substring(prefix.length(), end));
                    key = objects.higherKey(end < 0 ? key : key.substring(0, end) + "/\uffff");
                }
                return names;
            }

            @Override
            public void put(String key, long bytes, ObjectContent content) {
                throw new UnsupportedOperationException("the view is read-only");
            }

            @Override
            public void delete(String key) {
                throw new UnsupportedOperationException("the view is read-only");
            }

            @Override
            public String locate(String key) {
                return key;
            }

            @Override
            public void close() {}
        };
    }
}
