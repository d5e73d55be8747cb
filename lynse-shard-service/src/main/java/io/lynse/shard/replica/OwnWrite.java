package io.lynse.shard.replica;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.model.Epoch;
import io.lynse.model.Lsn;
import io.lynse.shard.replication.Answer;
import io.lynse.shard.replication.Payload;
import io.lynse.storage.apply.Admitted;
import io.lynse.storage.apply.ReplicatedLog;
import io.lynse.storage.entry.Applied;
import io.lynse.storage.entry.ParsedEntry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;

/**
 * A client's write that is passing through the protocol. Its result completes as soon as the entry is applied, unless the protocol reports a failure first.
 * <p>Except for the result, it is confined to the driver thread.
 */
final class OwnWrite implements Payload {

    private final ReplicatedLog log;
    private final Admitted admitted;
    private final RequestMemory memory;
    private final CompletableFuture<Applied> result = new CompletableFuture<>();
    private boolean appended;

    /**
     * Reserves capacity for the entry in the log, waiting briefly if necessary.
     *
     * @param log the log to append to
     * @param memory the memory that holds the entry; it is retained until the log no longer needs it
     * @throws LynseException as {@link ReplicatedLog#admit}
     */
    OwnWrite(ReplicatedLog log, ParsedEntry entry, RequestMemory memory) {
        this.log = log;
        this.admitted = log.admit(entry);
        this.memory = memory;
        memory.retain();
    }

    CompletableFuture<Applied> result() {
        return result;
    }

    /** Returns whether the given log admitted this write. That is false if a snapshot has replaced the log since. */
    boolean isFor(ReplicatedLog now) {
        return log == now;
    }

    void append(Lsn lsn, Epoch epoch) {
        CompletableFuture<Applied> applied = log.append(lsn, epoch, admitted);
        appended = true;
        applied.whenComplete((done, failed) -> {
            memory.release();
            complete(done, failed);
        });
    }

    void answered(Answer answer) {
        switch (answer) {
            case Answer.Written _ -> {
                if (!appended) repeat();
            }
            case Answer.Unknown(String reason) -> fail(new LynseError.OutcomeUnknown(reason));
            case Answer.Refused(LynseError error) -> fail(error);
            case Answer.Readable _ -> throw new IllegalStateException("Unexpected read result for a write request");
        }
        giveBack();
    }

    /** Fails the write with an unknown outcome, because the protocol will never reply. */
    void forgotten(String reason) {
        fail(new LynseError.OutcomeUnknown(reason));
        giveBack();
    }

    /** Completes a retry with the cached result of the original entry. */
    private void repeat() {
        CompletableFuture<Applied> first = log.repeated(admitted.entry());
        if (first == null) fail(new LynseError.OutcomeUnknown("The write was applied, but its result is no longer cached"));
        else first.whenComplete(this::complete);
    }

    private void complete(@Nullable Applied done, @Nullable Throwable failed) {
        if (done != null) result.complete(done);
        else if (failed != null) result.completeExceptionally(failed instanceof CompletionException && failed.getCause() != null ? failed.getCause() : failed);
    }

    private void fail(LynseError error) {
        result.completeExceptionally(new LynseException(error));
    }

    private void giveBack() {
        if (appended) return;
        admitted.close();
        memory.release();
    }
}
