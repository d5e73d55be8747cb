package io.lynse.shard.stream;

import io.lynse.engine.Engine;
import io.lynse.error.LynseException;
import io.lynse.model.Deadline;
import io.lynse.query.execution.ShardQueryExecutor;
import io.lynse.query.source.EventSnapshot;
import io.lynse.query.source.StreamSummary;
import io.lynse.streams.StreamDataset;

import java.util.List;
import java.util.Optional;

/**
 * Reads the log streams of one replica. Each call looks up the dataset, because a rebuild replaces
 * it. Thread-safe.
 */
public final class ReplicaStreams {
    private final Engine engine;
    private final ShardQueryExecutor executor;

    ReplicaStreams(Engine engine, ShardQueryExecutor executor) {
        this.engine = engine;
        this.executor = executor;
    }

    /**
     * Runs a request of the query engine. Blocks.
     *
     * @throws LynseException Unavailable if the replica is quarantined
     */
    public byte[] execute(byte[] request, Deadline deadline) {
        return executor.execute(request, events(), deadline);
    }

    /** Returns the sizes of the streams, or empty if the replica cannot read them now. */
    public Optional<List<StreamSummary>> summaries() {
        try (EventSnapshot snapshot = events().snapshot()) {
            return Optional.of(snapshot.streams());
        } catch (LynseException unavailable) {
            return Optional.empty();
        }
    }

    /**
     * Returns whether the replica has ever stored an event, even if its streams are unavailable or
     * have expired. Returns false in quarantine.
     */
    public boolean hasStreams() {
        try {
            return events().hasStoredEvents();
        } catch (LynseException quarantined) {
            return false;
        }
    }

    /** Returns the number of sealed blocks that are not in the object store, or 0 in quarantine. */
    public int pendingBlocks() {
        try {
            return events().pendingBlocks();
        } catch (LynseException quarantined) {
            return 0;
        }
    }

    private StreamDataset events() {
        return engine.storage().requireStore().dataset(StreamDataset.class);
    }
}
