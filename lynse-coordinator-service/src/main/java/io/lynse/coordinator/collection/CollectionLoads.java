package io.lynse.coordinator.collection;

import io.lynse.coordinator.lease.LeaderCommands;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.coordinator.shardclient.data.OutgoingEntry;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Generation;
import io.lynse.metadata.LoadRules;
import io.lynse.metadata.Resharding;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSwitch;
import io.lynse.model.request.Deadline;
import io.lynse.model.reshard.CollectionAccess;
import io.lynse.model.reshard.CollectionAccess.Mode;
import io.lynse.objectstore.store.ObjectStoreException;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * Ends the loads of hidden collections on the leader. Thread-safe.
 *
 * <p>The object store has all loaded rows before the switch, and the groups record the switch in
 * their access. A restore therefore finds one whole generation with an image from either side of
 * the switch. See {@link LoadRules}.
 */
public final class CollectionLoads {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final Duration UPLOAD_TIMEOUT = Duration.ofHours(1);

    private final MetadataAuthority authority;
    private final LeaderCommands commands;
    private final GroupCalls groups;
    private final SchemaCalls schema;
    private final SwitchGate switches;
    private final UnknownShardMonitor unknownShards;
    private final @Nullable Consumer<Deadline> storeImage;

    CollectionLoads(
            MetadataAuthority authority,
            LeaderCommands commands,
            GroupCalls groups,
            SchemaCalls schema,
            SwitchGate switches,
            UnknownShardMonitor unknownShards,
            @Nullable Consumer<Deadline> storeImage) {
        this.authority = authority;
        this.commands = commands;
        this.groups = groups;
        this.schema = schema;
        this.switches = switches;
        this.unknownShards = unknownShards;
        this.storeImage = storeImage;
    }

    public List<CollectionName> list() {
        return authority.image().catalog().hidden().stream().map(CollectionImage::name).toList();
    }

    /** Performs a switch. The upload and the later steps have their own time limits. */
    public void switchCollection(CollectionSwitch change, Deadline deadline) {
        Optional<CollectionImage> hidden =
                authority
                        .confirmedImage(deadline.atMost(CALL_TIMEOUT))
                        .collection(change.loaded())
                        .filter(loaded -> loaded.name().isHidden());
        if (hidden.isPresent()) {
            setAccess(hidden.get().generation(), CollectionAccess.LOADED, deadline);
            upload(hidden.get());
            switches.awaitOpen(() -> true);
        }
        commit(change, Deadline.after(CALL_TIMEOUT));
    }

    private void upload(CollectionImage hidden) {
        if (storeImage == null) return;
        Deadline deadline = Deadline.after(UPLOAD_TIMEOUT);
        List<String> _ =
                groups.allOrThrow(
                        hidden.table().groups(),
                        group ->
                                groups.onPrimary(
                                        group,
                                        UPLOAD_TIMEOUT,
                                        deadline,
                                        ShardClient::uploadCheckpoint));
        try {
            storeImage.accept(Deadline.after(CALL_TIMEOUT));
        } catch (ObjectStoreException failed) {
            throw new LynseException(
                    new LynseError.Unavailable(
                            "cannot upload the cluster image: " + failed.getMessage(),
                            CALL_TIMEOUT),
                    failed);
        }
    }

    private void commit(CollectionSwitch change, Deadline deadline) {
        ClusterImage before = authority.image();
        before.collection(change.loaded())
                .filter(loaded -> loaded.name().isHidden())
                .map(loaded -> before.collection(loaded.name().visible()))
                .ifPresent(replaced -> unknownShards.requireRemovable(replaced, deadline));
        LeaderCommands.Result result =
                commands.propose(new Command.SwitchCollection(change), deadline);
        CollectionImage current = result.image().collection(change.loaded()).orElse(null);
        // The collection may already have been dropped, or be in a resharding that owns its access.
        if (current == null || (current.resharding() != null && !current.keepsReplacedGeneration()))
            return;
        Resharding replacement = current.resharding();
        long version = replacement == null ? result.image().metaEpoch() : replacement.version();
        recordSwitch(current, version, deadline);
        if (replacement == null) return;
        retire(replacement.source(), version, deadline);
        CollectionImage old = before.collection(current.name());
        if (old != null && !old.id().equals(current.id()) && old.resharding() != null)
            drop(old.requireResharding().other(), result, deadline);
    }

    /** Skips a shard with any other access, which is incomplete or already shows the switch. */
    private void recordSwitch(CollectionImage loaded, long version, Deadline deadline) {
        var entry = OutgoingEntry.setAccess(loaded.id(), new CollectionAccess(Mode.OPEN, version));
        List<Long> _ =
                groups.allOrThrow(
                        loaded.table().groups(),
                        group ->
                                readAccess(group, loaded, deadline).equals(CollectionAccess.LOADED)
                                        ? append(group, entry, deadline)
                                        : 0L);
    }

    /** Keeps a coordinator with an outdated image from using the replaced generation. */
    private void retire(Generation replaced, long version, Deadline deadline) {
        var entry =
                OutgoingEntry.setAccess(replaced.id(), new CollectionAccess(Mode.RETIRED, version));
        for (var result :
                groups.inParallel(
                        replaced.table().groups(), group -> append(group, entry, deadline))) {
            if (result instanceof GroupCalls.Result.Failed<Long>(LynseError error)
                    && !(error instanceof LynseError.NotFound)) throw new LynseException(error);
        }
    }

    /** Drops a hidden collection, or repeats its switch if only the metadata has lost that. */
    public void abandon(CollectionName name, Deadline deadline) {
        Deadline within = deadline.atMost(CALL_TIMEOUT);
        ClusterImage image = authority.confirmedImage(within);
        CollectionImage hidden = image.collection(name);
        if (hidden == null) return;
        Optional<CollectionSwitch> lost =
                groups
                        .allOrThrow(
                                hidden.table().groups(), group -> readAccess(group, hidden, within))
                        .stream()
                        .flatMap(access -> LoadRules.lostSwitch(image, hidden, access).stream())
                        .findAny();
        if (lost.isPresent()) {
            commit(lost.get(), within);
            return;
        }
        unknownShards.requireRemovable(hidden, within);
        LeaderCommands.Result result = commands.propose(new Command.DropCollection(name), within);
        // Without a record, a delayed switch may have made the collection visible.
        if (!result.records().isEmpty()) drop(hidden.generation(), result, within);
    }

    /** Frees a visible name on the groups, which store a hidden collection under that name. */
    void abandonAllOf(CollectionName name, Deadline deadline) {
        for (CollectionName hidden : list()) {
            if (hidden.visible().equals(name)) abandon(hidden, deadline);
        }
    }

    private CollectionAccess readAccess(
            ShardGroupId group, CollectionImage hidden, Deadline deadline) {
        return groups.onPrimary(
                group,
                CALL_TIMEOUT,
                deadline,
                (node, fence, attempt) ->
                        node.generation(fence, hidden.id(), attempt).readAccess());
    }

    private void setAccess(Generation generation, CollectionAccess access, Deadline deadline) {
        OutgoingEntry entry = OutgoingEntry.setAccess(generation.id(), access);
        List<Long> _ =
                groups.allOrThrow(
                        generation.table().groups(), group -> append(group, entry, deadline));
    }

    private long append(ShardGroupId group, OutgoingEntry entry, Deadline deadline) {
        return groups.repair(
                group,
                CALL_TIMEOUT,
                deadline,
                (node, fence, attempt) -> node.append(fence, entry, attempt));
    }

    private void drop(Generation unused, LeaderCommands.Result decided, Deadline deadline) {
        schema.applyToAll(
                unused.table().groups(),
                OutgoingEntry.drop(unused.id()),
                decided.lease(),
                deadline);
    }
}
