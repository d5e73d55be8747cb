package io.lynse.tests.oracle;

import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;

import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * What a restore reports to the operator.
 *
 * @param completeUntil each group's time, in the unit of the history; a group that starts empty has
 *     none
 * @param missing the lines of {@code restore.missing}
 * @param lossAccepted whether the restore ran with {@code --accept-data-loss}
 */
public record RestoreReport(
        Map<ShardGroupId, Long> completeUntil, List<String> missing, boolean lossAccepted) {

    public RestoreReport {
        completeUntil = Map.copyOf(completeUntil);
        missing = List.copyOf(missing);
    }

    public long timeOf(ShardGroupId group) {
        return completeUntil.getOrDefault(group, Long.MIN_VALUE);
    }

    public boolean names(CollectionName collection) {
        var name = Pattern.compile("\\b" + Pattern.quote(collection.toString()) + "\\b");
        return missing.stream().anyMatch(name.asPredicate());
    }
}
