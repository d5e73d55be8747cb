package io.lynse.tests.restore.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.objectstore.layout.BucketReader;
import io.lynse.objectstore.store.ObjectStore;
import io.lynse.testkit.http.Api;
import io.lynse.testkit.http.ApiResponse;
import io.lynse.testkit.process.EqualCluster;
import io.lynse.testkit.process.LynseProcess;
import io.lynse.testkit.process.Node;
import io.lynse.testkit.process.Repository;
import io.lynse.tests.oracle.CollectionHistory;
import io.lynse.tests.oracle.RestoreOracle;
import io.lynse.tests.oracle.RestoreReport;

import org.springframework.util.FileSystemUtils;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;

/**
 * Runs seeds of the restore oracle on one equal node. A seed runs clients and faults, kills and
 * wipes the node, and restores it. The restored node serves the next seed, which saves a start.
 *
 * <p>A seed fixes the requests and the faults, but not their timing.
 */
public final class RestoreDriver implements AutoCloseable {

    /** The events that a run counts. */
    public enum Event {
        WRITE,
        TABLE_SWITCHED,
        SNAPSHOT_LOADED,
        DROP_NAMED,
        METADATA_ROLLED_BACK,
        BACKUP_RESTORED,
        NEWEST_STATE_RESTORED,
        OBJECTS_CORRUPTED,
        OBJECTS_VANISHED,
        CONSENT_REQUIRED,
        COLLECTION_NAMED,
        COLLECTION_READ
    }

    static final int GROUPS = 3;
    private static final int COLLECTIONS = 3;
    private static final Duration TIMEOUT = Duration.ofMinutes(3);

    /** Exceeds the retry interval of uploads. No check depends on their completion. */
    private static final Duration UPLOAD_PAUSE = Duration.ofSeconds(6);

    private static final String ACCEPT_DATA_LOSS = "--accept-data-loss";

    private interface Step {
        void run() throws IOException, InterruptedException;
    }

    private record Backup(String name, long startMillis) {}

    private final FaultyStore store;
    private final Node template;
    private final Api api;
    private final Map<Event, Integer> counts = new ConcurrentSkipListMap<>();
    private Node node;

    /** Configures the node. The store must be empty. */
    public RestoreDriver(String test, FaultyStore store) throws IOException {
        this.store = store;
        template =
                new EqualCluster(test, 1, GROUPS, "--storage-upload-interval=1s")
                        .withStore(store.environment())
                        .node(0);
        api = template.api();
        node = template;
    }

    public void start() throws IOException {
        node.start().awaitReady();
    }

    public Map<Event, Integer> counts() {
        return counts;
    }

    /** Runs one seed, and throws if the restore breaks a promise. */
    public void run(long seed) throws Exception {
        var random = new SplittableRandom(seed);
        String database = "seed" + seed;
        EqualCluster.awaitHealthy(node, 1);
        boolean rollsBack = seed % 8 == 3;
        if (rollsBack) copyMetadata();
        List<CollectionWorkload> workloads = createCollections(database, random);
        var migration = new AliasMigration(api, database, new SplittableRandom(seed));
        migration.prepare();
        String cluster = api.clusterInfo().path("cluster_id").asString();
        if (seed % 2 == 0) deleteUploadedFiles(cluster, new SplittableRandom(seed));
        var backups = new ArrayList<>(List.of(backUp(database).orElseThrow()));
        deleteOtherClusters(cluster);
        List<String> prefixes = uploadPrefixes(cluster);
        List<String> baseline = restorePoints(store.objects(), BucketLayout.clusterPrefix(cluster));

        store.injectTransientFaults(seed);
        // Few backups finish before a random kill, so some seeds wait for one.
        boolean awaitsBackup = seed % 4 == 0;
        Step lastStep = () -> migrate(migration, prefixes, seed);
        backups.addAll(
                runUntilKilled(database, workloads, prefixes, awaitsBackup, lastStep, random));
        if (rollsBack) runWithOldMetadata(cluster, database, workloads);
        store.heal();

        store.injectTransientFaults(~seed);
        RestoreReport report;
        if (awaitsBackup || (backups.size() > 1 && random.nextBoolean())) {
            report = restore("--restore-from-backup=" + backups.getLast().name());
            RestoreOracle.checkBackup(report, backups.getLast().startMillis());
            count(Event.BACKUP_RESTORED);
        } else {
            if (random.nextInt(3) == 0) corruptNewest(pick(prefixes, random), baseline, random);
            report = restore("--restore-from-bucket");
            count(Event.NEWEST_STATE_RESTORED);
        }
        System.out.println("  " + report);
        check(report, workloads, backups.getFirst());
        JsonNode dropped =
                api.get("/api/v1/cluster/status").json().findPath("restore").path("dropped");
        System.out.println("  dropped: " + dropped);
        if (!dropped.isEmpty()) count(Event.DROP_NAMED);
        migration.check(report, dropped.toString(), TIMEOUT);
        store.heal();
        api.callWithRetry("/drop_database", Map.of("database_name", database));
        for (JsonNode problem : unknownShards()) {
            String subject = problem.path("subject").asString();
            int slash = subject.indexOf('/');
            api.callWithRetry(
                    "/cluster/discard-shard",
                    Map.of(
                            "group",
                            subject.substring(0, slash),
                            "collection_id",
                            Long.parseLong(subject.substring(slash + 1)),
                            "accept_data_loss",
                            true));
        }
    }

    /** In every fourth seed, only the metadata's uploads can include the drop. */
    private void migrate(AliasMigration migration, List<String> prefixes, long seed)
            throws IOException, InterruptedException {
        boolean groupsUpload = seed % 4 != 1;
        if (!groupsUpload) {
            store.heal();
            for (String group : prefixes.subList(1, prefixes.size())) store.failUploads(group);
        }
        migration.run(groupsUpload);
        Thread.sleep(
                groupsUpload
                        ? new SplittableRandom(seed).nextLong(UPLOAD_PAUSE.toMillis() / 4)
                        : UPLOAD_PAUSE.toMillis());
    }

    private void copyMetadata() throws IOException {
        node.stop();
        FileSystemUtils.copyRecursively(node.dataDirectory().resolve("metadata"), metadataCopy());
        node = template.start().awaitReady();
        EqualCluster.awaitHealthy(node, 1);
    }

    private Path metadataCopy() {
        return node.dataDirectory().resolveSibling("metadata-copy");
    }

    /**
     * Runs the node with metadata from before the seed, and without a cache. The groups keep
     * uploading, so the restore shows any row that the node deletes.
     */
    private void runWithOldMetadata(
            String cluster, String database, List<CollectionWorkload> workloads)
            throws IOException, InterruptedException {
        Path metadata = node.dataDirectory().resolve("metadata");
        Repository.deleteAll(metadata);
        Files.move(metadataCopy(), metadata);
        Files.delete(node.dataDirectory().resolve("cluster_state.cache.json"));
        store.heal();
        store.failUploads(BucketLayout.imagesPrefix(cluster));
        node = template.start().awaitReady();
        api.callWithRetry("/create_database", Map.of("database_name", database));
        api.callWithRetry("/drop_database", Map.of("database_name", database));
        for (CollectionWorkload workload : workloads)
            await("a report of " + workload.name)
                    .atMost(TIMEOUT)
                    .until(() -> unknownShards().toString().contains(workload.name.toString()));
        Thread.sleep(UPLOAD_PAUSE);
        node.kill();
        count(Event.METADATA_ROLLED_BACK);
    }

    private List<JsonNode> unknownShards() throws IOException {
        return api.get("/api/v1/cluster/health")
                .json()
                .findPath("problems")
                .valueStream()
                .filter(problem -> problem.path("code").asString().equals("shard_unknown"))
                .toList();
    }

    private List<CollectionWorkload> createCollections(String database, SplittableRandom random)
            throws IOException {
        api.callWithRetry("/create_database", Map.of("database_name", database));
        var workloads = new ArrayList<CollectionWorkload>();
        for (int i = 0; i < COLLECTIONS; i++) {
            workloads.add(
                    new CollectionWorkload(
                            api,
                            new CollectionName(database, "c" + i),
                            random.split(),
                            this::count));
            workloads.getLast().create();
        }
        return workloads;
    }

    /** Returns the backups that completed before the kill. */
    private List<Backup> runUntilKilled(
            String database,
            List<CollectionWorkload> workloads,
            List<String> prefixes,
            boolean awaitsBackup,
            Step lastStep,
            SplittableRandom random)
            throws Exception {
        var clients = new ArrayList<Future<?>>();
        var attempts = new ArrayList<Future<Optional<Backup>>>();
        try (var executor = Executors.newVirtualThreadPerTaskExecutor()) {
            try {
                for (CollectionWorkload workload : workloads)
                    clients.add(
                            executor.submit(() -> {
                                workload.run();
                                return workload;
                            }));
                for (int step = random.nextInt(4, 9); step > 0; step--) {
                    String name = database + "-" + step;
                    switch (random.nextInt(8)) {
                        case 0, 1 -> store.failUploads(pick(prefixes, random));
                        case 2 -> store.heal();
                        case 3, 4 -> attempts.add(executor.submit(() -> backUp(name)));
                        case 5 -> store.imposeQuota(name.hashCode());
                        default -> {}
                    }
                    Thread.sleep((long) store.slowdown() * random.nextInt(300, 1_500));
                }
                if (awaitsBackup) {
                    store.heal();
                    await("a backup under load")
                            .atMost(TIMEOUT)
                            .until(() -> {
                                String name = database + "-last-" + attempts.size();
                                attempts.add(executor.submit(() -> backUp(name)));
                                return attempts.getLast().get().isPresent();
                            });
                }
                lastStep.run();
                assertThat(node.isAlive()).as("the node runs until it is killed").isTrue();
            } finally {
                node.kill();
            }
        }
        for (Future<?> client : clients) client.get();
        var backups = new ArrayList<Backup>();
        for (Future<Optional<Backup>> attempt : attempts) attempt.get().ifPresent(backups::add);
        return backups;
    }

    /** Returns empty if the backup fails, is refused, or is interrupted by the kill. */
    private Optional<Backup> backUp(String name) {
        var backup = new Backup(name, System.currentTimeMillis());
        try {
            ApiResponse response = api.post("/cluster/backup/create", Map.of("name", name));
            while (response.params().path("state").asString("").equals("running"))
                response =
                        api.post(
                                "/cluster/backup/progress",
                                Map.of("job", response.params().path("job").asString()));
            if (response.params().path("state").asString("").equals("done"))
                return Optional.of(backup);
            System.out.printf("  backup %s returned %s%n", name, response);
        } catch (IOException killed) {
            System.out.printf("  backup %s was interrupted: %s%n", name, killed);
        }
        return Optional.empty();
    }

    // ---- the store

    /** Returns the keys of the manifests and images below a prefix, oldest first. */
    static List<String> restorePoints(ObjectStore objects, String prefix) {
        return objects.list(prefix).stream()
                .map(ObjectStore.ObjectInfo::key)
                .filter(key -> key.matches(".*/(manifests|images)/\\d+"))
                .toList();
    }

    private List<String> uploadPrefixes(String cluster) {
        var prefixes = new ArrayList<>(List.of(BucketLayout.imagesPrefix(cluster)));
        for (ShardGroupId group : new BucketReader(store.objects()).groups(cluster))
            prefixes.add(BucketLayout.groupPrefix(cluster, group));
        return prefixes;
    }

    /** Leaves one history in the store. Without log blocks, a cluster does not need its source. */
    private void deleteOtherClusters(String cluster) {
        for (ObjectStore.ObjectInfo object : store.objects().list("")) {
            if (!object.key().startsWith(BucketLayout.clusterPrefix(cluster)))
                store.objects().delete(object.key());
        }
    }

    /** Deletes checkpoint files of the running node, which must upload them again for a backup. */
    private void deleteUploadedFiles(String cluster, SplittableRandom random) {
        assertThat(backUp("before-deletion")).isPresent();
        store.objects().delete(BucketLayout.backup(cluster, "before-deletion"));
        for (ObjectStore.ObjectInfo object :
                store.objects().list(BucketLayout.groupsPrefix(cluster))) {
            if (object.key().matches(".*/(manifests|claims)/.*") || random.nextBoolean()) continue;
            store.objects().delete(object.key());
            count(Event.OBJECTS_VANISHED);
        }
    }

    /** Makes a group or the metadata fall back to an earlier state of this seed. */
    private void corruptNewest(String prefix, List<String> baseline, SplittableRandom random) {
        var keys = new ArrayList<>(restorePoints(store.objects(), prefix));
        keys.removeAll(baseline);
        if (keys.isEmpty()) return;
        for (String key : keys.subList(random.nextInt(keys.size()), keys.size()))
            store.objects().put(key, new byte[64]);
        count(Event.OBJECTS_CORRUPTED);
    }

    // ---- the restore

    /** Like an operator, this accepts a loss only after the restore has asked for that. */
    private RestoreReport restore(String source) throws IOException {
        Repository.deleteAll(node.dataDirectory());
        int logStart = node.output().length();
        node = template.withFlags(source).start();
        await().atMost(TIMEOUT).until(() -> !node.isAlive() || LynseProcess.isReady(api));
        boolean refused = !node.isAlive();
        if (refused) {
            assertThat(node.output().substring(logStart)).contains(ACCEPT_DATA_LOSS);
            count(Event.CONSENT_REQUIRED);
            node = template.withFlags(source, ACCEPT_DATA_LOSS).start().awaitReady();
        }
        JsonNode report =
                EqualCluster.awaitStatus(
                                node,
                                status ->
                                        status.at("/restore/state").asString("").equals("complete"))
                        .path("restore");
        var times = new HashMap<ShardGroupId, Long>();
        for (JsonNode group : report.path("groups")) {
            times.put(
                    new ShardGroupId(group.path("group").asString()),
                    Instant.parse(group.path("complete_until").asString()).toEpochMilli());
        }
        return new RestoreReport(
                times,
                report.path("missing").valueStream().map(JsonNode::asString).toList(),
                refused);
    }

    /** Checks the first reads, and again after the cluster has resumed its reshardings. */
    private void check(RestoreReport report, List<CollectionWorkload> workloads, Backup baseline)
            throws IOException {
        for (CollectionWorkload workload : workloads)
            workload.read().ifPresent(rows -> checkRows(report, workload, rows, baseline));
        for (CollectionWorkload workload : workloads) {
            if (report.names(workload.name)) {
                count(Event.COLLECTION_NAMED);
            } else {
                // The cluster may first have to copy a shard again.
                await("reads of " + workload.name)
                        .atMost(TIMEOUT)
                        .pollDelay(Duration.ZERO)
                        .until(workload::read, Optional::isPresent);
            }
            await().atMost(TIMEOUT).pollDelay(Duration.ZERO).until(() -> !isCopying(workload.name));
            await("reads of, or a health problem for " + workload.name)
                    .atMost(TIMEOUT)
                    .pollDelay(Duration.ZERO)
                    .until(() -> checkReadOrProblem(report, workload, baseline));
        }
    }

    /** Returns false if the reads fail, but the health does not name the collection yet. */
    private boolean checkReadOrProblem(
            RestoreReport report, CollectionWorkload workload, Backup baseline) throws IOException {
        Optional<Map<Long, Long>> rows = workload.read();
        if (rows.isPresent()) {
            checkRows(report, workload, rows.get(), baseline);
            count(Event.COLLECTION_READ);
            return true;
        }
        RestoreOracle.check(report, workload.name, workload.history(), List.of(), Map.of());
        return api.get("/api/v1/cluster/health")
                .json()
                .findPath("problems")
                .toString()
                .contains(workload.name.toString());
    }

    private static void checkRows(
            RestoreReport report,
            CollectionWorkload workload,
            Map<Long, Long> rows,
            Backup baseline) {
        System.out.printf("  %s has %d rows%n", workload.name, rows.size());
        CollectionHistory<Long, Long> history = workload.history();
        RestoreOracle.check(report, workload.name, history, history.keys(), rows);
        // No fault touches the first backup's objects, so no reported time excuses an earlier loss.
        history.require(RestoreOracle.BACKUP, history.keys(), rows, _ -> baseline.startMillis());
    }

    private boolean isCopying(CollectionName name) throws IOException {
        return api.get("/cluster/reshard")
                .orFail("/cluster/reshard")
                .params()
                .path("reshardings")
                .valueStream()
                .filter(each -> each.path("collection_name").asString().equals(name.collection()))
                .anyMatch(each ->
                        !each.path("switched").asBoolean()
                                && each.path("last_error").asString("").isEmpty());
    }

    private void count(Event event) {
        counts.merge(event, 1, Integer::sum);
    }

    private static String pick(List<String> items, SplittableRandom random) {
        return items.get(random.nextInt(items.size()));
    }

    @Override
    public void close() {
        node.close();
    }
}
