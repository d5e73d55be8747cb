package io.lynse.tests.restore.oracle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.lynse.model.collection.CollectionName;
import io.lynse.testkit.http.Api;
import io.lynse.tests.oracle.RestoreOracle;
import io.lynse.tests.oracle.RestoreReport;

import tools.jackson.databind.JsonNode;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;

/** Replaces a collection: fills its successor, switches their alias, and drops the old one. */
final class AliasMigration {
    private final Api api;
    private final String database;
    private final CollectionWorkload old;
    private final CollectionWorkload successor;
    private boolean dropMayBeStored;

    AliasMigration(Api api, String database, SplittableRandom random) {
        this.api = api;
        this.database = database;
        old = new CollectionWorkload(api, new CollectionName(database, "v1"), random, _ -> {});
        successor =
                new CollectionWorkload(api, new CollectionName(database, "v2"), random, _ -> {});
    }

    void prepare() throws IOException {
        old.fill();
        pointAliasAt(old);
    }

    /**
     * @param groupsUpload false if no checkpoint can have the drop, so a restore must undo it
     */
    void run(boolean groupsUpload) throws IOException {
        successor.fill();
        pointAliasAt(successor);
        dropMayBeStored = groupsUpload;
        api.callWithRetry(
                "/drop_collection",
                Map.of("database_name", database, "collection_name", old.name.collection()));
    }

    /**
     * Checks both collections and the alias after a restore.
     *
     * @param dropped the text of {@code restore.dropped}
     */
    void check(RestoreReport report, String dropped, Duration timeout) throws IOException {
        var inDatabase = Map.of("database_name", database);
        List<String> listed =
                api.call("/show_collections", inDatabase)
                        .path("collections")
                        .valueStream()
                        .map(JsonNode::asString)
                        .toList();
        assertThat(listed)
                .as("the alias has a collection")
                .contains(api.call("/list_aliases", inDatabase).at("/aliases/current").asString());
        if (listed.contains(successor.name.collection())) checkRows(report, successor, timeout);

        boolean named = dropped.contains(old.name.toString());
        if (!dropMayBeStored || (listed.contains(old.name.collection()) && !named))
            checkRows(report, old, timeout);
        else old.read().ifPresent(rows -> assertThat(rows).isEqualTo(old.history().latest()));
    }

    private static void checkRows(
            RestoreReport report, CollectionWorkload workload, Duration timeout) {
        Map<Long, Long> rows =
                await("reads of " + workload.name)
                        .atMost(timeout)
                        .until(workload::read, Optional::isPresent)
                        .orElseThrow();
        RestoreOracle.check(
                report, workload.name, workload.history(), workload.history().keys(), rows);
    }

    private void pointAliasAt(CollectionWorkload target) throws IOException {
        api.callWithRetry(
                "/change_aliases",
                Map.of(
                        "database_name",
                        database,
                        "actions",
                        List.of(
                                Map.of(
                                        "action",
                                        "create",
                                        "alias_name",
                                        "current",
                                        "collection_name",
                                        target.name.collection()))));
    }
}
