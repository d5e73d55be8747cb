package io.lynse.tests.restore.oracle;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.coordinator.routing.BucketHash;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.http.RequestBodies;
import io.lynse.tests.oracle.CollectionHistory;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * The only client of one collection. It writes, deletes, reshards, and takes and loads snapshots.
 * It stops at the first unknown outcome, so its history has the order of the server's.
 */
final class CollectionWorkload {
    private static final List<Long> IDS = LongStream.range(0, 60).boxed().toList();
    private static final int PAUSE_MILLIS_MAX = 100;

    private record Snapshot(String path, Map<Long, Long> contents) {}

    final CollectionName name;

    /**
     * Maps each id to the number of the write that stored the row. Times are epoch milliseconds.
     */
    private CollectionHistory<Long, Long> history = new CollectionHistory<>(IDS);

    private final Api api;
    private final SplittableRandom random;
    private final Consumer<RestoreDriver.Event> counter;
    private final List<Snapshot> snapshots = new ArrayList<>();
    private List<ShardGroupId> table = List.of();
    private long writes;

    CollectionWorkload(
            Api api,
            CollectionName name,
            SplittableRandom random,
            Consumer<RestoreDriver.Event> counter) {
        this.api = api;
        this.name = name;
        this.random = random;
        this.counter = counter;
    }

    CollectionHistory<Long, Long> history() {
        return history;
    }

    void create() throws IOException {
        fill();
        takeSnapshot();
    }

    /** Creates the collection with every id. */
    void fill() throws IOException {
        api.callWithRetry("/required_collection", body(Map.of("dim", 2, "shards", anyWidth())));
        table = readTable();
        upsert(IDS);
    }

    /** Sends random requests until the node is killed, or a write has an unknown outcome. */
    void run() throws InterruptedException {
        try {
            while (true) {
                sendRequest();
                Thread.sleep(random.nextInt(PAUSE_MILLIS_MAX));
            }
        } catch (IOException stopped) {
            System.out.printf("  %s stopped after %d upserts: %s%n", name, writes, stopped);
        }
    }

    /** Returns the live rows, or empty if the read fails. */
    Optional<Map<Long, Long>> read() throws IOException {
        ApiResponse response = post("/query", Map.of("include_deleted", false));
        if (response.status() != 200) {
            System.out.printf("  reading %s returned %s%n", name, response);
            return Optional.empty();
        }
        // The collector fails if an id occurs twice.
        return Optional.of(
                response.params()
                        .path("result")
                        .valueStream()
                        .collect(
                                Collectors.toMap(
                                        row -> row.path("id").asLong(),
                                        row -> row.path("writer").asLong())));
    }

    private void sendRequest() throws IOException {
        switch (random.nextInt(20)) {
            case 0, 1, 2 ->
                    operate("/cluster/reshard", Map.of("shards", anyWidth(), "force", true));
            case 3, 4 -> operate("/cluster/reshard/finish", Map.of());
            case 5 ->
                    operate(
                            random.nextBoolean() ? "/cluster/reshard/cancel" : "/compact",
                            Map.of());
            case 6 -> takeSnapshot();
            case 7 -> load(snapshots.get(random.nextInt(snapshots.size())));
            case 8, 9, 10, 11 -> {
                List<Long> ids = someIds();
                write("/delete", Map.of("ids", ids), ids, null);
            }
            default -> upsert(someIds());
        }
    }

    /** Sends a request that changes no live row. A running resharding may make it fail. */
    private boolean operate(String path, Map<String, ?> members) throws IOException {
        ApiResponse response = post(path, members);
        assertThat(response.status())
                .as("%s of %s: %s", path, name, response)
                .isIn(200, 409, 503, 504);
        refreshTable();
        return response.status() == 200;
    }

    private void takeSnapshot() throws IOException {
        String path = name.toString().replace('/', '-') + "-" + random.nextLong(Long.MAX_VALUE);
        if (operate("/snapshot_collection", Map.of("snapshot_path", path)))
            snapshots.add(new Snapshot(path, history.latest()));
    }

    private void load(Snapshot snapshot) throws IOException {
        boolean loaded =
                change(
                        "/restore_collection",
                        Map.of("snapshot_path", snapshot.path(), "overwrite", true),
                        groups -> {
                            history = history.load(snapshot.contents(), groups);
                            return history.loadedStates();
                        });
        if (loaded) counter.accept(RestoreDriver.Event.SNAPSHOT_LOADED);
    }

    private void upsert(List<Long> ids) throws IOException {
        long writer = ++writes;
        write(
                "/upsert",
                Map.of(
                        "ids",
                        ids,
                        "vectors",
                        Collections.nCopies(ids.size(), List.of(writer, 1L)),
                        "fields",
                        Collections.nCopies(ids.size(), Map.of("writer", writer))),
                ids,
                writer);
    }

    private void write(String path, Map<String, ?> members, List<Long> ids, @Nullable Long value)
            throws IOException {
        boolean written =
                change(
                        path,
                        members,
                        groups ->
                                ids.stream()
                                        .map(id -> history.write(id, value, groups.apply(id)))
                                        .toList());
        assertThat(written).as("%s of %s has no conflict", path, name).isTrue();
        counter.accept(RestoreDriver.Event.WRITE);
    }

    /** Adds a request to the history, given the groups that may have applied it to each id. */
    private interface Recorder {
        List<CollectionHistory.State<Long>> record(Function<Long, Set<ShardGroupId>> groups);
    }

    /** Returns false after a conflict, which must have changed nothing. */
    private boolean change(String path, Map<String, ?> members, Recorder recorder)
            throws IOException {
        List<ShardGroupId> before = table;
        // A switch can happen during the request.
        Function<Long, Set<ShardGroupId>> groups =
                id -> Set.copyOf(List.of(groupOf(before, id), groupOf(table, id)));
        try {
            ApiResponse response = post(path, members);
            long time = System.currentTimeMillis();
            if (response.status() == 409) return false;
            requireSuccess(path, response);
            refreshTable();
            recorder.record(groups).forEach(state -> state.acknowledge(time));
            return true;
        } catch (IOException unknownOutcome) {
            recorder.record(groups);
            throw unknownOutcome;
        }
    }

    private void refreshTable() throws IOException {
        List<ShardGroupId> current = readTable();
        if (!current.equals(table)) counter.accept(RestoreDriver.Event.TABLE_SWITCHED);
        table = current;
    }

    private List<ShardGroupId> readTable() throws IOException {
        ApiResponse response = post("/get_collection_config", Map.of());
        requireSuccess("/get_collection_config", response);
        return response.params()
                .at("/config/bucket_to_group")
                .valueStream()
                .map(group -> new ShardGroupId(group.asString()))
                .toList();
    }

    private static void requireSuccess(String path, ApiResponse response) throws IOException {
        if (response.status() == 503 || response.status() == 504)
            throw new IOException(path + " returned " + response);
        response.orFail(path);
    }

    private ShardGroupId groupOf(List<ShardGroupId> buckets, long id) {
        return buckets.get(new BucketHash(name, buckets.size()).bucketOf(id));
    }

    private List<Long> someIds() {
        return random.longs(1 + random.nextInt(8), 0, IDS.size()).distinct().boxed().toList();
    }

    private int anyWidth() {
        return 1 + random.nextInt(RestoreDriver.GROUPS);
    }

    private ApiResponse post(String path, Map<String, ?> members) throws IOException {
        return api.post(path, body(members));
    }

    private Map<String, ?> body(Map<String, ?> members) {
        return RequestBodies.merge(
                Map.of("database_name", name.database(), "collection_name", name.collection()),
                members);
    }
}
