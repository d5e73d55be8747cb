package io.lynse.coordinator.reshard;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.coordinator.upload.ImageUploader;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.MetadataRecord;
import io.lynse.metadata.Resharding;
import io.lynse.model.request.Deadline;

import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;

/** Performs the steps of a resharding on the shard groups, the metadata and the object store. */
public final class StepExecutor {
    /** Clients may be waiting for the next run, so an unavailable group must not delay it long. */
    private static final Duration ACCESS_TIMEOUT = Duration.ofSeconds(2);

    private static final Duration PROPOSAL_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration DROP_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration UPLOAD_TIMEOUT = Duration.ofHours(1);

    /** The keys in one page of a generation, over all its groups. */
    private static final int PAGE_KEYS = 8_192;

    private final LeaderCommands commands;
    private final GroupCalls groups;
    private final GenerationCalls generations;
    private final ImageUploader images;

    public StepExecutor(
            LeaderCommands commands,
            GroupCalls groups,
            GenerationCalls generations,
            ImageUploader images) {
        this.commands = commands;
        this.groups = groups;
        this.generations = generations;
        this.images = images;
    }

    /**
     * Performs a step, and returns the next one. Waiting is the caller's job. Blocks.
     *
     * @param collection a collection that is being resharded
     * @param deadline limits the calls that copy or check data
     */
    Step execute(Step step, CollectionImage collection, Deadline deadline) {
        Resharding resharding = collection.requireResharding();
        return switch (step) {
            case Step.ReadAccess(var parts, var then) -> {
                Deadline within = deadline.atMost(ACCESS_TIMEOUT);
                yield then.apply(available(parts, part -> generations.readAccess(part, within)));
            }
            case Step.Advance(var command, var then) -> {
                var result = commands.propose(command, deadline.atMost(PROPOSAL_TIMEOUT));
                var changed = (MetadataRecord.ReshardingChanged) result.records().getFirst();
                yield then.apply(Objects.requireNonNull(changed.resharding()));
            }
            case Step.Finish(var command, var then) -> {
                if (resharding.phase() != Resharding.Phase.CANCELLING)
                    requireCompleteTarget(collection, deadline);
                var _ = commands.propose(command, deadline.atMost(PROPOSAL_TIMEOUT));
                yield then.get();
            }
            case Step.Create(var parts, var access, var then) -> {
                onAll(
                        parts,
                        part -> {
                            requireComplete(part, collection, deadline);
                            generations.create(part, collection, access, deadline);
                        });
                yield then.get();
            }
            case Step.SetAccess(var parts, var access, var then) -> {
                onAll(
                        parts,
                        part -> {
                            requireComplete(part, collection, deadline);
                            generations.setAccess(part, access, deadline);
                        });
                yield then.get();
            }
            case Step.ReadChanges(var cursors, var then) ->
                    then.apply(
                            fromAll(
                                    List.copyOf(cursors.keySet()),
                                    part ->
                                            generations.readChanges(
                                                    part,
                                                    Objects.requireNonNull(cursors.get(part)),
                                                    deadline)));
            case Step.ListHashes(var parts, var kind, var after, var then) ->
                    then.apply(
                            fromAll(
                                    parts,
                                    part ->
                                            generations.listHashes(
                                                    part,
                                                    kind,
                                                    after,
                                                    pageKeys(part, parts),
                                                    deadline)));
            case Step.Copy(var kind, var keys, long version, var then) -> {
                generations.copy(
                        collection.in(resharding.source()),
                        collection.in(resharding.target()),
                        kind,
                        keys,
                        version,
                        deadline);
                yield then.get();
            }
            case Step.BuildIndexes(var parts, var then) -> {
                var ready = new HashSet<GenerationPart>();
                fromAll(parts, part -> generations.buildIndexes(part, collection, deadline))
                        .forEach((part, built) -> {
                            if (built) ready.add(part);
                        });
                yield then.apply(ready);
            }
            case Step.ReadChecksums(var parts, var then) ->
                    then.apply(fromAll(parts, part -> generations.readChecksum(part, deadline)));
            case Step.UploadCheckpoints(var parts, var then) -> {
                requireCompleteTarget(collection, deadline);
                if (images.hasStore()) onAll(parts, this::uploadCheckpoint);
                yield then.get();
            }
            case Step.UploadImage(var then) -> {
                if (images.hasStore()) images.storeNow(deadline);
                yield then.get();
            }
            case Step.AwaitGracePeriod(var then) -> then.get();
            case Step.Drop(var parts, var then) -> {
                // The reconciler drops the parts of the groups that fail here.
                var _ = available(parts, this::drop);
                yield then.get();
            }
            case Step.Done _, Step.Failed _ -> step;
        };
    }

    /** The source is needed for as long as a shard of the target is incomplete. */
    private void requireCompleteTarget(CollectionImage collection, Deadline deadline) {
        CollectionImage target = collection.in(collection.requireResharding().target());
        onAll(
                GenerationPart.of(target.generation()),
                part -> requireComplete(part, target, deadline));
    }

    /** Throws if the part is an incomplete shard of the current generation. */
    private void requireComplete(
            GenerationPart part, CollectionImage collection, Deadline deadline) {
        if (part.id().equals(collection.id())
                && IncompleteShards.isSwitched(collection)
                && IncompleteShards.isIncomplete(
                        collection, generations.readAccess(part, deadline))) {
            throw new LynseException(
                    new LynseError.Conflict(
                            "the shard of collection %s in shard group %s is incomplete; see lynse status"
                                    .formatted(collection.name(), part.group())));
        }
    }

    /** Sizes the pages so that those of both generations reach about equally far. */
    private static int pageKeys(GenerationPart part, List<GenerationPart> all) {
        long siblings = all.stream().filter(other -> other.id().equals(part.id())).count();
        return (int) Math.ceilDiv(PAGE_KEYS, siblings);
    }

    private void uploadCheckpoint(GenerationPart part) {
        groups.onPrimary(
                part.group(),
                UPLOAD_TIMEOUT,
                Deadline.after(UPLOAD_TIMEOUT),
                ShardClient::uploadCheckpoint);
    }

    private long drop(GenerationPart part) {
        OutgoingEntry entry = OutgoingEntry.drop(part.id());
        return groups.repair(
                part.group(),
                DROP_TIMEOUT,
                Deadline.after(DROP_TIMEOUT),
                (node, fence, attempt) -> node.append(fence, entry, attempt));
    }

    private void onAll(List<GenerationPart> parts, Consumer<GenerationPart> call) {
        var _ =
                groups.allOrThrow(
                        parts,
                        part -> {
                            call.accept(part);
                            return part;
                        });
    }

    private <T> Map<GenerationPart, T> fromAll(
            List<GenerationPart> parts, Function<GenerationPart, T> call) {
        List<T> values = groups.allOrThrow(parts, call);
        var byPart = new HashMap<GenerationPart, T>();
        for (int i = 0; i < parts.size(); i++) byPart.put(parts.get(i), values.get(i));
        return byPart;
    }

    private <T> Map<GenerationPart, T> available(
            List<GenerationPart> parts, Function<GenerationPart, T> call) {
        List<GroupCalls.Result<T>> results = groups.inParallel(parts, call);
        var byPart = new HashMap<GenerationPart, T>();
        for (int i = 0; i < parts.size(); i++) {
            if (results.get(i) instanceof GroupCalls.Result.Done<T>(T value))
                byPart.put(parts.get(i), value);
        }
        return byPart;
    }
}
