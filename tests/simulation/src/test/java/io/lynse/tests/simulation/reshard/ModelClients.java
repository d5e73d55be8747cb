package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.CollectionImage;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;
import io.lynse.tests.simulation.reshard.Write.Operation;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Sends random reads and writes through coordinators whose images lag. */
final class ModelClients {
    private static final int COORDINATORS = 3;
    private static final int CLIENT_RETRIES_MAX = 2;

    /** Some rows have the same ids as the blobs. */
    private static final List<Key> ROWS =
            Stream.concat(IntStream.range(0, 16).mapToObj(RowId::of), textIds())
                    .map(id -> new Key(KeyKind.ROWS, id))
                    .toList();

    private static final List<Key> BLOBS = textIds().map(id -> new Key(KeyKind.BLOBS, id)).toList();
    static final List<Key> KEYS = Stream.concat(ROWS.stream(), BLOBS.stream()).toList();

    private final ModelCluster cluster;
    private final ReshardOracle oracle;
    private final RandomSource random;
    private final List<ModelCoordinator> coordinators;

    ModelClients(ModelCluster cluster, ReshardOracle oracle) {
        this.cluster = cluster;
        this.oracle = oracle;
        random = cluster.world.randomSource("clients");
        coordinators =
                Stream.generate(() -> new ModelCoordinator(cluster)).limit(COORDINATORS).toList();
    }

    void isolateCoordinator(long duration) {
        pick(coordinators).isolate(duration);
    }

    void sendRequest() {
        ModelCoordinator process = pick(coordinators);
        CollectionImage collection = process.image().collection(ModelCluster.NAME);
        if (collection == null) return;
        if (random.chance(0.25)) {
            read(process, collection, some(KEYS));
            return;
        }
        Operation operation = pick(List.of(Operation.values()));
        List<Key> keys =
                switch (operation) {
                    case PUT_BLOB, DELETE_BLOB -> List.of(pick(BLOBS));
                    case COMPACT -> random.chance(0.3) ? ROWS : some(ROWS);
                    case ADD, UPSERT, UPDATE, DELETE, RESTORE -> some(ROWS);
                };
        boolean keyed = random.chance(0.4);
        var write = new Write(cluster.nextId(), collection.origin(), operation, keys, keyed);
        oracle.onStarted(write, collection);
        send(process, write, keyed ? CLIENT_RETRIES_MAX : 0);
    }

    /** A client with a key retries after a failure, or because it has missed the response. */
    private void send(ModelCoordinator process, Write write, int retries) {
        CollectionImage collection =
                process.image().collectionByOrigin(write.origin()).orElse(null);
        if (collection == null) return;
        boolean[] retried = {retries == 0};
        Runnable retry =
                () -> {
                    if (retried[0]) return;
                    retried[0] = true;
                    cluster.world.schedule(
                            random.between(0, 60 * World.MILLI),
                            () -> {
                                cluster.count(Count.CLIENT_RETRY);
                                oracle.onRetried(write);
                                send(pick(coordinators), write, retries - 1);
                            });
                };
        new ModelWrite(cluster, oracle, process, write, retry).start(collection);
        if (random.chance(0.3)) retry.run();
    }

    private void read(ModelCoordinator process, CollectionImage collection, List<Key> keys) {
        long start = cluster.world.now();
        Key.partition(collection, keys)
                .forEach((id, own) -> {
                    ModelGroup group = cluster.group(id);
                    cluster.network.call(
                            process,
                            group::isUp,
                            () -> group.read(collection.id(), own),
                            reply ->
                                    reply.ifSuccessOrElse(
                                            found ->
                                                    oracle.requireAsOf(
                                                            "a read sees every acknowledged"
                                                                    + " write",
                                                            collection.origin(),
                                                            own,
                                                            found,
                                                            start),
                                            () -> {}));
                });
    }

    private List<Key> some(List<Key> keys) {
        return Stream.generate(() -> pick(keys)).limit(1L + random.below(4)).distinct().toList();
    }

    private <T> T pick(List<T> items) {
        return items.get(random.below(items.size()));
    }

    private static Stream<RowId> textIds() {
        return Stream.of("a", "b", "c", "d").map(RowId::of);
    }
}
