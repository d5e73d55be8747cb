package io.lynse.qdrant.point;

import io.lynse.backend.Backend;
import io.lynse.backend.LongFilterWrite;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.http.error.HttpRejection;
import io.lynse.memory.RequestMemory;
import io.lynse.model.attachment.VectorField;
import io.lynse.model.change.CostlyFilter;
import io.lynse.model.change.FieldChange;
import io.lynse.model.change.Presence;
import io.lynse.model.change.RowChange;
import io.lynse.model.change.RowChangePreparation;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.filter.Condition;
import io.lynse.model.request.ReadCall;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowId;
import io.lynse.model.row.WholeRow;
import io.lynse.qdrant.model.Call;
import io.lynse.qdrant.model.QdrantErrors;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Gatherers;

/**
 * Runs the planned writes of one request in order. Each shard group applies its part of a write
 * atomically. A write by filter consists of one write per page, which checks the filter again.
 */
final class WriteRunner {
    private static final int PAGE_ROWS = 5000;

    /** An update copies whole rows, and the writes of all other collections wait meanwhile. */
    private static final int UPDATE_ROWS_MAX = 500;

    private static final int DELETE_ROWS_MAX = 1000;

    private final Backend backend;
    private final CollectionName name;
    private final Call call;
    private int confirmedWrites;

    WriteRunner(Backend backend, CollectionName name, Call call) {
        this.backend = backend;
        this.name = name;
        this.call = call;
    }

    /**
     * Runs the writes. Consecutive writes by id become one write.
     *
     * @param dimension the dimension of the main vector, or 0 if no point has set it yet
     */
    void run(List<PointWrite> planned, int dimension) {
        List<PointWrite> writes =
                planned.size() > 1 && dimension != 0 && backend.writes().acceptsSequences(name)
                        ? WriteMerger.merge(planned, dimension, call.memory())
                        : planned;
        if (writes.size() > 1) validate(writes);
        requirePresent(requiredIds(planned));
        int completed = 0;
        for (PointWrite write : writes) {
            int writesBefore = confirmedWrites;
            try {
                run(write);
            } catch (LynseException | HttpRejection failed) {
                boolean started = confirmedWrites > writesBefore || mayHaveWritten(failed);
                // Most errors promise that nothing was written.
                if (!started && confirmedWrites == 0) throw failed;
                String advice =
                        RetryAdvice.of(planned, completed, started ? write.operations() : 0);
                throw new LynseException(withAdvice(failed, advice), failed);
            }
            completed += write.operations();
        }
    }

    private static boolean mayHaveWritten(RuntimeException failed) {
        return failed instanceof LynseException known
                && switch (known.error()) {
                    case LynseError.OutcomeUnknown _,
                            LynseError.PartialWrite _,
                            LynseError.Internal _ ->
                            true;
                    default -> false;
                };
    }

    /** The advice comes last, because the cause can have advice that applies only to one write. */
    private LynseError withAdvice(RuntimeException failed, String advice) {
        String message = "The request stopped (" + failed.getMessage() + "). " + advice;
        return confirmedWrites == 0
                        && failed instanceof LynseException known
                        && known.error() instanceof LynseError.Internal
                ? new LynseError.Internal(message)
                : new LynseError.OutcomeUnknown(message);
    }

    /** The backend checks each change only when it runs, after the earlier ones are written. */
    private void validate(List<PointWrite> writes) {
        CollectionInfo info = backend.catalog().describeCollection(name);
        Map<String, VectorField> fields =
                backend.vectorFields().listVectorFields(name).stream()
                        .collect(Collectors.toMap(VectorField::name, Function.identity()));
        Function<String, VectorField> definitions =
                field ->
                        Optional.ofNullable(fields.get(field))
                                .orElseThrow(() ->
                                        QdrantErrors.wrongInput(
                                                "Not existing vector name error: " + field));
        for (PointWrite write : writes) {
            RowChange change =
                    switch (write) {
                        case PointWrite.Upsert(RowChange.Replace rows) -> rows;
                        case PointWrite.Update(RowChange.Patch patch) -> patch;
                        case PointWrite.Merged(RowChange.Sequence steps, _) -> steps;
                        case PointWrite.UpdateMatching _,
                                PointWrite.Delete _,
                                PointWrite.DeleteMatching _ ->
                                null;
                    };
            if (change == null) continue;
            RowChange _ =
                    RowChangePreparation.prepare(
                            change, info.dimension(), info.elementType(), definitions);
        }
    }

    /**
     * Returns the ids that updates name, unless an earlier write of the request inserts them.
     *
     * @throws HttpRejection if an update names an id that an earlier write deletes
     */
    static List<RowId> requiredIds(List<PointWrite> writes) {
        var exists = new HashMap<RowId, Boolean>();
        var required = new LinkedHashSet<RowId>();
        for (PointWrite write : writes) {
            if (write instanceof PointWrite.Update(RowChange.Patch patch)) {
                for (RowId id : patch.ids().toList()) {
                    Boolean known = exists.get(id);
                    if (known == null) {
                        required.add(id);
                    } else if (!known) {
                        throw QdrantErrors.missingPoint(id);
                    }
                }
            } else if (writes.size() == 1) {
                break; // No later write needs the ids of a single upsert or delete.
            } else if (write instanceof PointWrite.Delete(Ids ids)) {
                ids.toList().forEach(id -> exists.put(id, false));
            } else if (write instanceof PointWrite.Upsert(RowChange.Replace rows)
                    && rows.presence() != Presence.PRESENT) {
                rows.ids().toList().forEach(id -> exists.put(id, true));
            }
        }
        return List.copyOf(required);
    }

    private void requirePresent(List<RowId> ids) {
        for (int start = 0; start < ids.size(); start += PAGE_ROWS) {
            List<RowId> page = ids.subList(start, Math.min(ids.size(), start + PAGE_ROWS));
            var missing = new LinkedHashSet<>(page);
            backend.reads()
                    .retrieve(
                            name,
                            Ids.of(page),
                            false,
                            false,
                            ReadCall.defaults(call.memory(), call.deadline()))
                    .forEach(row -> missing.remove(row.id()));
            if (!missing.isEmpty()) throw QdrantErrors.missingPoint(missing.getFirst());
        }
    }

    private void run(PointWrite write) {
        switch (write) {
            case PointWrite.Upsert(RowChange.Replace rows) -> change(rows, call.memory());
            // A point that was deleted after the check is skipped, as if the delete had come later.
            case PointWrite.Update(RowChange.Patch patch) -> change(patch, call.memory());
            case PointWrite.Merged(RowChange.Sequence steps, _) -> change(steps, call.memory());
            case PointWrite.UpdateMatching(Condition where, var fields, var vectors)
                    when where != null && LongFilterWrite.accepts(where) ->
                    new LongFilterWrite(backend.reads(), name, where, call.deadline())
                            .run(
                                    updateRows(fields),
                                    call.memory(),
                                    (ids, condition, memory) ->
                                            updateInParts(
                                                    new PointWrite.UpdateMatching(
                                                            condition, fields, vectors),
                                                    ids,
                                                    memory));
            case PointWrite.UpdateMatching update ->
                    forEachPage(
                            update.where(),
                            updateRows(update.fields()),
                            (ids, memory) -> updateInParts(update, ids, memory));
            case PointWrite.Delete(Ids ids) -> delete(ids, null);
            case PointWrite.DeleteMatching(Condition where)
                    when where != null && LongFilterWrite.accepts(where) ->
                    new LongFilterWrite(backend.reads(), name, where, call.deadline())
                            .run(
                                    DELETE_ROWS_MAX,
                                    call.memory(),
                                    (ids, condition, _) -> delete(ids, condition));
            case PointWrite.DeleteMatching matching ->
                    forEachPage(
                            matching.where(),
                            DELETE_ROWS_MAX,
                            (ids, _) -> delete(ids, matching.where()));
        }
    }

    private long updateInParts(PointWrite.UpdateMatching update, Ids ids, RequestMemory memory) {
        return CostlyFilter.writeInParts(ids, part -> change(update.of(part), memory));
    }

    private long change(RowChange change, RequestMemory memory) {
        if (change.ids().size() == 0) return 0;
        long changed = backend.writes().change(name, change, null, memory, call.deadline());
        confirmedWrites++;
        return changed;
    }

    /** Returns the number of ids that matched. */
    private long delete(Ids ids, @Nullable Condition where) {
        if (ids.size() == 0) return 0;
        long matched = ids.size();
        if (where == null) {
            backend.writes().setDeleted(name, ids, true, null, call.deadline());
        } else {
            matched = backend.filters().deleteMatching(name, ids, where, call.deadline());
        }
        confirmedWrites++;
        return matched;
    }

    /**
     * Pages in id order, because a write does not move a row in that order. One read supplies
     * several writes, because each read evaluates the filter.
     */
    private void forEachPage(
            @Nullable Condition where, int writeRows, BiConsumer<Ids, RequestMemory> write) {
        RowId from = null;
        do {
            try (RequestMemory memory = call.memory().sibling()) {
                List<RowId> ids =
                        backend
                                .reads()
                                .scan(
                                        name,
                                        from,
                                        where,
                                        PAGE_ROWS + 1,
                                        false,
                                        false,
                                        ReadCall.defaults(memory, call.deadline()))
                                .stream()
                                .map(WholeRow::id)
                                .toList();
                from = ids.size() > PAGE_ROWS ? ids.getLast() : null;
                for (List<RowId> part :
                        ids.stream()
                                .limit(PAGE_ROWS)
                                .gather(Gatherers.windowFixed(writeRows))
                                .toList()) {
                    try (RequestMemory writeMemory = call.memory().sibling()) {
                        write.accept(Ids.of(part), writeMemory);
                    }
                }
            }
        } while (from != null);
    }

    private static int updateRows(List<FieldChange> fields) {
        long bytes = 1 + FieldChange.encodedBytes(fields);
        return Math.clamp(RowChangePreparation.FIELD_CHANGE_BYTES_MAX / bytes, 1, UPDATE_ROWS_MAX);
    }
}
