package io.lynse.shard.entry;

import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Deadline;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;

import java.util.concurrent.CompletableFuture;

/**
 * The write path of a shard node: validates an entry, submits it, and waits until it is applied.
 * HTTP writes to a standalone node and gRPC writes from a coordinator both take this path. Only the
 * submission differs between them.
 */
public abstract sealed class EntryWriter permits StandaloneWriter, ReplicatedWriter {

    /**
     * Writes an entry. Validation reads every byte, so it runs on the caller's thread before any
     * lock is taken.
     *
     * @param memory holds the payload; it is retained until the log no longer needs it, which may
     *     be after the deadline
     * @return the LSN and the result, which is {@link ApplyResult.Rejected} if the entry was
     *     rejected when it was applied
     * @throws LynseException InvalidArgument if the entry is invalid; OutcomeUnknown if it may have
     *     been appended but was not confirmed by the deadline; another error if this node does not
     *     accept the write
     */
    public final ApplyResult write(EncodedEntry entry, RequestMemory memory, Deadline deadline) {
        ParsedEntry parsed = EntryValidator.parse(entry);
        return ApplyWaiter.await(submit(parsed, memory, deadline), deadline);
    }

    /** Submits a validated entry. The future completes when the entry is applied. */
    abstract CompletableFuture<ApplyResult> submit(
            ParsedEntry entry, RequestMemory memory, Deadline deadline);
}
