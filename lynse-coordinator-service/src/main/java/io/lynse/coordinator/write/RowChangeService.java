package io.lynse.coordinator.write;

import io.lynse.coordinator.format.FormatGate;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangePreparation;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.RequestDigest;
import io.lynse.model.version.FormatLevel;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Replaces and updates rows. Retries, idempotency keys and partial writes are those of {@link
 * WriteService}.
 */
public final class RowChangeService {

    private final WriteService writes;
    private final FormatGate gate;

    public RowChangeService(WriteService writes, FormatGate gate) {
        this.writes = writes;
        this.gate = gate;
    }

    /**
     * Sends each group its part of a change, and returns the number of changed rows.
     *
     * @param change a result of {@link RowChangePreparation#prepare}
     */
    public long change(
            CollectionImage collection,
            RowChange change,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            Deadline deadline) {
        if (change.ids().size() == 0) return 0;
        List<RowPartition.Part> parts = RowPartition.of(collection, change.ids());
        Set<ShardGroupId> groups =
                parts.stream().map(RowPartition.Part::group).collect(Collectors.toSet());
        gate.requireForEntries(change.formatLevel(), groups, deadline);
        if (extendsRows(change)) {
            // An older coordinator would omit these parts of a row from its snapshots.
            gate.requireForCommands(FormatLevel.ROW_CHANGES, groups, deadline);
        }
        memory.countHeap(RowChangePreparation.entryHeapBytes(change));
        var split = new SplitCheck(() -> countCopiedRows(change, memory));
        split.runIfSplit(parts);
        if (change instanceof RowChange.Replace replace) {
            // A change that cannot insert a row must not set the dimension.
            if (replace.presence() != Presence.PRESENT || collection.info().dimension() != 0)
                writes.setOrCheckDimension(
                        collection, replace.rows().vectors().dimension(), deadline);
        } else if (change.insertedDimension() != 0) {
            writes.setOrCheckDimension(collection, change.insertedDimension(), deadline);
        }
        KeyedRequest keyed = KeyedRequest.of(key, given -> RequestDigest.of(change, given));
        long stamp = writes.nextStamp();
        List<PartOutcome> outcomes =
                writes.sendParts(
                        collection,
                        change.ids(),
                        keyed,
                        split,
                        (generation, part, request) ->
                                OutgoingEntry.changeRows(
                                        generation, change.select(part.rows()), stamp, request),
                        memory,
                        deadline);
        WriteService.throwIfFailed(outcomes, change.ids());
        return outcomes.stream().mapToLong(PartOutcome::changed).sum();
    }

    /** Each part of a replacement is a copy of its rows. */
    private static void countCopiedRows(RowChange change, RequestMemory memory) {
        if (!(change instanceof RowChange.Replace replace)) return;
        memory.countHeap(
                (long) replace.rows().vectors().data().remaining()
                        + replace.rows().fields().bytes().remaining());
    }

    /** Returns whether sequences are enabled on all groups of a collection. Never waits. */
    public boolean acceptsSequences(CollectionImage collection) {
        return gate.allowsImplicitEntries(
                FormatLevel.SCORERS, Set.copyOf(collection.table().groups()));
    }

    private static boolean extendsRows(RowChange change) {
        return RowChangePreparation.vectorChanges(change).stream()
                .anyMatch(row -> row.removeMain() || !row.setSparse().isEmpty());
    }
}
