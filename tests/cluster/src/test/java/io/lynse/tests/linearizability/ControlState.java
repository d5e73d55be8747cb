package io.lynse.tests.linearizability;

import io.lynse.metadata.LeaseImage;

import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The lease and the database and collection names. They form one object, because the lease fences
 * changes to the names.
 *
 * @param collections collection ids by name
 * @param nextCollection the id of the next collection
 */
record ControlState(
        LeaseImage lease,
        SortedSet<String> databases,
        SortedMap<String, Long> collections,
        long nextCollection) {

    ControlState {
        databases = Collections.unmodifiableSortedSet(new TreeSet<>(databases));
        collections = Collections.unmodifiableSortedMap(new TreeMap<>(collections));
    }

    ControlState with(LeaseImage next) {
        return new ControlState(next, databases, collections, nextCollection);
    }

    ControlState withDatabase(String name) {
        var more = new TreeSet<>(databases);
        more.add(name);
        return new ControlState(lease, more, collections, nextCollection);
    }

    ControlState withoutDatabase(String name) {
        var left = new TreeSet<>(databases);
        left.remove(name);
        var kept = new TreeMap<>(collections);
        kept.keySet().removeIf(collection -> collection.startsWith(name + "/"));
        return new ControlState(lease, left, kept, nextCollection);
    }

    ControlState withCollection(String name) {
        var more = new TreeMap<>(collections);
        more.put(name, nextCollection);
        return new ControlState(lease, databases, more, nextCollection + 1);
    }

    ControlState withoutCollection(String name) {
        var left = new TreeMap<>(collections);
        left.remove(name);
        return new ControlState(lease, databases, left, nextCollection);
    }
}
