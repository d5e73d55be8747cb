package io.lynse.shard.entry;

import io.lynse.engine.Engine;
import io.lynse.engine.apply.VectorOperation;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;

import java.util.concurrent.CompletableFuture;

/** Submits entries directly to the engine of a node that is not a cluster member. Thread-safe. */
public final class StandaloneWriter extends EntryWriter {

    private final Engine engine;
    private final NodeMembership membership;

    public StandaloneWriter(Engine engine, NodeMembership membership) {
        this.engine = engine;
        this.membership = membership;
    }

    /**
     * @throws LynseException Conflict if this node is a cluster member, or the entry needs a
     *     finalized upgrade; Unavailable if it is joining a cluster
     */
    @Override
    CompletableFuture<ApplyResult> submit(
            ParsedEntry entry, RequestMemory memory, Deadline deadline) {
        requireEnabledFormat(entry);
        return membership.appendStandalone(
                epoch -> ApplyWaiter.submitRetaining(memory, () -> engine.submit(epoch, entry)));
    }

    /** Even a rejected entry would stay in the log, and prevent a rollback. */
    private void requireEnabledFormat(ParsedEntry entry) {
        if (!(entry.decoded().entry() instanceof VectorOperation operation)) return;
        FormatLevel level = operation.formatLevel();
        if (level.number() <= membership.finalizedLevel()) return;
        membership.requireStandalone();
        // A restored node has no marker for the level that its data uses.
        level.requireEnabled(engine.catalog().formatLevel().number(), "this request");
    }

    @Override
    Engine engine() {
        return engine;
    }
}
