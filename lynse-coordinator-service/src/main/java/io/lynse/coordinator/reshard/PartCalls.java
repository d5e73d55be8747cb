package io.lynse.coordinator.reshard;

import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.data.EntryOutcome;
import io.lynse.coordinator.shardclient.data.GenerationClient;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.RequestId;

import java.time.Duration;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Function;

/**
 * Runs the reads and log entries of a resharding on the primary of a part, with retries.
 *
 * @param appendTimeout limits all attempts of a small entry together. The run then fails, and the
 *     next run fences an entry whose outcome is unknown.
 */
record PartCalls(GroupCalls groups, Duration appendTimeout) {
    /** The first checksum of a part reads all its rows. A failover ends an attempt early. */
    private static final Duration READ_ATTEMPT_TIMEOUT = Duration.ofMinutes(10);

    /** A large entry gets additional time at this rate. */
    private static final long APPEND_BYTES_PER_SECOND = 1 << 20;

    <T> T read(GenerationPart part, Deadline deadline, Function<GenerationClient, T> read) {
        return onPrimary(
                part,
                deadline,
                (node, fence, attempt) -> read.apply(node.generation(fence, part.id(), attempt)));
    }

    <T> T onPrimary(GenerationPart part, Deadline deadline, GroupCalls.Attempt<T> attempt) {
        return groups.onPrimary(part.group(), READ_ATTEMPT_TIMEOUT, deadline, attempt);
    }

    /** Applies an entry to an existing part. */
    void append(GenerationPart part, OutgoingEntry entry, Deadline deadline) {
        Duration timeout = timeoutFor(entry);
        long _ =
                groups.repair(
                        part.group(), timeout, deadline.atMost(timeout), attempt(part, entry));
    }

    /** Like {@link #append}, but waits for the reconciler if the group lacks the database. */
    void appendCreation(GenerationPart part, OutgoingEntry entry, Deadline deadline) {
        Duration timeout = timeoutFor(entry);
        long _ =
                groups.write(part.group(), timeout, deadline.atMost(timeout), attempt(part, entry));
    }

    private Duration timeoutFor(OutgoingEntry entry) {
        return appendTimeout.plusSeconds(entry.bytes() / APPEND_BYTES_PER_SECOND);
    }

    /** Returns a new identity, which all retries of one entry share. */
    static RequestId newRequestId() {
        var writeId = new byte[RequestId.WRITE_ID_BYTES];
        ThreadLocalRandom.current().nextBytes(writeId);
        return new RequestId(writeId, 0);
    }

    private static GroupCalls.Attempt<EntryOutcome<Long>> attempt(
            GenerationPart part, OutgoingEntry entry) {
        return (node, fence, deadline) -> {
            EntryOutcome<Long> outcome = node.append(fence, entry, deadline);
            if (!(outcome instanceof EntryOutcome.Rejected<Long>(LynseError error))) return outcome;
            return switch (error) {
                // Unlike a client's write, an outdated copy never succeeds on a retry.
                case LynseError.Sealed _ ->
                        conflict(
                                part,
                                "collection "
                                        + part.id()
                                        + " does not accept the copies of this run");
                case LynseError.Conflict(String reason) -> conflict(part, reason);
                default -> outcome;
            };
        };
    }

    private static EntryOutcome<Long> conflict(GenerationPart part, String reason) {
        return new EntryOutcome.Rejected<>(
                new LynseError.Conflict("shard group " + part.group() + ": " + reason));
    }
}
