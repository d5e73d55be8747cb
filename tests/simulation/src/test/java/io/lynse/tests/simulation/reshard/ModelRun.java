package io.lynse.tests.simulation.reshard;

import io.lynse.coordinator.collection.IncompleteShards;
import io.lynse.coordinator.reshard.GenerationPart;
import io.lynse.coordinator.reshard.ReshardingRun;
import io.lynse.coordinator.reshard.Step;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.World;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/** Performs the steps of one {@link ReshardingRun}, as {@code StepExecutor} does. */
final class ModelRun {
    private static final long GRACE_PERIOD_MAX = 200 * World.MILLI;

    private final ModelCluster cluster;
    private final ModelLeader leader;
    private final ModelCoordinator process;
    private final CollectionImage collection;
    private final ReshardingRun run;
    private Resharding latest;
    private boolean ended;

    ModelRun(ModelCluster cluster, ModelLeader leader, CollectionImage collection) {
        this.cluster = cluster;
        this.leader = leader;
        this.collection = collection;
        process = leader.process;
        latest = collection.requireResharding();
        run = new ReshardingRun(collection.origin(), latest);
    }

    void start() {
        perform(run.first());
    }

    boolean hasEnded() {
        return ended;
    }

    ReshardingRun.Stage stage() {
        return run.progress().stage();
    }

    private void end() {
        ended = true;
    }

    private void perform(Step decided) {
        Step step = cluster.bug.step(decided, stage());
        String name = step.getClass().getSimpleName();
        cluster.world.trace(name.hashCode(), () -> "leader " + leader.lease + ": " + name);
        if (!leader.lease.equals(cluster.metadata.image().lease().epoch()))
            cluster.count(Count.STEP_OF_DEPOSED_LEADER);
        if (isCancelled()) {
            end();
            return;
        }
        if (needsIncompleteShard(step)) {
            end();
            return;
        }
        switch (step) {
            case Step.ReadAccess(var parts, var then) ->
                    onAvailable(
                            parts,
                            (group, part) -> Reply.of(group.access(part.id())),
                            access -> perform(then.apply(access)));
            case Step.Advance(var command, var then) -> advance(command, then);
            case Step.Finish(var command, var then) -> propose(command, _ -> perform(then.get()));
            case Step.Create(var parts, var access, var then) ->
                    onAll(parts, (group, part) -> group.create(part.id(), access), _ -> then.get());
            case Step.SetAccess(var parts, var access, var then) ->
                    onAll(
                            parts,
                            (group, part) -> group.setAccess(part.id(), access),
                            _ -> then.get());
            case Step.ReadChanges(var cursors, var then) ->
                    onAll(
                            List.copyOf(cursors.keySet()),
                            (group, part) ->
                                    group.readChanges(
                                            part.id(), Objects.requireNonNull(cursors.get(part))),
                            then);
            case Step.ListHashes(var parts, var kind, var after, var then) ->
                    onAll(parts, (group, part) -> group.listHashes(part.id(), kind, after), then);
            case Step.Copy copy -> readAndCopy(copy);
            case Step.BuildIndexes(var parts, var then) ->
                    onAll(
                            parts,
                            (_, _) -> Reply.of(cluster.random.chance(0.8)),
                            built -> {
                                var ready = new HashSet<>(parts);
                                ready.removeIf(part -> !built.getOrDefault(part, false));
                                return then.apply(ready);
                            });
            case Step.ReadChecksums(var parts, var then) ->
                    onAll(
                            parts,
                            (group, part) -> group.readChecksum(part.id()),
                            sums -> requireMatch(then.apply(sums)));
            case Step.UploadCheckpoints(var parts, var then) ->
                    onAll(parts, (group, _) -> cluster.store.upload(group), _ -> then.get());
            case Step.UploadImage(var then) ->
                    leader.uploadImage(_ -> perform(then.get()), this::end);
            case Step.AwaitGracePeriod(var then) ->
                    process.schedule(
                            cluster.random.between(0, GRACE_PERIOD_MAX), () -> perform(then.get()));
            case Step.Drop(var parts, var then) ->
                    onAvailable(
                            parts,
                            (group, part) -> group.drop(part.id()),
                            _ -> perform(then.get()));
            case Step.Done _, Step.Failed _ -> end();
        }
    }

    /** Like {@code StepExecutor}, a run neither opens an incomplete shard nor drops its source. */
    private boolean needsIncompleteShard(Step step) {
        CollectionImage target = collection.in(latest.target());
        return switch (step) {
            case Step.Create(var parts, _, _) -> hasIncomplete(collection, parts);
            case Step.SetAccess(var parts, _, _) -> hasIncomplete(collection, parts);
            case Step.Finish _, Step.UploadCheckpoints _ ->
                    latest.phase() != Phase.CANCELLING
                            && hasIncomplete(target, GenerationPart.of(latest.target()));
            default -> false;
        };
    }

    private boolean hasIncomplete(CollectionImage generation, List<GenerationPart> parts) {
        return parts.stream()
                .filter(part -> part.id().equals(generation.id()))
                .anyMatch(part ->
                        IncompleteShards.isIncomplete(
                                generation, cluster.group(part.group()).access(part.id())));
    }

    /** Like {@code ReshardingLoop}, a run ends once its local image shows a cancellation. */
    private boolean isCancelled() {
        Resharding seen = reshardingIn(process.image());
        return seen.phase() == Phase.CANCELLING && latest.phase() != Phase.CANCELLING;
    }

    /** The checksum is a second line of defense, so a run that is not superseded must pass it. */
    private Step requireMatch(Step next) {
        CollectionImage current = cluster.collection();
        if (next instanceof Step.Failed(String reason)
                && current != null
                && latest.equals(current.resharding())) {
            throw new Violation("the checksums of both generations match", reason);
        }
        return next;
    }

    private void advance(Command.AdvanceResharding command, Function<Resharding, Step> then) {
        if (command.next() == Phase.SWITCHED && stage() == ReshardingRun.Stage.STARTING)
            cluster.count(Count.SWITCH_COMPLETED_BY_LATER_RUN);
        if (command.next() == Phase.COPYING && latest.phase() == Phase.SEALING)
            cluster.count(Count.SEAL_ABANDONED);
        propose(
                command,
                image -> {
                    latest = reshardingIn(image);
                    perform(then.apply(latest));
                });
    }

    private Resharding reshardingIn(ClusterImage image) {
        return image.collectionByOrigin(collection.origin())
                .map(CollectionImage::resharding)
                .orElse(latest);
    }

    private void propose(Command command, Consumer<ClusterImage> then) {
        process.callMetadata(
                () -> cluster.metadata.apply(new Command.UnderLease(leader.lease, command)),
                reply -> reply.ifSuccessOrElse(then, this::end));
    }

    private void readAndCopy(Step.Copy copy) {
        List<Key> keys = copy.keys().stream().map(id -> new Key(copy.kind(), id)).toList();
        Map<GenerationPart, List<Key>> sources = partition(latest.source(), keys);
        requireAll(
                List.copyOf(sources.keySet()),
                (group, part) ->
                        group.readForCopy(part.id(), Objects.requireNonNull(sources.get(part))),
                found -> {
                    var values = new HashMap<Key, Value>();
                    found.values().forEach(values::putAll);
                    writeCopy(keys, values, copy.version(), copy.then());
                });
    }

    private void writeCopy(
            List<Key> keys, Map<Key, Value> values, long version, Supplier<Step> then) {
        Map<GenerationPart, List<Key>> targets = partition(latest.target(), keys);
        long writeId = cluster.nextId();
        onAll(
                List.copyOf(targets.keySet()),
                (group, part) ->
                        group.writeCopy(
                                writeId,
                                part.id(),
                                version,
                                Objects.requireNonNull(targets.get(part)),
                                values),
                _ -> then.get());
    }

    private Map<GenerationPart, List<Key>> partition(Generation generation, List<Key> keys) {
        var byPart = new LinkedHashMap<GenerationPart, List<Key>>();
        Key.partition(collection.in(generation), keys)
                .forEach((id, own) -> byPart.put(new GenerationPart(id, generation.id()), own));
        return byPart;
    }

    private <T> void onAll(
            List<GenerationPart> parts,
            BiFunction<ModelGroup, GenerationPart, Reply<T>> work,
            Function<Map<GenerationPart, T>, Step> then) {
        requireAll(parts, work, results -> perform(then.apply(results)));
    }

    /** Ends the run if any call fails. */
    private <T> void requireAll(
            List<GenerationPart> parts,
            BiFunction<ModelGroup, GenerationPart, Reply<T>> work,
            Consumer<Map<GenerationPart, T>> then) {
        onAvailable(
                parts,
                work,
                results -> {
                    if (results.size() == parts.size()) {
                        then.accept(results);
                    } else {
                        end();
                    }
                });
    }

    private <T> void onAvailable(
            List<GenerationPart> parts,
            BiFunction<ModelGroup, GenerationPart, Reply<T>> work,
            Consumer<Map<GenerationPart, T>> then) {
        ModelCoordinator.gather(
                parts,
                (part, done) -> {
                    ModelGroup group = cluster.group(part.group());
                    process.callGroup(group, () -> work.apply(group, part), done);
                },
                then);
    }
}
