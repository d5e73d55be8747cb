package io.lynse.coordinator.reshard;

import io.lynse.backend.health.HealthCode;
import io.lynse.backend.health.HealthProblem;
import io.lynse.backend.health.HealthReport;
import io.lynse.coordinator.collection.WidthPolicy;
import io.lynse.coordinator.reshard.ReshardingLoop.Status;
import io.lynse.coordinator.reshard.ReshardingRun.Stage;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/**
 * Describes the running reshardings, and the collections that would gain from one. Only the leader
 * knows the progress and the errors. Another coordinator reports the phase in its metadata.
 */
public final class ReshardingOverview {
    /** One or two failed runs are the normal result of a failover. */
    private static final int FAILURES_MIN = 3;

    private static final int SUGGESTIONS_MAX = 10;

    private record Suggestion(CollectionImage collection, long rows, int shards) {}

    private final Function<CollectionId, Optional<Status>> statusByOrigin;
    private final RowCounts rowCounts;

    public ReshardingOverview(
            Function<CollectionId, Optional<Status>> statusByOrigin, RowCounts rowCounts) {
        this.statusByOrigin = statusByOrigin;
        this.rowCounts = rowCounts;
    }

    /** Makes the next description count the rows again, for a resharding that has just started. */
    public void expireRowCounts() {
        rowCounts.expire();
    }

    /** Returns the collections that have a resharding. */
    public static List<CollectionImage> running(ClusterImage image) {
        return image.catalog().resharding().stream()
                .filter(collection -> !collection.name().isHidden())
                .filter(collection -> !collection.keepsReplacedGeneration())
                .toList();
    }

    /** Adds the keys {@code reshardings} and {@code reshard_suggestions} to the cluster status. */
    public void addTo(Map<String, Object> status, ClusterImage image) {
        status.put("reshardings", describe(image));
        status.put("reshard_suggestions", suggestions(image));
    }

    /** Returns the JSON of the running reshardings. */
    public List<Map<String, @Nullable Object>> describe(ClusterImage image) {
        List<CollectionImage> running = running(image);
        Map<CollectionId, Long> rows = running.isEmpty() ? Map.of() : rowCounts.get();
        return running.stream().map(each -> describe(each, rows.get(each.id()))).toList();
    }

    private Map<String, @Nullable Object> describe(
            CollectionImage collection, @Nullable Long rows) {
        Resharding resharding = collection.requireResharding();
        Status status = statusByOrigin.apply(collection.origin()).orElse(null);
        Stage stage = stage(resharding, status == null ? null : status.progress().stage());
        Long done =
                status == null || resharding.isSwitched() ? null : status.progress().rowsCompared();
        Map<String, @Nullable Object> json = names(collection);
        json.put("from_shards", resharding.source().table().groups().size());
        json.put("to_shards", resharding.target().table().groups().size());
        json.put("groups", targetGroups(resharding));
        json.put("stage", stage.name().toLowerCase(Locale.ROOT));
        json.put("switched", resharding.isSwitched());
        json.put("rows_done", done);
        // The cached count can be older than the progress.
        json.put("rows_total", rows != null && done != null && done > rows ? done : rows);
        json.put("last_error", status == null ? "" : status.lastError());
        return json;
    }

    /** The metadata has priority, because a run reports its stage only after its next step. */
    private static Stage stage(Resharding resharding, @Nullable Stage reported) {
        return switch (resharding.phase()) {
            case COPYING -> reported == null ? Stage.COPYING : reported;
            case SEALING -> Stage.SWITCHING;
            case CANCELLING -> Stage.CANCELLING;
            case SWITCHED -> Stage.UPLOADING;
            case UPLOADED ->
                    reported == null || reported == Stage.GRACE_PERIOD
                            ? Stage.GRACE_PERIOD
                            : Stage.UPLOADING;
        };
    }

    /** Returns the JSON of the largest collections that would gain from more shards. */
    private List<Map<String, @Nullable Object>> suggestions(ClusterImage image) {
        int shardsMax = WidthPolicy.usefulShardsMax(image);
        List<CollectionImage> narrow =
                image.visibleCollections().stream()
                        .filter(collection -> WidthPolicy.isNarrow(collection, shardsMax))
                        .toList();
        Map<CollectionId, Long> counts = narrow.isEmpty() ? Map.of() : rowCounts.get();
        var suggestions = new ArrayList<Suggestion>();
        for (CollectionImage collection : narrow) {
            long rows = counts.getOrDefault(collection.id(), 0L);
            WidthPolicy.suggest(collection, rows, shardsMax)
                    .ifPresent(shards -> suggestions.add(new Suggestion(collection, rows, shards)));
        }
        return suggestions.stream()
                .sorted(Comparator.comparingLong(Suggestion::rows).reversed())
                .limit(SUGGESTIONS_MAX)
                .map(ReshardingOverview::describe)
                .toList();
    }

    private static Map<String, @Nullable Object> describe(Suggestion suggestion) {
        CollectionImage collection = suggestion.collection();
        Map<String, @Nullable Object> json = names(collection);
        json.put("rows", suggestion.rows());
        json.put("from_shards", collection.table().groups().size());
        json.put("to_shards", suggestion.shards());
        json.put(
                "command",
                ReshardCommandLine.of(collection.name(), "--shards " + suggestion.shards()));
        return json;
    }

    /** Returns one problem for each resharding whose runs keep failing on this leader. */
    public List<HealthProblem> problems(ClusterImage image) {
        var problems = new ArrayList<HealthProblem>();
        for (CollectionImage collection : running(image)) {
            statusByOrigin
                    .apply(collection.origin())
                    .filter(each -> each.failures() >= FAILURES_MIN && !each.lastError().isEmpty())
                    .ifPresent(status -> problems.add(problem(collection, status)));
        }
        return problems;
    }

    /** Returns the report with the {@link #problems}. */
    public HealthReport addProblems(HealthReport report, ClusterImage image) {
        var problems = new ArrayList<>(report.problems());
        problems.addAll(problems(image));
        return HealthReport.of(report.status() == HealthReport.Overall.DOWN, problems);
    }

    private static HealthProblem problem(CollectionImage collection, Status status) {
        Resharding resharding = collection.requireResharding();
        boolean cancellable =
                !resharding.isSwitched() && resharding.phase() != Resharding.Phase.CANCELLING;
        HealthProblem problem =
                HealthProblem.of(
                        HealthCode.RESHARDING_FAILING,
                        HealthProblem.Level.WARNING,
                        collection.name().toString(),
                        targetGroups(resharding),
                        "The resharding of %s has failed %d times: %s"
                                .formatted(
                                        collection.name(), status.failures(), status.lastError()),
                        "Remove the cause, and the resharding continues by itself");
        return cancellable
                ? problem.withLastResort(
                        "Otherwise, cancel the resharding",
                        ReshardCommandLine.of(collection.name(), "--cancel"))
                : problem;
    }

    private static List<String> targetGroups(Resharding resharding) {
        return resharding.target().table().groups().stream().map(ShardGroupId::value).toList();
    }

    private static Map<String, @Nullable Object> names(CollectionImage collection) {
        var json = new LinkedHashMap<String, @Nullable Object>();
        json.put("database_name", collection.name().database());
        json.put("collection_name", collection.name().collection());
        return json;
    }
}
