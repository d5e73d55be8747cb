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
 * What the entry with a write id did, in few bytes: what a retry names itself (its ids) or what the catalog knows (a
 * collection's settings) is not kept again.
 *
 * @param lsn    of the entry
 * @param digest of the request, see {@link Decoded}
 */
public record Remembered(WriteId writeId, Lsn lsn, long digest, Outcome outcome) {

    /** Longest text of a remembered refusal, in characters; a retry hears no more of a longer one. */
    static final int REFUSAL_CHARACTERS_MAX = 400;

    sealed interface Outcome {}

    /** Under the ids that the request names. */
    record RowsWritten() implements Outcome {}

    record RowsGenerated(Ids.Range ids) implements Outcome {}

    record RowsMarked() implements Outcome {}

    record RowsCompacted(long removed) implements Outcome {}

    /** @param ids null: the request names them */
    record KeyClaimed(Ids.@Nullable Range ids) implements Outcome {}

    record DatabaseChanged() implements Outcome {}

    record CollectionChanged(CollectionId id) implements Outcome {}

    record Refused(LynseError error) implements Outcome {}

    /** In the log, and not applied yet, because this node cannot serve the collection: nobody can be told what it did. */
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

    /** The collection or database was not there. Nothing is decided by that: a group may be told of it later than of its rows. */
    public boolean cameTooEarly() {
        return outcome instanceof Refused(LynseError.NotFound _);
    }

    /** As above, of what applying came to. */
    public static boolean cameTooEarly(Applied.Result result) {
        return result instanceof Applied.Refused(LynseError.NotFound _);
    }

    /**
     * The answer to a retry.
     *
     * @throws IllegalStateException if nobody can know it yet, see {@link #isUnresolved}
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
                // It was done, and undone by a later entry.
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
            default -> error; // of fixed length, or never the result of an entry
        };
    }

    private static String shortened(String text) {
        if (text.length() <= REFUSAL_CHARACTERS_MAX) return text;
        int end = REFUSAL_CHARACTERS_MAX - 1;
        if (Character.isHighSurrogate(text.charAt(end - 1))) end--;
        return text.substring(0, end) + "…";
    }
}
