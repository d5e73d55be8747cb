package io.lynse.tests.simulation.catalog;

import io.lynse.coordinator.collection.CatalogRepair;
import io.lynse.coordinator.collection.Reconciliation;
import io.lynse.coordinator.collection.Reconciliation.Step;
import io.lynse.coordinator.write.IdBlock;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.Decision;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.collection.CollectionId;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.collection.CollectionSpec;
import io.lynse.model.row.ElementType;
import io.lynse.model.row.Ids;
import io.lynse.tests.oracle.Violation;
import io.lynse.tests.simulation.RandomSource;
import io.lynse.tests.simulation.SimMetadata;
import io.lynse.tests.simulation.World;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongConsumer;

/**
 * A simulated coordinator that declares and drops collections, generates ids and reconciles groups,
 * using the production logic. All coordinators do so concurrently, which is harsher than having one
 * leader.
 */
final class CatalogCoordinator {

    /**
     * A collection that was found by name.
     *
     * @param asOf the meta epoch of the image in which it was found
     */
    record ResolvedCollection(CollectionImage collection, long asOf) {}

    /** A row that was inserted. */
    record Inserted(long row, long value) {}

    private static final long CALL_TIMEOUT = 400 * World.MILLI;
    private static final long RETRIES = 4;
    private static final int ROUNDS_MAX = 5; // maximum rounds of id collisions for one insert
    private static final long RECONCILE_INTERVAL = 3 * World.SECOND;

    final String address;
    private final CatalogSimulation cluster;
    private final World world;
    private final RandomSource random;
    private final Map<CollectionId, IdBlock> blocks = new HashMap<>();
    // The group's epoch at its last reconciliation.
    private final Map<CatalogGroup, Long> reconciled = new HashMap<>();
    private final Map<CatalogGroup, Long> reconciledAt = new HashMap<>();
    private final Set<CatalogGroup> needsReconciliation = new HashSet<>();
    private final Set<CatalogGroup> reconciling = new HashSet<>();
    private ClusterImage image;
    private long incarnation;

    CatalogCoordinator(CatalogSimulation cluster, String address) {
        this.cluster = cluster;
        this.world = cluster.world;
        random = world.randomSource("coordinator " + address);
        this.address = address;
        image = cluster.metadata.image();
        cluster.metadata.watch(seen -> {
            if (!cluster.network.isCut("metadata", address)) updateImage(seen);
        });
        start();
    }

    /** Starts or restarts the process, which loses all its state. */
    void start() {
        incarnation++;
        image = cluster.metadata.image();
        blocks.clear();
        reconciled.clear();
        reconciledAt.clear();
        needsReconciliation.clear();
        reconciling.clear();
        reconcileGroups();
    }

    /** Looks up a collection in this coordinator's image. Returns null if there is none. */
    @Nullable ResolvedCollection find(CollectionName name) {
        CollectionImage collection = image.collection(name);
        return collection == null ? null : new ResolvedCollection(collection, image.metaEpoch());
    }

    // ---- client requests

    void create(CollectionName name) {
        propose(
                new Command.DeclareCollection(
                        name, new CollectionSpec(4, ElementType.FLOAT32, null), null),
                accepted -> {
                    for (MetadataRecord record : accepted.records()) {
                        if (record
                                instanceof
                                MetadataRecord.CollectionDeclared(CollectionImage declared)) {
                            sendToAllGroups(new CatalogRepair.Create(declared));
                        }
                    }
                });
    }

    void drop(CollectionName name) {
        propose(
                new Command.DropCollection(name),
                accepted -> {
                    for (MetadataRecord record : accepted.records()) {
                        if (record
                                instanceof MetadataRecord.CollectionDropped(CollectionId dropped)) {
                            sendToAllGroups(new CatalogRepair.Drop(dropped));
                        }
                    }
                });
    }

    /**
     * Inserts a row with a generated id, and retries with a new id after a collision.
     *
     * @param value this value and the next few are reserved for this request
     */
    void insert(ResolvedCollection into, long value, int round, Consumer<Inserted> done) {
        generateId(
                into,
                0,
                id ->
                        put(
                                into,
                                id,
                                value,
                                RETRIES,
                                result -> {
                                    if (result == CatalogGroup.Insert.DONE) {
                                        done.accept(new Inserted(id, value));
                                    }
                                    if (result != CatalogGroup.Insert.ID_TAKEN
                                            || round == ROUNDS_MAX) {
                                        return;
                                    }
                                    blocks.remove(into.collection().id());
                                    insert(into, value + 1, round + 1, done);
                                }));
    }

    /**
     * Inserts a row with an explicit id.
     *
     * @param then receives the result; never called if the outcome stays unknown
     */
    void put(
            ResolvedCollection into,
            long id,
            long value,
            long retries,
            Consumer<CatalogGroup.Insert> then) {
        CatalogGroup group = cluster.group(into.collection(), id);
        cluster.oracle.onSend(into, value);
        call(
                group,
                target -> target.insert(into.collection().id(), id, value),
                result -> {
                    if (result == CatalogGroup.Insert.NO_COLLECTION) needsReconciliation.add(group);
                    if (result != null && result != CatalogGroup.Insert.NO_COLLECTION) {
                        then.accept(result);
                    } else if (retries > 0) {
                        schedule(100 * World.MILLI, () -> put(into, id, value, retries - 1, then));
                    }
                });
    }

    void read(ResolvedCollection from, long id) {
        call(
                cluster.group(from.collection(), id),
                target -> target.read(from.collection().id(), id),
                value -> {
                    if (value != null) cluster.oracle.onRead(from, id, value);
                });
    }

    private void generateId(ResolvedCollection into, int tries, LongConsumer then) {
        CollectionImage collection = into.collection();
        IdBlock block = blocks.computeIfAbsent(collection.id(), _ -> new IdBlock());
        switch (block.take(1)) {
            case IdBlock.Next.Taken(Ids.Range ids) -> {
                cluster.oracle.onIdAllocated(into, ids.intAt(0), address);
                then.accept(ids.intAt(0));
            }
            case IdBlock.Next.NeedsFirstFreeId() ->
                    findIdFloor(
                            collection,
                            0,
                            new ArrayDeque<>(cluster.groups),
                            lowest -> {
                                block.setFirstFreeId(lowest);
                                generateId(into, tries, then);
                            });
            case IdBlock.Next.NeedsAllocation(long count, long atLeast) ->
                    callMetadata(
                            new Command.AllocateIds(collection.id(), count, atLeast),
                            reply -> {
                                switch (reply) {
                                    case SimMetadata.Reply.Decided(
                                                    Decision.Accepted(var records),
                                                    _) -> {
                                        var granted =
                                                (MetadataRecord.IdsAllocated) records.getFirst();
                                        block.onAllocated(granted.first(), granted.count());
                                    }
                                    case SimMetadata.Reply.Decided _ -> {
                                        return; // the collection has been dropped
                                    }
                                    case SimMetadata.Reply.NoQuorum(),
                                            SimMetadata.Reply.Unknown() -> {
                                        if (tries == RETRIES) return;
                                        if (cluster.bug.assumesLostAllocation()) {
                                            block.onAllocated(
                                                    Math.max(collection.nextId(), atLeast), count);
                                        }
                                    }
                                }
                                generateId(into, tries + 1, then);
                            });
        }
    }

    private void findIdFloor(
            CollectionImage collection,
            long lowest,
            ArrayDeque<CatalogGroup> groups,
            LongConsumer then) {
        if (groups.isEmpty()) {
            then.accept(lowest);
            return;
        }
        call(
                groups.remove(),
                target -> target.floor(collection.id()),
                groupFloor -> {
                    if (groupFloor != null) {
                        findIdFloor(collection, Math.max(lowest, groupFloor), groups, then);
                    }
                });
    }

    // ---- reconciliation

    private void sendToAllGroups(CatalogRepair change) {
        for (CatalogGroup group : cluster.groups) {
            send(
                    group,
                    change,
                    done -> {
                        if (!done) needsReconciliation.add(group);
                    });
        }
    }

    private void reconcileGroups() {
        for (CatalogGroup group : cluster.groups) {
            boolean due =
                    world.now() - reconciledAt.getOrDefault(group, 0L) >= RECONCILE_INTERVAL
                            && cluster.bug.reconcilesPeriodically();
            boolean upToDate =
                    reconciled.getOrDefault(group, 0L) == group.epoch()
                            && !needsReconciliation.contains(group)
                            && !due;
            if (!group.isUp() || upToDate || !reconciling.add(group)) continue;
            needsReconciliation.remove(group);
            reconcile(group, group.epoch(), new Reconciliation(group.id));
        }
        schedule(300 * World.MILLI, this::reconcileGroups);
    }

    /** Abandons a reconciliation. It is retried later. */
    private void abandonReconciliation(CatalogGroup group) {
        reconciled.remove(group);
        reconciling.remove(group);
    }

    private void reconcile(CatalogGroup group, long epoch, Reconciliation reconciliation) {
        switch (reconciliation.next()) {
            case Step.ListCatalog() ->
                    call(
                            group,
                            CatalogGroup::catalog,
                            catalog -> {
                                if (catalog == null) {
                                    abandonReconciliation(group);
                                    return;
                                }
                                reconciliation.onListed(catalog);
                                reconcile(group, epoch, reconciliation);
                            });
            case Step.ConfirmImage() ->
                    readConfirmedImage(confirmed -> {
                        if (confirmed == null) {
                            abandonReconciliation(group);
                            return;
                        }
                        reconciliation.onImageConfirmed(confirmed);
                        reconcile(group, epoch, reconciliation);
                    });
            case Step.Repair(List<CatalogRepair> repairs) ->
                    repair(
                            group,
                            new ArrayDeque<>(repairs),
                            () -> {
                                reconciliation.onRepaired();
                                reconcile(group, epoch, reconciliation);
                            });
            case Step.Done() -> {
                reconciled.put(group, epoch);
                reconciledAt.put(group, world.now());
                reconciling.remove(group);
            }
            case Step.MetadataIsOlder(var unknown) ->
                    throw new Violation(
                            "groups hold only collections that the metadata allocated",
                            group.id + " holds " + unknown);
        }
    }

    private void repair(CatalogGroup group, ArrayDeque<CatalogRepair> repairs, Runnable then) {
        if (repairs.isEmpty()) {
            then.run();
            return;
        }
        send(
                group,
                repairs.remove(),
                done -> {
                    if (done) {
                        repair(group, repairs, then);
                    } else {
                        abandonReconciliation(group);
                    }
                });
    }

    private void readConfirmedImage(Consumer<@Nullable ClusterImage> then) {
        if (!cluster.bug.confirmsImage()) {
            then.accept(image);
            return;
        }
        if (cluster.network.isCut(address, "metadata")) {
            schedule(CALL_TIMEOUT, () -> then.accept(null));
            return;
        }
        long startedIncarnation = incarnation;
        cluster.metadata.read(reply -> {
            if (startedIncarnation == incarnation) {
                then.accept(
                        reply instanceof SimMetadata.Reply.Decided(_, ClusterImage read)
                                ? read
                                : null);
            }
        });
    }

    // ---- helpers

    private void send(CatalogGroup group, CatalogRepair change, Consumer<Boolean> done) {
        call(
                group,
                target -> {
                    target.apply(change);
                    return true;
                },
                result -> done.accept(result != null));
    }

    /**
     * Calls a group over the simulated network.
     *
     * @param then receives the response, or null after a timeout; the work may then have been done,
     *     or may still be done later
     */
    private <T> void call(
            CatalogGroup group,
            Function<CatalogGroup, @Nullable T> work,
            Consumer<@Nullable T> then) {
        boolean[] finished = {false};
        long startedIncarnation = incarnation;
        cluster.network.send(
                address,
                group.address,
                () -> {
                    Runnable arrive =
                            () -> {
                                if (!group.isUp()) return;
                                T result = work.apply(group);
                                cluster.network.send(
                                        group.address,
                                        address,
                                        () -> {
                                            if (finished[0] || startedIncarnation != incarnation) {
                                                return;
                                            }
                                            finished[0] = true;
                                            then.accept(result);
                                        });
                            };
                    // Sometimes delay the request until long after the caller has timed out.
                    if (random.chance(0.02)) {
                        world.schedule(random.between(0, 3 * World.SECOND), arrive);
                    } else {
                        arrive.run();
                    }
                });
        schedule(
                CALL_TIMEOUT,
                () -> {
                    if (finished[0]) return;
                    finished[0] = true;
                    then.accept(null);
                });
    }

    private void propose(Command command, Consumer<Decision.Accepted> accepted) {
        callMetadata(
                command,
                reply -> {
                    if (reply instanceof SimMetadata.Reply.Decided(Decision.Accepted decision, _)) {
                        accepted.accept(decision);
                    }
                });
    }

    private void callMetadata(Command command, Consumer<SimMetadata.Reply> then) {
        long startedIncarnation = incarnation;
        if (cluster.network.isCut(address, "metadata")) {
            schedule(CALL_TIMEOUT, () -> then.accept(new SimMetadata.Reply.Unknown()));
            return;
        }
        cluster.metadata.propose(
                command,
                reply -> {
                    if (startedIncarnation != incarnation) return;
                    if (reply instanceof SimMetadata.Reply.Decided(_, ClusterImage after)) {
                        updateImage(after);
                    }
                    then.accept(reply);
                });
    }

    private void updateImage(ClusterImage seen) {
        if (seen.metaEpoch() > image.metaEpoch()) image = seen;
    }

    private void schedule(long delay, Runnable work) {
        long startedIncarnation = incarnation;
        world.schedule(
                delay,
                () -> {
                    if (startedIncarnation == incarnation) work.run();
                });
    }
}
