package io.lynse.query.logql;

import io.lynse.events.model.LogEvent;
import io.lynse.events.model.PushedLabels;
import io.lynse.query.aggregate.Aggregation;
import io.lynse.query.command.Bin;
import io.lynse.query.expression.Buckets;
import io.lynse.query.logql.label.StoredLabel;
import io.lynse.query.logql.pipeline.LabelUse;
import io.lynse.query.logql.pipeline.LogSelection;
import io.lynse.query.plan.QueryPlan;
import io.lynse.query.plan.ShardStep;
import io.lynse.query.source.LabelCounts;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Span;
import io.lynse.query.transform.ChunkFilter;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;

/**
 * An aggregation that reads only labels, time buckets and the sizes of lines.
 *
 * @param matchers the filters that every label set decides
 * @param filters the other filters
 * @param uncertain the labels that can also come from metadata or from the line
 * @param keyLabels the labels that the groups depend on, or null for all stream labels
 * @param bin the buckets of a {@code bin} command
 * @param needsOnlyKeys see {@link LogQl#KEYS_ONLY}
 */
public record LabelQuery(
        List<ChunkFilter> matchers,
        List<ChunkFilter> filters,
        List<StoredLabel> uncertain,
        @Nullable List<StoredLabel> keyLabels,
        @Nullable Span bin,
        boolean needsOnlyKeys) {
    /** Returns null for any other aggregation. */
    public static @Nullable LabelQuery of(QueryPlan plan) {
        Aggregation aggregation = ((ShardStep.Aggregate) plan.shardStep()).aggregation();
        var analysis = new Analysis();
        for (Stage stage : plan.pipeline().stages()) {
            if (!(stage instanceof RowStage rowStage)) break;
            if (!analysis.add(rowStage)) return null;
        }
        return analysis.finish(aggregation);
    }

    boolean readsLevels() {
        return uncertain.stream().anyMatch(label -> LabelCounts.LEVELS.contains(label.name()));
    }

    /** Returns a value that is equal for the times of one group. These times are contiguous. */
    @Nullable Object paneAt(Aggregation aggregation, long timeNanos) {
        return bin == null
                ? aggregation.firstKeyAt(timeNanos)
                : (Object) Buckets.index(timeNanos, bin);
    }

    private static final class Analysis {
        private final List<ChunkFilter> matchers = new ArrayList<>();
        private final List<ChunkFilter> filters = new ArrayList<>();
        private final Set<StoredLabel> labels = new LinkedHashSet<>();
        private final List<StoredLabel> keyLabels = new ArrayList<>();
        private LabelUse outputUse = new LabelUse(List.of(), false, null);
        private Predicate<String> isOutput = _ -> false;
        private @Nullable Bin bin;
        private boolean isLogQl;

        boolean add(RowStage stage) {
            if (stage instanceof Bin next && bin == null) {
                bin = next;
                return next.field().equals(LogEvent.TIME)
                        && !isOutput.test(LogEvent.TIME)
                        && !isOutput.test(next.target());
            }
            LabelUse use = LogSelection.labelUse(stage);
            if (use == null) return false;
            isLogQl = true;
            labels.addAll(use.labels());
            ChunkFilter filter = stage.chunkFilter();
            if (filter == null) {
                outputUse = use;
                isOutput = stage::mayWrite;
                keyLabels.addAll(use.labels());
            } else if (use.labels().stream().allMatch(StoredLabel::followsFromLabelSet)) {
                matchers.add(filter);
            } else {
                filters.add(filter);
            }
            return true;
        }

        @Nullable LabelQuery finish(Aggregation aggregation) {
            if (!(isLogQl || aggregation.hasPanes())
                    || !aggregation.onlyAdds()
                    || (bin != null && aggregation.isTimechart())) return null;
            List<String> keys = aggregation.keys();
            for (String key : keys.subList(aggregation.isTimechart() ? 1 : 0, keys.size())) {
                if (aggregation.derivedKey(key) instanceof StoredLabel label) keyLabels.add(label);
                else if (!isKnownKey(key)) return null;
            }
            boolean needsOnlyKeys = needsOnlyKeys(aggregation);
            if (!needsOnlyKeys && !aggregation.acceptsTotals(outputUse.sizeField())) return null;
            labels.addAll(keyLabels);
            labels.removeIf(StoredLabel::followsFromLabelSet);
            return new LabelQuery(
                    matchers,
                    filters,
                    List.copyOf(labels),
                    outputUse.readsStreamLabels() ? null : keyLabels,
                    bin == null ? null : bin.span(),
                    needsOnlyKeys);
        }

        private boolean isKnownKey(String key) {
            return !key.equals(outputUse.sizeField())
                    && (isOutput.test(key)
                            || key.equals(PushedLabels.LABELS)
                            || (bin != null && key.equals(bin.target())));
        }

        /** A user can also group by a label with the name of the marker. */
        private boolean needsOnlyKeys(Aggregation aggregation) {
            return isOutput.test(LogQl.KEYS_ONLY)
                    && bin == null
                    && !aggregation.isTimechart()
                    && Collections.disjoint(
                            aggregation.reads(), List.of(LogQl.KEYS_ONLY, LogEvent.RAW));
        }
    }
}
