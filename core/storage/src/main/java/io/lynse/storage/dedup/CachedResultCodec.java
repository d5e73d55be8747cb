package io.lynse.storage.dedup;

import io.lynse.model.cluster.Lsn;
import io.lynse.model.collection.CollectionId;
import io.lynse.storage.dedup.CachedResult.Outcome;
import io.lynse.storage.entry.WriteId;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.IdRange;
import io.lynse.wire.v1.RememberedWrite;

/** Converts {@link CachedResult} to and from its representation in the catalog file. */
public final class CachedResultCodec {

    private CachedResultCodec() {}

    public static RememberedWrite encode(CachedResult cached) {
        var out =
                RememberedWrite.newBuilder()
                        .setWriteId(cached.writeId().toBytes())
                        .setLsn(cached.lsn().value())
                        .setRequestDigest(cached.digest());
        switch (cached.outcome()) {
            case CachedResult.RowsWritten _ -> out.setRowsWritten(true);
            case CachedResult.RowsGenerated(var ids) -> out.setRowsGenerated(Wire.range(ids));
            case CachedResult.EventsAppended(long events) -> out.setEventsAppended(events);
            case CachedResult.RowsChanged(long count) -> out.setRowsChanged(count);
            case CachedResult.RowsMarked _ -> out.setRowsMarked(true);
            case CachedResult.RowsCompacted(long removed) -> out.setRowsCompacted(removed);
            case CachedResult.KeyClaimed(var ids) ->
                    out.setKeyClaimed(ids == null ? IdRange.getDefaultInstance() : Wire.range(ids));
            case CachedResult.DatabaseChanged _ -> out.setDatabaseChanged(true);
            case CachedResult.CollectionChanged(var id) -> out.setCollectionChanged(id.value());
            case CachedResult.Rejected(var error) -> out.setRefused(ErrorWire.detail(error));
            case CachedResult.Unresolved _ -> out.setUnresolved(true);
        }
        return out.build();
    }

    /**
     * Decodes a cached result.
     *
     * @throws IllegalArgumentException if the message is invalid
     */
    public static CachedResult decode(RememberedWrite in) {
        return new CachedResult(
                WriteId.of(in.getWriteId()),
                new Lsn(in.getLsn()),
                in.getRequestDigest(),
                outcome(in));
    }

    private static Outcome outcome(RememberedWrite in) {
        return switch (in.getResultCase()) {
            case ROWS_WRITTEN -> new CachedResult.RowsWritten();
            case ROWS_GENERATED ->
                    new CachedResult.RowsGenerated(Wire.range(in.getRowsGenerated()));
            case EVENTS_APPENDED -> new CachedResult.EventsAppended(in.getEventsAppended());
            case ROWS_CHANGED -> new CachedResult.RowsChanged(in.getRowsChanged());
            case ROWS_MARKED -> new CachedResult.RowsMarked();
            case ROWS_COMPACTED -> new CachedResult.RowsCompacted(in.getRowsCompacted());
            case KEY_CLAIMED ->
                    new CachedResult.KeyClaimed(
                            in.getKeyClaimed().getCount() == 0
                                    ? null
                                    : Wire.range(in.getKeyClaimed()));
            case DATABASE_CHANGED -> new CachedResult.DatabaseChanged();
            case COLLECTION_CHANGED ->
                    new CachedResult.CollectionChanged(new CollectionId(in.getCollectionChanged()));
            case REFUSED -> new CachedResult.Rejected(ErrorWire.error(in.getRefused()));
            case UNRESOLVED -> new CachedResult.Unresolved();
            case RESULT_NOT_SET ->
                    throw new IllegalArgumentException("cached write result has no outcome");
        };
    }
}
