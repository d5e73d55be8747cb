package io.lynse.coordinator.write;

import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GenerationWrite;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.routing.RowPartition;
import io.lynse.coordinator.routing.RowPartition.Part;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.coordinator.write.PartSender.Plan;
import io.lynse.coordinator.write.PartSender.Sent;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.memory.RequestMemory;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.request.Deadline;
import io.lynse.model.request.IdempotencyKey;
import io.lynse.model.request.RequestDigest;
import io.lynse.model.request.RequestId;
import io.lynse.model.row.BatchRules;
import io.lynse.model.row.HybridClock;
import io.lynse.model.row.Ids;
import io.lynse.model.row.RowBatch;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Splits a batch by shard group, sends the parts in parallel, and reports the outcome of every row.
 */
public final class WriteService {

    /**
     * Maximum rounds of collisions between generated and explicit ids. More rounds mean that a
     * client inserts ids faster than new ones can be allocated.
     */
    private static final int COLLISION_ROUNDS_MAX = 16;

    private final MetadataAuthority authority;
    private final PartSender sender;
    private final IdBlocks blocks;
    private final KeyClaims claims;
    private final HybridClock clock;
    private final PartWriteIds randomWriteIds;

    /**
     * Creates the service.
     *
     * @param writeIds supplies 16 random bytes
     */
    public WriteService(
            MetadataAuthority authority,
            GroupCalls groups,
            HybridClock clock,
            Supplier<byte[]> writeIds) {
        this.authority = authority;
        this.sender = new PartSender(authority, groups);
        this.blocks = new IdBlocks(authority);
        this.claims = new KeyClaims(groups, PartSender.ATTEMPT_TIMEOUT);
        this.clock = clock;
        this.randomWriteIds = PartWriteIds.random(writeIds);
    }

    /**
     * Writes a batch of rows.
     *
     * @param key the client's idempotency key, or null
     * @param memory holds the batch; the parts are sent directly from it
     * @param firstFreeId finds the lowest integer id above all rows of the collection; called only
     *     if ids must be generated
     * @return one id per row, in row order
     * @throws LynseException InvalidArgument if the whole batch is rejected, PartialWrite if only
     *     some groups wrote their part, or KeyReused if a different request used the key
     */
    public Ids write(
            CollectionImage collection,
            RowBatch batch,
            @Nullable IdempotencyKey key,
            RequestMemory memory,
            IdBlocks.FirstFreeIdLookup firstFreeId,
            Deadline deadline) {
        if (batch.count() == 0) return Ids.NONE;
        rejectNonFinite(batch);
        BatchRules.check(batch, collection.elementType());
        Ids ids = batch.ids();
        KeyedRequest keyed = KeyedRequest.of(key, given -> RequestDigest.of(batch, given));
        setOrCheckDimension(collection, batch.vectors().dimension(), deadline);
        // All groups and all resent parts share one stamp; the row position breaks ties. A client
        // retry gets a new stamp.
        long stamp = clock.next();
        if (ids == null) {
            return writeWithGeneratedIds(
                    collection, batch, keyed, memory, stamp, firstFreeId, deadline);
        }
        PartEncoder entries =
                (generation, part, request) ->
                        OutgoingEntry.writeRows(generation, batch, part.rows(), stamp, request);
        throwIfFailed(
                sendParts(collection, ids, keyed, SplitCheck.none(), entries, memory, deadline),
                ids);
        return ids;
    }

    /**
     * Rows that get their ids together.
     *
     * @param write the first generation that receives the rows
     * @param round how many times a group has rejected the rows because of an id collision
     * @param rejectedBy the group that last rejected them, or null in the first round
     */
    private record IdRound(
            GenerationWrite write, int[] rows, int round, @Nullable ShardGroupId rejectedBy) {}

    /**
     * Writes rows with generated ids. If a generated id collides with an explicit one, the group
     * rejects its part and those rows get new ids. All other rows keep theirs. Each rejected part
     * gets its own round and key claim, so that a client's retry finds the same ids even if a
     * different set of groups responds.
     */
    private Ids writeWithGeneratedIds(
            CollectionImage collection,
            RowBatch batch,
            @Nullable KeyedRequest keyed,
            RequestMemory memory,
            long stamp,
            IdBlocks.FirstFreeIdLookup firstFreeId,
            Deadline deadline) {
        var ids = new long[batch.count()];
        var finalOutcomes = new ArrayList<PartOutcome>();
        var pendingRounds = new ArrayDeque<IdRound>();
        pendingRounds.add(
                new IdRound(
                        GenerationWrite.first(collection, keyed != null),
                        allRows(ids.length),
                        0,
                        null));
        while (!pendingRounds.isEmpty()) {
            IdRound idRound = pendingRounds.remove();
            List<Sent> parts;
            try {
                Ids.Range allocated =
                        blocks.take(
                                collection.origin(), idRound.rows().length, firstFreeId, deadline);
                var planner =
                        new RoundPlanner(idRound, allocated, ids, batch, keyed, stamp, deadline);
                parts = sender.send(idRound.write(), idRound.rows(), planner, memory, deadline);
            } catch (LynseException failure) {
                if (idRound.rejectedBy() == null) throw failure;
                // Other rows may already be written, so report this failure as one part of the
                // result.
                finalOutcomes.add(
                        new PartOutcome(
                                new Part(idRound.rejectedBy(), idRound.rows()), failure.error()));
                continue;
            }
            if (parts.stream().anyMatch(sent -> isIdCollision(sent.outcome()))) {
                blocks.invalidate(collection.origin());
            }
            for (Sent sent : parts) {
                PartOutcome outcome = sent.outcome();
                if (idRound.round() < COLLISION_ROUNDS_MAX && isIdCollision(outcome)) {
                    pendingRounds.add(
                            new IdRound(
                                    sent.write(),
                                    outcome.part().rows(),
                                    idRound.round() + 1,
                                    outcome.part().group()));
                } else {
                    finalOutcomes.add(outcome);
                }
            }
        }
        Ids assigned = toCompactIds(ids);
        throwIfFailed(finalOutcomes, assigned);
        return assigned;
    }

    /**
     * Assigns the ids of one round. In each generation it claims the ids of the previous one, so
     * that a retry gets the same ids in whichever generation it starts.
     */
    private final class RoundPlanner implements PartSender.Planner {
        private final IdRound round;
        private final long[] requestIds;
        private final RowBatch batch;
        private final @Nullable KeyedRequest keyed;
        private final long stamp;
        private final Deadline deadline;
        private Ids.Range roundIds;

        /**
         * Creates the planner.
         *
         * @param requestIds receives the ids, by position in the request
         */
        RoundPlanner(
                IdRound round,
                Ids.Range allocated,
                long[] requestIds,
                RowBatch batch,
                @Nullable KeyedRequest keyed,
                long stamp,
                Deadline deadline) {
            this.round = round;
            this.roundIds = allocated;
            this.requestIds = requestIds;
            this.batch = batch;
            this.keyed = keyed;
            this.stamp = stamp;
            this.deadline = deadline;
        }

        @Override
        public Plan plan(CollectionImage generation, int[] rows) {
            CollectionId id = generation.id();
            if (keyed != null) {
                RequestId claim = keyed.claim(id, round.round(), round.rows());
                roundIds = claims.claim(generation, keyed, claim, roundIds, deadline).orElseThrow();
            }
            // Both arrays are ascending, and the round has every row of the plan.
            int index = 0;
            for (int row : rows) {
                while (round.rows()[index] != row) index++;
                requestIds[row] = roundIds.intAt(index);
            }
            Ids ids = toCompactIds(requestIds);
            RowBatch assigned = batch.withIds(ids);
            PartWriteIds writeIds = keyed == null ? randomWriteIds : keyed.parts(id, roundIds);
            return new Plan(
                    RowPartition.of(generation, ids, rows),
                    part ->
                            OutgoingEntry.writeRows(
                                    id, assigned, part.rows(), stamp, writeIds.of(part)));
        }
    }

    /**
     * Returns whether a group rejected a part because one of its ids exists. Generated ids are
     * valid and distinct, so that is the only possible error on the field {@code ids}.
     */
    private static boolean isIdCollision(PartOutcome outcome) {
        return outcome.error() instanceof LynseError.InvalidArgument(String field, _, _)
                && field.equals("ids");
    }

    /**
     * Sets or clears tombstones. Unknown ids are ignored.
     *
     * @param key the client's idempotency key, or null
     */
    public void setTombstones(
            CollectionImage collection,
            Ids ids,
            boolean deleted,
            @Nullable IdempotencyKey key,
            Deadline deadline) {
        if (ids.size() == 0) return;
        List<PartOutcome> outcomes =
                sendParts(
                        collection,
                        ids,
                        KeyedRequest.of(key, _ -> RequestDigest.of(ids, deleted)),
                        SplitCheck.none(),
                        (generation, part, request) ->
                                tombstoneEntry(generation, ids, part, deleted, request),
                        RequestMemory.unbounded(),
                        deadline);
        throwIfFailed(outcomes, ids);
    }

    private static OutgoingEntry tombstoneEntry(
            CollectionId generation, Ids ids, Part part, boolean deleted, RequestId request) {
        Ids partIds = part.rows().length == ids.size() ? ids : ids.pick(part.rows());
        return OutgoingEntry.markRows(generation, partIds, deleted, request);
    }

    /**
     * Encodes one part of a request. A resharding can send the same rows to a second generation.
     */
    interface PartEncoder {
        OutgoingEntry encode(CollectionId generation, Part part, RequestId request);
    }

    /**
     * Claims the idempotency key, if any, and sends a request with explicit ids.
     *
     * @return parts that cover each row once
     * @throws LynseException if no row was sent
     */
    List<PartOutcome> sendParts(
            CollectionImage collection,
            Ids ids,
            @Nullable KeyedRequest keyed,
            SplitCheck split,
            PartEncoder entries,
            RequestMemory memory,
            Deadline deadline) {
        PartSender.Planner planner =
                (generation, rows) -> {
                    List<Part> parts = RowPartition.of(generation, ids, rows);
                    split.runIfSplit(parts);
                    PartWriteIds writeIds = claimKey(generation, keyed, deadline);
                    return new Plan(
                            parts,
                            part -> entries.encode(generation.id(), part, writeIds.of(part)));
                };
        var first = GenerationWrite.first(collection, keyed != null);
        return sender.send(first, allRows(ids.size()), planner, memory, deadline).stream()
                .map(Sent::outcome)
                .toList();
    }

    private PartWriteIds claimKey(
            CollectionImage generation, @Nullable KeyedRequest keyed, Deadline deadline) {
        if (keyed == null) return randomWriteIds;
        claims.claim(generation, keyed, keyed.claim(generation.id()), null, deadline);
        return keyed.parts(generation.id(), null);
    }

    private static int[] allRows(int count) {
        return IntStream.range(0, count).toArray();
    }

    /** Returns the clock value for the order stamps of one request. */
    long nextStamp() {
        return clock.next();
    }

    static void throwIfFailed(List<PartOutcome> outcomes, Ids ids) {
        WriteErrors.of(outcomes, ids)
                .ifPresent(error -> {
                    throw new LynseException(error);
                });
    }

    private static void rejectNonFinite(RowBatch batch) {
        int row = batch.vectors().firstNonFiniteRow();
        if (row >= 0) {
            throw new LynseException(
                    LynseError.invalid(
                            "vectors", "vectors[" + row + "] has a component that is not finite"));
        }
    }

    /**
     * Sets the dimension on the first insert, and checks it on later ones. Runs before any group is
     * written, so that two concurrent first inserts cannot set different dimensions in different
     * groups.
     */
    void setOrCheckDimension(CollectionImage collection, int dimension, Deadline deadline) {
        if (collection.dimension() == dimension) return;
        if (collection.dimension() != 0) {
            throw new LynseException(
                    LynseError.invalid(
                            "vectors",
                            "Dimension mismatch: expected "
                                    + collection.dimension()
                                    + ", got "
                                    + dimension));
        }
        WritePreparation.step(() ->
                authority.propose(new Command.FixDimension(collection.id(), dimension), deadline));
    }

    private static Ids toCompactIds(long[] ids) {
        for (int i = 1; i < ids.length; i++) {
            if (ids[i] != ids[0] + i) return Ids.of(ids);
        }
        return Ids.range(ids[0], ids.length);
    }
}
