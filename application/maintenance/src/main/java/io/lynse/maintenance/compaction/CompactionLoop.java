package io.lynse.maintenance.compaction;

import io.lynse.backend.CatalogOperations;
import io.lynse.backend.MaintenanceOperations;
import io.lynse.backend.ReadOperations;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.ReadContext;
import io.lynse.task.PeriodicTask;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Periodically applies {@link CompactionPolicy} to the collections that have the property {@code
 * auto_compact}. It compacts one collection at a time, and reads only those that have deleted rows.
 * Each round begins with {@link RowExpiry}, which can pause the compaction of a collection. The
 * loop also removes the hidden collections of interrupted loads.
 */
public final class CompactionLoop implements AutoCloseable {

    private static final Logger log = LoggerFactory.getLogger(CompactionLoop.class);

    private static final Duration STATS_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration SURVEY_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CLEANUP_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration COMPACTION_TIMEOUT = Duration.ofMinutes(1);

    /** The work that precedes the compactions of a round. */
    public interface Step {
        /**
         * Runs the step once.
         *
         * @param mayWrite must be checked before each write
         */
        void run(List<CollectionInfo> collections, BooleanSupplier mayWrite);

        /** Replaces {@link #run} while this process must not change collections. */
        void pause();

        /** Returns whether the deleted rows of a collection must stay restorable for now. */
        boolean holdsDeletedRows(CollectionName name);
    }

    private final CatalogOperations catalog;
    private final ReadOperations reads;
    private final MaintenanceOperations maintenance;
    private final CollectionSurvey survey;
    private final Step expiry;
    private final BooleanSupplier mayCompact;
    private final PeriodicTask task;

    /** When each collection was first seen with deleted rows. Only the loop's thread uses it. */
    private final Map<CollectionId, Long> deletedSinceNanos = new HashMap<>();

    /**
     * Creates the loop.
     *
     * @param mayCompact returns true only on a standalone node or the leading coordinator, and not
     *     during a load or a snapshot, which a compaction would make fail
     */
    public CompactionLoop(
            CatalogOperations catalog,
            ReadOperations reads,
            MaintenanceOperations maintenance,
            CollectionSurvey survey,
            Step expiry,
            BooleanSupplier mayCompact,
            Duration interval) {
        if (!interval.isPositive()) {
            throw new IllegalArgumentException(
                    "lynse.compaction-interval must be positive: " + interval);
        }
        this.catalog = catalog;
        this.reads = reads;
        this.maintenance = maintenance;
        this.survey = survey;
        this.expiry = expiry;
        this.mayCompact = mayCompact;
        task = new PeriodicTask("lynse-auto-compaction", interval, this::runOnce);
    }

    public void start() {
        task.start();
    }

    private void runOnce() {
        try {
            abandonInterruptedLoads();
            runRound(System.nanoTime());
        } catch (LynseException dropped) {
            log.atDebug()
                    .addKeyValue("reason", dropped.getMessage())
                    .log("automatic compaction could not list the collections");
        }
    }

    private void abandonInterruptedLoads() {
        for (CollectionName hidden : catalog.listLoads()) {
            // The listing precedes this check, so no running load owns a listed collection.
            if (task.isClosed() || !mayCompact.getAsBoolean()) return;
            try {
                catalog.abandonLoad(hidden, Deadline.after(CLEANUP_TIMEOUT));
                log.atInfo().addKeyValue("collection", hidden).log("interrupted load cleaned up");
            } catch (LynseException failed) {
                log.atDebug()
                        .addKeyValue("collection", hidden)
                        .addKeyValue("reason", failed.getMessage())
                        .log("cleanup of an interrupted load failed");
            }
        }
    }

    void runRound(long nowNanos) {
        if (!mayCompact.getAsBoolean()) {
            expiry.pause();
            return;
        }

        List<CollectionInfo> collections =
                catalog.listDatabases().stream()
                        .flatMap(database -> catalog.listCollections(database).stream())
                        .toList();
        expiry.run(collections, () -> !task.isClosed() && mayCompact.getAsBoolean());
        List<CollectionInfo> candidates = findCandidates(collections);
        deletedSinceNanos.keySet().retainAll(idsOf(candidates));
        for (CollectionInfo collection : candidates) {
            if (task.isClosed()) return;
            try {
                check(collection, nowNanos);
            } catch (LynseException failed) {
                // The health monitor reports unavailable groups, and the next round retries.
                log.atDebug()
                        .addKeyValue("database", collection.name().database())
                        .addKeyValue("collection", collection.name().collection())
                        .addKeyValue("reason", failed.getMessage())
                        .log("automatic compaction failed");
            }
        }
    }

    /**
     * A collection that already waits stays a candidate, so that an outage does not restart its
     * wait.
     */
    private List<CollectionInfo> findCandidates(List<CollectionInfo> collections) {
        if (collections.stream().noneMatch(this::autoCompacts)) return List.of();
        Set<CollectionId> reported =
                idsOf(survey.withDeletedRows(collections, Deadline.after(SURVEY_TIMEOUT)));
        return collections.stream()
                .filter(each ->
                        reported.contains(each.id()) || deletedSinceNanos.containsKey(each.id()))
                .toList();
    }

    private boolean autoCompacts(CollectionInfo collection) {
        try {
            return CollectionProperties.autoCompacts(catalog.properties(collection.name()));
        } catch (LynseException dropped) {
            return false;
        }
    }

    private static Set<CollectionId> idsOf(List<CollectionInfo> collections) {
        return collections.stream().map(CollectionInfo::id).collect(Collectors.toSet());
    }

    private void check(CollectionInfo collection, long nowNanos) {
        CollectionName name = collection.name();
        CollectionStats stats =
                isEnabled(name)
                        ? reads.stats(
                                name, false, ReadContext.defaults(), Deadline.after(STATS_TIMEOUT))
                        : null;
        if (stats == null || stats.tombstones() == 0) {
            deletedSinceNanos.remove(collection.id());
            return;
        }
        long sinceNanos = deletedSinceNanos.computeIfAbsent(collection.id(), _ -> nowNanos);
        if (!CompactionPolicy.isDue(
                stats.rows(), stats.tombstones(), Duration.ofNanos(nowNanos - sinceNanos))) return;
        // Both conditions may have changed while the statistics were read.
        if (!mayCompact.getAsBoolean() || !isEnabled(name)) return;
        long removed = maintenance.compact(name, Deadline.after(COMPACTION_TIMEOUT));
        deletedSinceNanos.remove(collection.id());
        log.atInfo()
                .addKeyValue("database", name.database())
                .addKeyValue("collection", name.collection())
                .addKeyValue("rows", removed)
                .log("deleted rows removed by automatic compaction");
    }

    private boolean isEnabled(CollectionName name) {
        return CollectionProperties.autoCompacts(catalog.properties(name))
                && !expiry.holdsDeletedRows(name);
    }

    @Override
    public void close() {
        task.close();
    }
}
