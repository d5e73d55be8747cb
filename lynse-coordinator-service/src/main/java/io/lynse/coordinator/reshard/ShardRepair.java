package io.lynse.coordinator.reshard;

import io.lynse.coordinator.routing.RowPartition;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.stream.Collectors;

/**
 * Executes a {@link ShardRepairPlan}. It never writes to a complete shard. It stores no progress,
 * and a repeated repair skips the keys that were already copied.
 *
 * @param wanted returns false if the repair must stop
 */
public record ShardRepair(
        GenerationCalls calls,
        CollectionImage collection,
        ShardRepairPlan plan,
        BooleanSupplier wanted) {
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(5);
    private static final int PAGE_KEYS = 4_096;

    /** Returns when the shards are open. */
    public void run() {
        // The copies carry the used ids, so the creation needs no source.
        CollectionImage current = collection.withResharding(null);
        plan.shards().forEach((shard, access) -> calls.create(shard, current, access, nextStep()));
        for (Generation source : plan.sources()) {
            for (KeyKind kind : KeyKind.values()) copy(source, kind);
        }
        var building = new ArrayList<>(plan.shards().keySet());
        while (!building.isEmpty())
            building.removeIf(shard -> calls.buildIndexes(shard, collection, nextStep()));
        // A group drops its old shard once its own shard is open, so this step comes last.
        plan.shards()
                .forEach((shard, access) ->
                        calls.setAccess(
                                shard,
                                new CollectionAccess(Mode.OPEN, access.version() + 1),
                                nextStep()));
    }

    private void copy(Generation source, KeyKind kind) {
        RowId after = null;
        do {
            List<KeyHashes> pages = list(GenerationPart.of(source), kind, after);
            PageDiff diff = PageDiff.between(pages, list(plan.shards().keySet(), kind, after));
            var keys = new ArrayList<>(diff.differing());
            if (!plan.lossless()) {
                // A key that one old shard lacks may belong to another one.
                Set<RowId> listed =
                        pages.stream()
                                .flatMap(page -> page.entries().stream())
                                .map(KeyHashes.Entry::key)
                                .collect(Collectors.toSet());
                keys.removeIf(key -> !listed.contains(key) && !isRoutedTo(source, key));
            }
            if (!keys.isEmpty()) copy(source, kind, Ids.of(keys));
            after = diff.last();
        } while (after != null);
    }

    private void copy(Generation source, KeyKind kind, Ids keys) {
        for (RowPartition.Part part : RowPartition.of(collection, keys)) {
            CollectionAccess access =
                    plan.shards().get(new GenerationPart(part.group(), collection.id()));
            if (access == null) continue;
            calls.copy(
                    collection.in(source),
                    collection,
                    kind,
                    keys.pick(part.rows()).toList(),
                    access.version(),
                    nextStep());
        }
    }

    /** Returns false if the metadata no longer has the routing table of the old shard. */
    private boolean isRoutedTo(Generation oldShard, RowId key) {
        return collection.generations().stream()
                .filter(generation -> generation.id().equals(oldShard.id()))
                .flatMap(generation ->
                        RowPartition.of(collection.in(generation), Ids.of(List.of(key))).stream())
                .anyMatch(part -> oldShard.table().groups().contains(part.group()));
    }

    private List<KeyHashes> list(
            Collection<GenerationPart> parts, KeyKind kind, @Nullable RowId after) {
        int limit = Math.ceilDiv(PAGE_KEYS, parts.size());
        return parts.stream()
                .map(part -> calls.listHashes(part, kind, after, limit, nextStep()))
                .toList();
    }

    private Deadline nextStep() {
        if (!wanted.getAsBoolean())
            throw new LynseException(
                    new LynseError.Conflict("the leader or the collection has changed"));
        return Deadline.after(STEP_TIMEOUT);
    }
}
