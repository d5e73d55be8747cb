package io.lynse.storage.dedup;

import io.lynse.error.LynseError;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.model.row.Ids;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.DecodedEntry;
import io.lynse.storage.entry.WriteId;

import org.jspecify.annotations.Nullable;

import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;

/**
 * The compact result of an entry that has a write id. It omits what a retry supplies (its row ids)
 * and what the catalog holds (collection settings).
 *
 * @param lsn the LSN of the entry
 * @param digest the digest of the request, see {@link DecodedEntry}
 */
public record CachedResult(WriteId writeId, Lsn lsn, long digest, Outcome outcome) {

    /**
     * Maximum length of a cached error message, in characters. A retry receives a longer message
     * truncated.
     */
    static final int ERROR_CHARACTERS_MAX = 400;

    /** This record, its write id, its LSN, and a linked hash map's entry and slots. */
    private static final int BASE_HEAP_BYTES = 136;

    /** The table also records when it added a result with an idempotency key. */
    private static final int KEY_HEAP_BYTES = 24;

    sealed interface Outcome {}

    /** The rows were written with the ids in the request. */
    record RowsWritten() implements Outcome {}

    record RowsGenerated(Ids.Range ids) implements Outcome {}

    record EventsAppended(long events) implements Outcome {}

    record RowsMarked() implements Outcome {}

    record RowsChanged(long count) implements Outcome {}

    record RowsCompacted(long removed) implements Outcome {}

    /**
     * An idempotency key was claimed.
     *
     * @param ids the generated ids, or null if the request supplies them
     */
    record KeyClaimed(Ids.@Nullable Range ids) implements Outcome {}

    record DatabaseChanged() implements Outcome {}

    record CollectionChanged(CollectionId id) implements Outcome {}

    record Rejected(LynseError error) implements Outcome {}

    /**
     * The entry is in the log but not applied, because its collection is unavailable on this node.
     * The result is not known yet.
     */
    record Unresolved() implements Outcome {}

    public static CachedResult of(Lsn lsn, DecodedEntry decoded, ApplyResult.Result result) {
        return new CachedResult(
                decoded.writeId(),
                lsn,
                decoded.digest(),
                switch (result) {
                    case ApplyResult.RowsWritten(Ids.Range range)
                            when decoded.entry().suppliedIds() == null ->
                            new RowsGenerated(range);
                    case ApplyResult.RowsWritten _ -> new RowsWritten();
                    case ApplyResult.EventsAppended(long events, _) -> new EventsAppended(events);
                    case ApplyResult.RowsChanged(long count) -> new RowsChanged(count);
                    case ApplyResult.RowsMarked _ -> new RowsMarked();
                    case ApplyResult.RowsCompacted(long removed) -> new RowsCompacted(removed);
                    case ApplyResult.KeyClaimed(var ids) -> new KeyClaimed(ids);
                    case ApplyResult.DatabaseChanged _ -> new DatabaseChanged();
                    case ApplyResult.CollectionChanged(var info) ->
                            new CollectionChanged(info.id());
                    case ApplyResult.Rejected(var error) -> new Rejected(truncate(error));
                });
    }

    public static CachedResult unresolved(Lsn lsn, DecodedEntry decoded) {
        return new CachedResult(decoded.writeId(), lsn, decoded.digest(), new Unresolved());
    }

    /** Estimates the heap of this result, with its entry in a {@link DeduplicationTable}. */
    long heapBytes() {
        long outcomeBytes =
                switch (outcome) {
                    case RowsGenerated _, KeyClaimed _, CollectionChanged _ -> 40;
                    case Rejected(var error) -> 128 + 2L * error.message().length();
                    case EventsAppended _, RowsChanged _, RowsCompacted _ -> 24;
                    case RowsWritten _, RowsMarked _, DatabaseChanged _, Unresolved _ -> 16;
                };
        return BASE_HEAP_BYTES + (digest == 0 ? 0 : KEY_HEAP_BYTES) + outcomeBytes;
    }

    public boolean isUnresolved() {
        return outcome instanceof Unresolved;
    }

    /**
     * Returns whether every retry must receive this result. A missing collection or database is not
     * final, because a group can receive rows before it learns of their collection. Neither is a
     * sealed collection, which can be opened again.
     */
    public boolean isFinal() {
        return !(outcome instanceof Rejected(var error)) || isFinal(error);
    }

    /** Returns whether an apply result is {@linkplain #isFinal() final}. */
    public static boolean isFinal(ApplyResult.Result result) {
        return !(result instanceof ApplyResult.Rejected(var error)) || isFinal(error);
    }

    private static boolean isFinal(LynseError error) {
        return !(error instanceof LynseError.NotFound || error instanceof LynseError.Sealed);
    }

    /**
     * Returns the result for a retry.
     *
     * @throws IllegalStateException if the result is not known yet, see {@link #isUnresolved}
     */
    public ApplyResult resultFor(
            DecodedEntry retry, Function<CollectionId, Optional<CollectionInfo>> catalog) {
        if (retry.digest() != digest) {
            return new ApplyResult(lsn, new ApplyResult.Rejected(new LynseError.KeyReused()));
        }
        return new ApplyResult(
                lsn,
                switch (outcome) {
                    case RowsWritten _ ->
                            new ApplyResult.RowsWritten(
                                    Objects.requireNonNullElse(
                                            retry.entry().suppliedIds(), Ids.NONE));
                    case RowsGenerated(var ids) -> new ApplyResult.RowsWritten(ids);
                    case EventsAppended(long events) -> new ApplyResult.EventsAppended(events);
                    case RowsChanged(long count) -> new ApplyResult.RowsChanged(count);
                    case RowsMarked _ -> new ApplyResult.RowsMarked();
                    case RowsCompacted(long removed) -> new ApplyResult.RowsCompacted(removed);
                    case KeyClaimed(var ids) -> new ApplyResult.KeyClaimed(ids);
                    case DatabaseChanged _ -> new ApplyResult.DatabaseChanged();
                    case CollectionChanged(var id) -> {
                        CollectionInfo info = catalog.apply(id).orElse(null);
                        // The change succeeded, but a later entry dropped the collection.
                        yield info == null
                                ? new ApplyResult.Rejected(
                                        new LynseError.NotFound("collection", id.toString()))
                                : new ApplyResult.CollectionChanged(info);
                    }
                    case Rejected(var error) -> new ApplyResult.Rejected(error);
                    case Unresolved _ ->
                            throw new IllegalStateException("entry " + lsn + " is not applied yet");
                });
    }

    private static LynseError truncate(LynseError error) {
        return switch (error) {
            case LynseError.InvalidArgument(String field, String reason, _) ->
                    new LynseError.InvalidArgument(field, truncate(reason), error.code());
            case LynseError.Conflict(String reason) -> new LynseError.Conflict(truncate(reason));
            case LynseError.NotFound(String kind, String name) ->
                    new LynseError.NotFound(kind, truncate(name));
            case LynseError.AlreadyExists(String kind, String name) ->
                    new LynseError.AlreadyExists(kind, truncate(name));
            case LynseError.EmptyCollection(String name) ->
                    new LynseError.EmptyCollection(truncate(name));
            default -> error; // has a fixed length, or is never the result of an entry
        };
    }

    private static String truncate(String text) {
        if (text.length() <= ERROR_CHARACTERS_MAX) return text;
        int end = ERROR_CHARACTERS_MAX - 1;
        if (Character.isHighSurrogate(text.charAt(end - 1))) end--;
        return text.substring(0, end) + "…";
    }
}
