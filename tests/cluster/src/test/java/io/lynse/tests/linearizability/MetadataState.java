package io.lynse.tests.linearizability;

import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.MetadataRecord;
import io.lynse.model.collection.CollectionId;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.LongStream;

/**
 * The complete state that a history operates on.
 *
 * @param counters the collections in the {@link #COUNTERS_DATABASE} database, by id; they are never
 *     dropped
 */
record MetadataState(ControlState control, Map<Long, Counter> counters) {

    static final String COUNTERS_DATABASE = "counters";

    MetadataState {
        counters = Map.copyOf(counters);
    }

    static MetadataState of(ClusterImage image) {
        var databases = new TreeSet<>(image.databases());
        databases.remove(COUNTERS_DATABASE);
        var collections = new TreeMap<String, Long>();
        var counters = new TreeMap<Long, Counter>();
        image.collections()
                .values()
                .forEach(collection -> {
                    if (collection.name().database().equals(COUNTERS_DATABASE)) {
                        counters.put(
                                collection.id().value(),
                                new Counter(collection.nextId(), collection.dimension()));
                    } else {
                        collections.put(collection.name().toString(), collection.id().value());
                    }
                });
        return new MetadataState(
                new ControlState(image.lease(), databases, collections, image.nextCollectionId()),
                counters);
    }

    /**
     * Returns the id of the collection that a command affects, or empty if it affects the lease or
     * the names.
     */
    static Optional<Long> counterOf(Command command) {
        return switch (command) {
            case Command.AllocateIds(CollectionId id, _, _) -> Optional.of(id.value());
            case Command.FixDimension(CollectionId id, _) -> Optional.of(id.value());
            default -> Optional.empty();
        };
    }

    static CallResult resultOf(List<MetadataRecord> records) {
        if (records.isEmpty()) return CallResult.UNCHANGED;
        if (records.size() > 1) {
            throw new IllegalArgumentException(
                    "one call produced more than one record: " + records);
        }
        return new CallResult.Changed(
                switch (records.getFirst()) {
                    case MetadataRecord.DatabaseCreated(String name) -> name;
                    case MetadataRecord.DatabaseDropped(String name) -> name;
                    case MetadataRecord.CollectionDeclared(var collection) ->
                            collection.id().value();
                    case MetadataRecord.CollectionDropped(CollectionId id) -> id.value();
                    case MetadataRecord.DimensionFixed(_, int dimension) -> dimension;
                    case MetadataRecord.IdsAllocated(_, long first, _) -> first;
                    case MetadataRecord.LeaseChanged(var lease) -> lease;
                    default -> throw new IllegalArgumentException("unexpected record: " + records);
                });
    }

    Counter counter(long id) {
        return Objects.requireNonNull(counters.get(id), () -> "no counter " + id);
    }

    /** Returns a monotonically increasing version for each part of the state. */
    long[] versions() {
        var lease = control.lease();
        return LongStream.concat(
                        LongStream.of(
                                lease.epoch().value() << 32 | lease.renewals(),
                                control.nextCollection()),
                        counters.keySet().stream()
                                .sorted()
                                .flatMapToLong(id ->
                                        LongStream.of(
                                                counter(id).nextId(), counter(id).dimension())))
                .toArray();
    }

    MetadataState with(ControlState next) {
        return new MetadataState(next, counters);
    }

    MetadataState with(long id, Counter next) {
        var changed = new TreeMap<>(counters);
        changed.put(id, next);
        return new MetadataState(control, changed);
    }
}
