package io.lynse.storage.dedup;

import io.lynse.error.LynseError;
import io.lynse.model.CollectionId;
import io.lynse.model.CollectionInfo;
import io.lynse.model.Ids;
import io.lynse.model.Lsn;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.Decoded;
import io.lynse.storage.entry.WriteId;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The compact result of an entry that has a write id. It omits what a retry supplies (its row ids) and what the catalog holds (collection settings).
 *
 * @param lsn the LSN of the entry
 * @param digest the digest of the request, see {@link Decoded}
 */
public record Remembered(WriteId writeId, Lsn lsn, long digest, Outcome outcome) {

    /** Maximum length of a cached error message, in characters. A retry receives a longer message truncated. */
    static final int REFUSAL_CHARACTERS_MAX = 400;

    sealed interface Outcome {}

    /** The rows were written with the ids in the request. */
    record RowsWritten() implements Outcome {}

    record RowsGenerated(Ids.Range ids) implements Outcome {}

    record RowsMarked() implements Outcome {}

    record RowsCompacted(long removed) implements Outcome {}

    /**
     * An idempotency key was claimed.
     *
     * @param ids the generated ids, or null if the request supplies them
     */
    record KeyClaimed(Ids.@Nullable Range ids) implements Outcome {}

    record DatabaseChanged() implements Outcome {}

    record CollectionChanged(CollectionId id) implements Outcome {}

    record Refused(LynseError error) implements Outcome {}

    /** The entry is in the log but not applied, because its collection is unavailable on this node. The result is not known yet. */
    record Unresolved() implements Outcome {}

    public static Remembered of(Lsn lsn, Decoded decoded, Applied.Result result) {
        return new Remembered(decoded.writeId(), lsn, decoded.digest(), switch (result) {
            case Applied.RowsWritten(Ids.Range range) when decoded.entry().suppliedIds() == null -> new RowsGenerated(range);
            case Applied.RowsWritten _ -> new RowsWritten();
            case Applied.RowsMarked _ -> new RowsMarked();
            case Applied.RowsCompacted(long removed) -> new RowsCompacted(removed);
            case Applied.KeyClaimed(var ids) -> new KeyClaimed(ids);
            case Applied.DatabaseChanged _ -> new DatabaseChanged();
            case Applied.CollectionChanged(var info) -> new CollectionChanged(info.id());
            case Applied.Refused(var error) -> new Refused(shortened(error));
        });
    }

    public static Remembered unresolved(Lsn lsn, Decoded decoded) {
        return new Remembered(decoded.writeId(), lsn, decoded.digest(), new Unresolved());
    }

    public boolean isUnresolved() {
        return outcome instanceof Unresolved;
    }

    /** Returns whether the collection or database did not exist. That result is not final, because a group can receive rows before it learns of their collection. */
    public boolean cameTooEarly() {
        return outcome instanceof Refused(LynseError.NotFound _);
    }

    /** Returns whether an apply result is a not-found error, which is not final. */
    public static boolean cameTooEarly(Applied.Result result) {
        return result instanceof Applied.Refused(LynseError.NotFound _);
    }

    /**
     * Returns the result for a retry.
     *
     * @throws IllegalStateException if the result is not known yet, see {@link #isUnresolved}
     */
    public Applied answer(Decoded retry, Function<CollectionId, Optional<CollectionInfo>> catalog) {
        if (retry.digest() != digest) return new Applied(lsn, new Applied.Refused(new LynseError.KeyReused()));
        return new Applied(lsn, switch (outcome) {
            case RowsWritten _ -> new Applied.RowsWritten(Objects.requireNonNullElse(retry.entry().suppliedIds(), Ids.NONE));
            case RowsGenerated(var ids) -> new Applied.RowsWritten(ids);
            case RowsMarked _ -> new Applied.RowsMarked();
            case RowsCompacted(long removed) -> new Applied.RowsCompacted(removed);
            case KeyClaimed(var ids) -> new Applied.KeyClaimed(ids);
            case DatabaseChanged _ -> new Applied.DatabaseChanged();
            case CollectionChanged(var id) -> {
                CollectionInfo info = catalog.apply(id).orElse(null);
                // The change succeeded, but a later entry dropped the collection.
                yield info == null
                        ? new Applied.Refused(new LynseError.NotFound("collection", id.toString()))
                        : new Applied.CollectionChanged(info);
            }
            case Refused(var error) -> new Applied.Refused(error);
            case Unresolved _ -> throw new IllegalStateException("entry " + lsn + " is not applied yet");
        });
    }

    private static LynseError shortened(LynseError error) {
        return switch (error) {
            case LynseError.InvalidArgument(String field, String reason) -> new LynseError.InvalidArgument(field, shortened(reason));
            case LynseError.Conflict(String reason) -> new LynseError.Conflict(shortened(reason));
            case LynseError.NotFound(String kind, String name) -> new LynseError.NotFound(kind, shortened(name));
            case LynseError.AlreadyExists(String kind, String name) -> new LynseError.AlreadyExists(kind, shortened(name));
            case LynseError.EmptyCollection(String name) -> new LynseError.EmptyCollection(shortened(name));
            default -> error; // has a fixed length, or is never the result of an entry
        };
    }

    private static String shortened(String text) {
        if (text.length() <= REFUSAL_CHARACTERS_MAX) return text;
        int end = REFUSAL_CHARACTERS_MAX - 1;
        if (Character.isHighSurrogate(text.charAt(end - 1))) end--;
        return text.substring(0, end) + "…";
    }
}
