package io.lynse.tests.replication;

import static io.lynse.tests.replication.ManualCluster.deadline;

import io.lynse.coordinator.reshard.GenerationCalls;
import io.lynse.coordinator.reshard.GenerationPart;
import io.lynse.coordinator.reshard.GroupGenerations;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Generation;
import io.lynse.metadata.Resharding;
import io.lynse.metadata.Resharding.Phase;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.model.reshard.KeyHashes;
import io.lynse.model.reshard.KeyKind;
import io.lynse.model.row.RowId;

import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/** Performs the steps of a small collection's resharding when the test calls them. */
final class ManualResharding {
    private static final int KEYS_MAX = 1_000;

    private final ManualCluster cluster;
    private final CollectionName name;
    private final GenerationCalls calls;
    private final Generation source;
    private final Generation target;
    private long copyVersion;

    /** Starts the resharding, and creates the empty target. */
    ManualResharding(ManualCluster cluster, CollectionName name, int shards) {
        this.cluster = cluster;
        this.name = name;
        this.calls = new GroupGenerations(cluster.leader.groups());
        cluster.propose(new Command.StartResharding(collection().id(), shards));
        this.source = state().source();
        this.target = state().target();
        reopen();
    }

    ShardGroupId sourceGroup(int index) {
        return source.table().groups().get(index);
    }

    /** Starts a new run, which lifts a seal. */
    void reopen() {
        advance(Phase.COPYING);
        copyVersion = state().version();
        GenerationPart.of(source)
                .forEach(part -> calls.create(part, collection(), access(Mode.OPEN), deadline()));
        GenerationPart.of(target)
                .forEach(part ->
                        calls.create(part, collection(), access(Mode.RECEIVING), deadline()));
    }

    void seal() {
        if (state().phase() != Phase.SEALING) advance(Phase.SEALING);
        setAccess(source, Mode.SEALED);
    }

    /** Performs every step before the switch, but retires only some groups of the source. */
    void retire(int groups) {
        seal();
        for (KeyKind kind : KeyKind.values()) {
            List<RowId> keys =
                    Stream.of(source, target)
                            .flatMap(generation -> GenerationPart.of(generation).stream())
                            .flatMap(part ->
                                    calls
                                            .listHashes(part, kind, null, KEYS_MAX, deadline())
                                            .entries()
                                            .stream())
                            .map(KeyHashes.Entry::key)
                            .distinct()
                            .toList();
            if (keys.isEmpty()) continue;
            calls.copy(
                    collection().in(source),
                    collection().in(target),
                    kind,
                    keys,
                    copyVersion,
                    deadline());
        }
        GenerationPart.of(target)
                .forEach(part -> calls.buildIndexes(part, collection(), deadline()));
        setAccess(target, Mode.OPEN);
        GenerationPart.of(source).stream()
                .limit(groups)
                .forEach(part -> calls.setAccess(part, access(Mode.RETIRED), deadline()));
    }

    /** Performs every step up to the switch. */
    void switchOver() {
        retire(Integer.MAX_VALUE);
        switchRetired();
    }

    /** Completes the switch after {@link #retire}. */
    void switchRetired() {
        setAccess(source, Mode.RETIRED);
        advance(Phase.SWITCHED);
    }

    /** Ends the grace period, and drops the source. */
    void finish() {
        advance(Phase.UPLOADED);
        cluster.propose(new Command.FinishResharding(collection().origin(), state().version()));
        OutgoingEntry drop = OutgoingEntry.drop(source.id());
        for (ShardGroupId group : source.table().groups()) {
            cluster.leader
                    .groups()
                    .repair(
                            group,
                            ManualCluster.TIMEOUT,
                            deadline(),
                            (node, fence, attempt) -> node.append(fence, drop, attempt));
        }
    }

    private void setAccess(Generation generation, Mode mode) {
        GenerationPart.of(generation)
                .forEach(part -> calls.setAccess(part, access(mode), deadline()));
    }

    private CollectionAccess access(Mode mode) {
        return new CollectionAccess(mode, state().version());
    }

    private void advance(Phase next) {
        cluster.propose(
                new Command.AdvanceResharding(collection().origin(), state().version(), next));
    }

    private Resharding state() {
        return collection().requireResharding();
    }

    private CollectionImage collection() {
        return Objects.requireNonNull(cluster.image().collection(name));
    }
}
