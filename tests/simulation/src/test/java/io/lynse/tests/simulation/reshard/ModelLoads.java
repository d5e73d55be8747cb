package io.lynse.tests.simulation.reshard;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Generation;
import io.lynse.metadata.LoadRules;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.tests.simulation.reshard.ReshardSimulation.Count;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Loads snapshots on one leader, in the steps of {@code CollectionReplacement} and {@code
 * CollectionLoads}. {@link LoadRules} decides the switch. A load ends at its first failed step.
 */
final class ModelLoads {
    private final ModelCluster cluster;
    private final ModelLeader leader;
    private boolean busy;

    ModelLoads(ModelCluster cluster, ModelLeader leader) {
        this.cluster = cluster;
        this.leader = leader;
    }

    void load(Map<Key, Value> snapshot, CollectionSpec spec, ReshardOracle oracle) {
        CollectionImage old = leader.process.image().collection(ModelCluster.NAME);
        if (busy || old == null || hidden(leader.process.image()).isPresent()) return;
        busy = true;
        var name =
                new CollectionName(
                        old.name().database(), old.name().collection(), cluster.nextId());
        propose(
                new Command.DeclareCollection(name, spec, null),
                image -> {
                    CollectionImage hidden = Objects.requireNonNull(image.collection(name));
                    oracle.onLoadStarted(hidden.id(), snapshot);
                    var change = new CollectionSwitch(hidden.id(), old.origin());
                    fill(
                            hidden,
                            snapshot,
                            () -> upload(hidden, () -> commit(change, oracle::onLoadAcknowledged)));
                });
    }

    /** Drops the hidden collection of a load that has ended, or repeats its lost switch. */
    void cleanUp() {
        if (busy || hidden(leader.process.image()).isEmpty()) return;
        busy = true;
        leader.process.confirmImage(
                image -> hidden(image).ifPresentOrElse(hidden -> abandon(image, hidden), this::end),
                this::end);
    }

    private void abandon(ClusterImage image, CollectionImage hidden) {
        cluster.count(Count.LOAD_ABANDONED);
        cluster.groups().stream()
                .flatMap(group ->
                        LoadRules.lostSwitch(image, hidden, group.access(hidden.id())).stream())
                .findFirst()
                .ifPresentOrElse(
                        lost -> commit(lost, _ -> {}),
                        () -> propose(new Command.DropCollection(hidden.name()), _ -> end()));
    }

    private void fill(CollectionImage hidden, Map<Key, Value> snapshot, Runnable then) {
        Map<ShardGroupId, List<Key>> keys = Key.partition(hidden, ModelClients.KEYS);
        long writeId = cluster.nextId();
        onAll(
                hidden.generation(),
                group -> group.create(hidden.id(), CollectionAccess.INITIAL),
                () ->
                        onAll(
                                hidden.generation(),
                                group ->
                                        group.fill(
                                                writeId,
                                                hidden.id(),
                                                keys.getOrDefault(group.id, List.of()),
                                                snapshot),
                                then));
    }

    private void upload(CollectionImage hidden, Runnable then) {
        onAll(
                hidden.generation(),
                group -> group.setAccess(hidden.id(), CollectionAccess.LOADED),
                () ->
                        onAll(
                                hidden.generation(),
                                cluster.store::upload,
                                () -> leader.uploadImage(_ -> then.run(), this::end)));
    }

    private void commit(CollectionSwitch change, Consumer<CollectionImage> acknowledge) {
        propose(
                new Command.SwitchCollection(change),
                image ->
                        image.collection(change.loaded())
                                .filter(CollectionImage::keepsReplacedGeneration)
                                .ifPresentOrElse(
                                        loaded -> recordSwitch(loaded, acknowledge), this::end));
    }

    private void recordSwitch(CollectionImage loaded, Consumer<CollectionImage> acknowledge) {
        Resharding replacement = loaded.requireResharding();
        var open = new CollectionAccess(Mode.OPEN, replacement.version());
        var retired = new CollectionAccess(Mode.RETIRED, replacement.version());
        CollectionId old = replacement.source().id();
        onAll(
                loaded.generation(),
                group ->
                        group.access(loaded.id()).equals(CollectionAccess.LOADED)
                                ? group.setAccess(loaded.id(), open)
                                : Reply.DONE,
                () ->
                        onAll(
                                replacement.source(),
                                group ->
                                        group.part(old) == null
                                                ? Reply.DONE
                                                : group.setAccess(old, retired),
                                () -> {
                                    acknowledge.accept(loaded);
                                    end();
                                }));
    }

    private void propose(Command command, Consumer<ClusterImage> then) {
        leader.process.callMetadata(
                () -> cluster.metadata.apply(new Command.UnderLease(leader.lease, command)),
                reply -> reply.ifSuccessOrElse(then, this::end));
    }

    private <T> void onAll(
            Generation generation, Function<ModelGroup, Reply<T>> work, Runnable then) {
        List<ModelGroup> groups = generation.table().groups().stream().map(cluster::group).toList();
        ModelCoordinator.<ModelGroup, T>gather(
                groups,
                (group, done) -> leader.process.callGroup(group, () -> work.apply(group), done),
                results -> {
                    if (results.size() == groups.size()) {
                        then.run();
                    } else {
                        end();
                    }
                });
    }

    private void end() {
        busy = false;
    }

    private static Optional<CollectionImage> hidden(ClusterImage image) {
        return image.collections().values().stream()
                .filter(each -> each.name().isHidden())
                .findFirst();
    }
}
