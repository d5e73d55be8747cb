package io.lynse.coordinator.write;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GenerationWrite;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.GroupCalls.Result;
import io.lynse.coordinator.routing.RowPartition.Part;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * Sends the parts of a write in parallel, and resends the rejected rows if a resharding replaces
 * the generation. {@link GenerationWrite} and {@link Resend} make the decisions.
 */
final class PartSender {

    /** Timeout for one attempt to write one part, excluding the allowance for its size. */
    static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(15);

    /**
     * The throughput that the size allowance assumes: 4 MB/s, for a slow but healthy network and
     * disk.
     */
    private static final long ATTEMPT_BYTES_PER_MILLI = 4_000;

    private final MetadataAuthority authority;
    private final GroupCalls groups;

    PartSender(MetadataAuthority authority, GroupCalls groups) {
        this.authority = authority;
        this.groups = groups;
    }

    /** Splits rows for one generation, and claims the request's key there. */
    interface Planner {
        /**
         * Returns the parts.
         *
         * @param rows positions in the request, ascending
         */
        Plan plan(CollectionImage generation, int[] rows);
    }

    /** The parts for one generation, and the function that encodes them. */
    record Plan(List<Part> parts, Function<Part, OutgoingEntry> entries) {}

    /** The outcome of a part, and the generation that it was sent to. */
    record Sent(GenerationWrite write, PartOutcome outcome) {}

    /**
     * Sends rows, and returns parts that cover each of them once.
     *
     * @throws LynseException if the first plan fails, in which case no row was sent
     */
    List<Sent> send(
            GenerationWrite first,
            int[] rows,
            Planner planner,
            RequestMemory memory,
            Deadline deadline) {
        var sent = new ArrayList<Sent>();
        GenerationWrite write = first;
        Plan plan = planner.plan(write.collection(), rows);
        while (true) {
            var resend = Resend.of(sendOnce(write, plan, memory, deadline), write.keyed());
            if (resend.moved().isEmpty()) return add(sent, write, resend.finished());
            Optional<GenerationWrite> successor = write.successor(authority.image());
            if (successor.isEmpty()) {
                var dropped =
                        new LynseError.NotFound("collection", write.collection().id().toString());
                return add(sent, write, resend.failedWith(dropped));
            }
            try {
                plan = planner.plan(successor.get().collection(), resend.rows());
            } catch (LynseException failed) {
                return add(sent, write, resend.failedWith(failed.error()));
            }
            add(sent, write, resend.finished());
            write = successor.get();
        }
    }

    private static List<Sent> add(
            List<Sent> sent, GenerationWrite write, List<PartOutcome> outcomes) {
        outcomes.forEach(outcome -> sent.add(new Sent(write, outcome)));
        return sent;
    }

    private List<PartOutcome> sendOnce(
            GenerationWrite write, Plan plan, RequestMemory memory, Deadline deadline) {
        List<Part> parts = plan.parts();
        Function<Part, Long> encodeAndSend =
                part -> append(write, part.group(), plan.entries().apply(part), deadline);
        // Each part retains the memory, because parts in flight outlive an abandoned request.
        List<Result<Long>> results =
                groups.inParallel(
                        parts, part -> memory.whileRetained(() -> encodeAndSend.apply(part)));
        var outcomes = new ArrayList<PartOutcome>(parts.size());
        for (int i = 0; i < parts.size(); i++) {
            outcomes.add(
                    switch (results.get(i)) {
                        case Result.Done<Long>(Long changed) ->
                                new PartOutcome(parts.get(i), null, changed);
                        case Result.Failed<Long>(LynseError error) ->
                                new PartOutcome(parts.get(i), error);
                    });
        }
        return outcomes;
    }

    private long append(
            GenerationWrite write, ShardGroupId group, OutgoingEntry entry, Deadline deadline) {
        return groups.write(
                write,
                group,
                ATTEMPT_TIMEOUT.plusMillis(entry.bytes() / ATTEMPT_BYTES_PER_MILLI),
                deadline,
                (node, fence, attempt) -> node.append(fence, entry, attempt));
    }
}
