package io.lynse.shard.replica;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.cluster.Epoch;
import io.lynse.model.cluster.Lsn;
import io.lynse.shard.replication.Payload;
import io.lynse.shard.replication.RequestResult;
import io.lynse.storage.apply.AdmittedEntry;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.entry.ApplyResult;
import io.lynse.storage.entry.ParsedEntry;
import io.lynse.storage.log.LogFrame;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;

/**
 * A client's write that is passing through the protocol. Its result completes as soon as the entry
 * is applied, unless the protocol reports a failure first.
 *
 * <p>Except for the result, it is confined to the member loop.
 */
final class PendingWrite implements Payload {

    private final ReplicatedLog log;
    private final AdmittedEntry admitted;
    private final RequestMemory memory;
    private final CompletableFuture<ApplyResult> result = new CompletableFuture<>();
    private boolean appended;

    /**
     * Reserves capacity for the entry in the log, waiting briefly if necessary.
     *
     * @param log the log to append to
     * @param memory the memory that holds the entry; it is retained until the log no longer needs
     *     it
     * @throws LynseException as {@link ReplicatedLog#admit}
     */
    PendingWrite(ReplicatedLog log, ParsedEntry entry, RequestMemory memory) {
        this.log = log;
        this.admitted = log.admit(entry);
        this.memory = memory;
        memory.retain();
    }

    CompletableFuture<ApplyResult> result() {
        return result;
    }

    /**
     * Returns whether the given log admitted this write. That is false if a checkpoint transfer has
     * replaced the log since.
     */
    boolean wasAdmittedBy(ReplicatedLog current) {
        return log == current;
    }

    void append(Lsn lsn, Epoch epoch) {
        CompletableFuture<ApplyResult> applied = log.append(lsn, epoch, admitted);
        appended = true;
        applied.whenComplete((done, failed) -> {
            memory.release();
            complete(done, failed);
        });
    }

    /**
     * Returns the entry as one frame, or null if the entry is large. An off-heap entry counts as
     * large, because a message can outlive the request's memory.
     */
    @Nullable LogFrame asSmallFrame(Lsn lsn, Epoch epoch) {
        ParsedEntry entry = admitted.entry();
        ByteBuffer payload = entry.payload();
        if (payload.isDirect() || !EntryPart.isSmall(payload.remaining())) return null;
        return new LogFrame(
                lsn,
                epoch,
                entry.type(),
                entry.version(),
                payload.remaining(),
                0,
                true,
                payload.slice());
    }

    void onReply(RequestResult reply) {
        switch (reply) {
            case RequestResult.Written _ -> {
                if (!appended) completeFromCache();
            }
            case RequestResult.Unknown(String reason) ->
                    fail(new LynseError.OutcomeUnknown(reason));
            case RequestResult.Rejected(LynseError error) -> fail(error);
            case RequestResult.Readable _ ->
                    throw new IllegalStateException("Unexpected read result for a write request");
        }
        releaseUnlessAppended();
    }

    /** Fails the write with an unknown outcome, because the protocol will never reply. */
    void abandon(String reason) {
        fail(new LynseError.OutcomeUnknown(reason));
        releaseUnlessAppended();
    }

    /** Completes a retry with the cached result of the original entry. */
    private void completeFromCache() {
        CompletableFuture<ApplyResult> original = log.duplicateResult(admitted.entry());
        if (original == null) {
            fail(
                    new LynseError.OutcomeUnknown(
                            "The result of an earlier attempt of this write is not cached"));
        } else {
            original.whenComplete(this::complete);
        }
    }

    private void complete(@Nullable ApplyResult done, @Nullable Throwable failed) {
        if (done != null) {
            result.complete(done);
        } else if (failed != null) {
            result.completeExceptionally(
                    failed instanceof CompletionException && failed.getCause() != null
                            ? failed.getCause()
                            : failed);
        }
    }

    private void fail(LynseError error) {
        result.completeExceptionally(new LynseException(error));
    }

    private void releaseUnlessAppended() {
        if (appended) return;
        admitted.close();
        memory.release();
    }
}
