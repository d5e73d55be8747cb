package io.lynse.shard.grpc.data;

import com.google.protobuf.ByteString;

import io.lynse.engine.Engine;
import io.lynse.error.LynseException;
import io.lynse.model.collection.CollectionStats;
import io.lynse.model.logs.SkippedEvents;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.wire.ErrorWire;
import io.lynse.wire.IndexWire;
import io.lynse.wire.Wire;
import io.lynse.wire.v1.CollectionState;
import io.lynse.wire.v1.KeyClaimed;
import io.lynse.wire.v1.RowsChanged;
import io.lynse.wire.v1.RowsCompacted;
import io.lynse.wire.v1.RowsMarked;
import io.lynse.wire.v1.RowsWritten;
import io.lynse.wire.v1.WriteReply;

/** Converts an apply result to the reply of a write call. */
public final class ApplyResultWire {

    private ApplyResultWire() {}

    public static WriteReply reply(ApplyResult applied, Engine engine) {
        var out = WriteReply.newBuilder().setLsn(applied.lsn().value());
        switch (applied.result()) {
            // The caller supplied the ids, because a group member never generates them.
            case ApplyResult.RowsWritten _ -> out.setRows(RowsWritten.getDefaultInstance());
            case ApplyResult.RowsMarked _ -> out.setMarked(RowsMarked.getDefaultInstance());
            case ApplyResult.RowsCompacted(long removed) ->
                    out.setCompacted(RowsCompacted.newBuilder().setRemoved(removed));
            case ApplyResult.KeyClaimed(var ids) ->
                    out.setClaimed(
                            ids == null
                                    ? KeyClaimed.getDefaultInstance()
                                    : KeyClaimed.newBuilder().setIds(Wire.range(ids)).build());
            case ApplyResult.RowsChanged(long count) ->
                    out.setChanged(RowsChanged.newBuilder().setCount(count));
            case ApplyResult.EventsAppended(_, SkippedEvents(var repeated, var conflicting)) -> {
                if (!repeated.isEmpty())
                    out.getSkippedBuilder()
                            .setRepeated(ByteString.copyFrom(repeated.toByteArray()))
                            .setConflicting(ByteString.copyFrom(conflicting.toByteArray()));
            }
            case ApplyResult.DatabaseChanged _ -> {}
            case ApplyResult.CollectionChanged(var info) -> {
                try {
                    out.setCollection(
                            collectionState(engine.generations().stats(info.id()), engine));
                } catch (LynseException droppedSince) {
                    // The change succeeded, but a later entry dropped the collection.
                }
            }
            case ApplyResult.Rejected(var error) -> out.setRefused(ErrorWire.detail(error));
        }
        return out.build();
    }

    /**
     * Returns the state of a collection, including its index state.
     *
     * @throws LynseException NotFound if the collection has been dropped
     */
    public static CollectionState collectionState(CollectionStats stats, Engine engine) {
        var report = engine.indexes().report(stats.info().id());
        return Wire.state(stats).toBuilder()
                .setIndexState(report.text())
                .setIndexProgress(
                        IndexWire.progress(report.toPart(stats.rows(), stats.tombstones())))
                .build();
    }
}
