package io.lynse.tests.simulation.catalog;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.model.collection.CollectionInfo;
import io.lynse.tests.oracle.Violation;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;

/**
 * The reference model of the catalog simulation. It records every declaration of a collection, and
 * the declaration to which each row was sent. A declaration is identified by when its name was
 * declared, not by the collection id, because the uniqueness of those ids is under test.
 */
final class CatalogOracle {

    private record Acknowledged(long row, long value) {}

    // Name -> meta epoch -> number of the declaration.
    private final Map<String, TreeMap<Long, Long>> declaredAt = new HashMap<>();
    private final Map<Long, Long> sentTo = new HashMap<>(); // value -> declaration
    private final Map<Long, Set<Acknowledged>> acknowledged = new HashMap<>(); // by declaration
    private final Set<String> allocatedIds = new HashSet<>();
    private long declarations;
    long allocatedIdCount;

    /** Records new declarations. Called after every metadata change. */
    void onMetadataChange(ClusterImage before, ClusterImage after) {
        for (CollectionImage collection : after.collections().values()) {
            if (before.collection(collection.name()) != null) continue;
            declaredAt
                    .computeIfAbsent(collection.name().toString(), _ -> new TreeMap<>())
                    .put(after.metaEpoch(), ++declarations);
        }
    }

    private long declaration(CollectionImage collection, long metaEpoch) {
        TreeMap<Long, Long> declared =
                Objects.requireNonNull(declaredAt.get(collection.name().toString()));
        return Objects.requireNonNull(declared.floorEntry(metaEpoch)).getValue();
    }

    void onSend(CatalogCoordinator.ResolvedCollection into, long value) {
        sentTo.putIfAbsent(value, declaration(into.collection(), into.asOf()));
    }

    void acknowledged(long row, long value) {
        acknowledged
                .computeIfAbsent(Objects.requireNonNull(sentTo.get(value)), _ -> new HashSet<>())
                .add(new Acknowledged(row, value));
    }

    void onRead(CatalogCoordinator.ResolvedCollection from, long row, long value) {
        long requested = declaration(from.collection(), from.asOf());
        long sent = Objects.requireNonNull(sentTo.get(value));
        if (sent != requested) {
            throw new Violation(
                    "no row of a dropped collection reappears",
                    from.collection().name()
                            + " row "
                            + row
                            + " belongs to declaration "
                            + sent
                            + ", but the read was for declaration "
                            + requested);
        }
    }

    void onIdAllocated(CatalogCoordinator.ResolvedCollection into, long id, String coordinator) {
        allocatedIdCount++;
        if (!allocatedIds.add(declaration(into.collection(), into.asOf()) + "#" + id)) {
            throw new Violation(
                    "an id is allocated only once",
                    coordinator
                            + " allocates "
                            + id
                            + " of "
                            + into.collection().name()
                            + " again");
        }
    }

    /** Checks the final state, after all faults have ended and the cluster is idle. */
    void checkFinalState(CatalogSimulation cluster) {
        ClusterImage image = cluster.metadata.image();
        var declared =
                new HashSet<>(
                        image.collections().values().stream().map(CollectionImage::id).toList());
        for (CatalogGroup group : cluster.groups) {
            var storedIds =
                    new HashSet<>(
                            group.catalog().collections().stream()
                                    .map(CollectionInfo::id)
                                    .toList());
            if (!storedIds.equals(declared)) {
                throw new Violation(
                        "every group has exactly the declared collections",
                        group.id + " has " + storedIds + ", but the metadata declares " + declared);
            }
        }
        for (CollectionImage collection : image.collections().values()) {
            for (Acknowledged row :
                    acknowledged.getOrDefault(
                            declaration(collection, image.metaEpoch()), Set.of())) {
                Long storedValue =
                        cluster.group(collection, row.row).read(collection.id(), row.row);
                if (storedValue == null || storedValue != row.value) {
                    throw new Violation(
                            "no acknowledged row is lost",
                            collection.name() + " row " + row + " is " + storedValue);
                }
            }
        }
    }
}
