package io.lynse.query.aggregate;

import org.jspecify.annotations.Nullable;

import java.util.Comparator;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Limits the values of an aggregation's last key, which are the series of a chart. The groups of
 * the other values are merged, so that their average or distinct count is that of their rows.
 *
 * @param count the number of series to keep, or 0 for all
 * @param lowest whether to keep the series with the lowest scores instead of the highest
 * @param other the series for the values beyond the limit, or null to drop their groups
 * @param missing the series for null, or null to drop its groups. It is not within the limit.
 */
public record SeriesLimit(
        int count, boolean lowest, @Nullable String other, @Nullable String missing) {
    /** Returns the series to keep. Of equal scores, those that sort first are kept. */
    Set<Object> choose(Map<Object, Double> scores) {
        Comparator<Map.Entry<Object, Double>> byScore = Map.Entry.comparingByValue();
        return scores.entrySet().stream()
                .sorted(
                        (lowest ? byScore : byScore.reversed())
                                .thenComparing(Map.Entry::getKey, GroupValues::compare))
                .limit(count == 0 ? Long.MAX_VALUE : count)
                .map(Map.Entry::getKey)
                .collect(Collectors.toSet());
    }
}
