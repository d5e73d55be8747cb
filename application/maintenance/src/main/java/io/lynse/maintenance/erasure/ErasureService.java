package io.lynse.maintenance.erasure;

import io.lynse.backend.Backend;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.maintenance.erasure.ErasureTarget.MemberProgress;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.request.Deadline;
import io.lynse.model.row.RowErasure;
import io.lynse.model.version.FormatLevel;
import io.lynse.objectstore.backup.ErasureRemains;
import io.lynse.objectstore.store.ConfiguredStore;
import io.lynse.objectstore.store.ObjectStoreException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;

/** Starts erasures and measures their status. The shard groups keep all state. Methods block. */
public final class ErasureService {
    /**
     * @param removedRows the number of deleted rows that the request has compacted
     */
    public record Started(long id, long removedRows) {}

    private final ErasureTarget target;
    private final Backend backend;
    private final ConfiguredStore store;
    private final BiFunction<CollectionName, Instant, List<String>> snapshots;

    /**
     * @param snapshots lists the snapshots of a collection from before a time
     */
    public ErasureService(
            ErasureTarget target,
            Backend backend,
            ConfiguredStore store,
            BiFunction<CollectionName, Instant, List<String>> snapshots) {
        this.target = target;
        this.backend = backend;
        this.store = store;
        this.snapshots = snapshots;
    }

    /**
     * Compacts a collection, and starts its erasure.
     *
     * @param dropped whether the collection must be absent. A misspelled name is otherwise
     *     NotFound.
     */
    public Started start(CollectionName name, boolean dropped, Deadline deadline) {
        CollectionId collection = target.prepare(name).orElse(null);
        FormatLevel.DATA_SAFETY.requireEnabled(
                backend.catalog().enabledFormatLevel(), "the erasure of rows");
        if (collection == null && !dropped)
            throw new LynseException(new LynseError.NotFound("collection", name.collection()));
        if (collection != null && dropped) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "the collection "
                                    + name
                                    + " exists; repeat the request without `dropped`"));
        }
        long removed = dropped ? 0 : backend.maintenance().compact(name, deadline);
        long id = System.currentTimeMillis();
        try {
            target.start(id, name, collection, deadline);
        } catch (LynseException failed) {
            throw failed.afterCompletedStep(
                    "the erasure has started only in part, and must be repeated");
        }
        return new Started(id, removed);
    }

    /**
     * @param given the name or alias in the request, which a dropped collection may have had
     * @param id null for the latest erasure of the collection
     */
    public ErasureStatus status(
            CollectionName name, CollectionName given, @Nullable String id, Deadline deadline) {
        List<MemberProgress> members = target.members(deadline);
        RowErasure erasure =
                members.stream()
                        .flatMap(each -> each.progress().applied().stream())
                        .map(RowErasure.Applied::erasure)
                        .filter(each -> each.name().equals(name) || each.name().equals(given))
                        .filter(each -> id == null || id.equals(Long.toString(each.id())))
                        .max(Comparator.comparingLong(RowErasure::id))
                        .orElseThrow(() -> unknownErasure(name, members));
        var entries = new HashMap<ShardGroupId, Lsn>();
        for (MemberProgress member : members) {
            if (member.primary())
                member.progress().lsnOf(erasure).ifPresent(lsn -> entries.put(member.group(), lsn));
        }
        int missingGroups = erasure.groups() - entries.size();
        // If no group is missing, the groups without the entry were added after the erasure.
        List<MemberProgress> pending =
                members.stream()
                        .filter(each -> missingGroups > 0 || entries.containsKey(each.group()))
                        .filter(each -> !each.progress().hasCompleted(erasure))
                        .toList();
        return new ErasureStatus(
                erasure,
                missingGroups,
                pending,
                remains(entries),
                snapshots.apply(erasure.name(), erasure.requested()));
    }

    private ErasureRemains remains(Map<ShardGroupId, Lsn> entries) {
        try {
            return store.store()
                    .map(objects -> ErasureRemains.find(objects, target.cluster(), entries))
                    .orElse(ErasureRemains.NONE);
        } catch (ObjectStoreException failed) {
            throw unavailable(String.valueOf(failed.getMessage()));
        }
    }

    private static LynseException unknownErasure(
            CollectionName name, List<MemberProgress> members) {
        for (MemberProgress member : members) {
            if (member.primary() && !member.error().isEmpty())
                return unavailable(member.node() + ": " + member.error());
        }
        return new LynseException(new LynseError.NotFound("erasure", name.toString()));
    }

    private static LynseException unavailable(String reason) {
        return new LynseException(
                new LynseError.Unavailable(
                        "cannot measure the erasure: " + reason, Duration.ofSeconds(1)));
    }
}
