package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.tests.simulation.World;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** A coordinator process with its own, possibly outdated, image. It can pause and crash. */
final class ModelCoordinator {
    private static final int ATTEMPTS_MAX = 3;

    private final ModelCluster cluster;
    private final World world;
    private ClusterImage image;
    private boolean running = true;
    private long pausedUntil;
    private long isolatedUntil;

    ModelCoordinator(ModelCluster cluster) {
        this.cluster = cluster;
        world = cluster.world;
        image = cluster.metadata.image();
        cluster.metadata.watch(this::receive);
    }

    ClusterImage image() {
        return image;
    }

    void crash() {
        running = false;
    }

    void pause(long duration) {
        pausedUntil = world.now() + duration;
    }

    /** Cuts the coordinator off from the metadata. It still reaches the shard groups. */
    void isolate(long duration) {
        isolatedUntil = Math.max(isolatedUntil, world.now() + duration);
    }

    void run(Runnable work) {
        if (!running) return;
        if (world.now() < pausedUntil) {
            schedule(pausedUntil - world.now(), work);
        } else {
            work.run();
        }
    }

    void schedule(long delay, Runnable work) {
        world.schedule(delay, () -> run(work));
    }

    <T> void callMetadata(Supplier<Reply<T>> work, Consumer<Reply<T>> then) {
        cluster.network.callAtLeastOnce(
                this,
                () -> cluster.metadata.hasQuorum() && world.now() >= isolatedUntil,
                work,
                reply -> {
                    if (reply instanceof Reply.Success<T>(ClusterImage latest)) adopt(latest);
                    then.accept(reply);
                });
    }

    /** Reads the latest image, which also updates the local one. */
    void confirmImage(Consumer<ClusterImage> then, Runnable otherwise) {
        callMetadata(
                () -> Reply.of(cluster.metadata.image()),
                reply -> reply.ifSuccessOrElse(then, otherwise));
    }

    /** Calls a group, and retries a few times after a timeout. */
    <T> void callGroup(ModelGroup group, Supplier<Reply<T>> work, Consumer<Reply<T>> then) {
        callGroup(group, work, ATTEMPTS_MAX, then);
    }

    private <T> void callGroup(
            ModelGroup group, Supplier<Reply<T>> work, int attempts, Consumer<Reply<T>> then) {
        cluster.network.callAtLeastOnce(
                this,
                group::isUp,
                work,
                reply -> {
                    if (reply instanceof Reply.Timeout && attempts > 1) {
                        callGroup(group, work, attempts - 1, then);
                    } else {
                        then.accept(reply);
                    }
                });
    }

    /** Makes one call per item concurrently. The result omits the items whose calls failed. */
    static <K, T> void gather(
            List<K> items, BiConsumer<K, Consumer<Reply<T>>> call, Consumer<Map<K, T>> then) {
        var results = new LinkedHashMap<K, T>();
        var pending = new ArrayList<>(items);
        for (K item : items) {
            call.accept(
                    item,
                    reply -> {
                        if (reply instanceof Reply.Success<T>(T value)) results.put(item, value);
                        pending.remove(item);
                        if (pending.isEmpty()) then.accept(results);
                    });
        }
    }

    private void receive(ClusterImage published) {
        if (!running) return;
        long lag = Math.max(isolatedUntil - world.now(), 0);
        schedule(lag + cluster.random.between(0, 10 * World.MILLI), () -> adopt(published));
    }

    private void adopt(ClusterImage seen) {
        if (seen.metaEpoch() > image.metaEpoch()) image = seen;
    }
}
