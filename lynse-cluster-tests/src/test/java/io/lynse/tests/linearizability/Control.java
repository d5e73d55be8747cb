package io.lynse.tests.linearizability;

import io.lynse.metadata.LeaseImage;
import java.util.Collections;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The lease and the database and collection names. They form one object, because the lease fences changes to the names.
 *
 * @param collections collection ids by name
 * @param nextCollection the id of the next collection
 */
record Control(LeaseImage lease, SortedSet<String> databases, SortedMap<String, Long> collections, long nextCollection) {

    Control {
        databases = Collections.unmodifiableSortedSet(new TreeSet<>(databases));
        collections = Collections.unmodifiableSortedMap(new TreeMap<>(collections));
    }

    Control with(LeaseImage next) {
        return new Control(next, databases, collections, nextCollection);
    }

    Control withDatabase(String name) {
        var more = new TreeSet<>(databases);
        more.add(name);
        return new Control(lease, more, collections, nextCollection);
    }

    Control withoutDatabase(String name) {
        var left = new TreeSet<>(databases);
        left.remove(name);
        var kept = new TreeMap<>(collections);
        kept.keySet().removeIf(collection -> collection.startsWith(name + "/"));
        return new Control(lease, left, kept, nextCollection);
    }

    Control withCollection(String name) {
        var more = new TreeMap<>(collections);
        more.put(name, nextCollection);
        return new Control(lease, databases, more, nextCollection + 1);
    }

    Control withoutCollection(String name) {
        var left = new TreeMap<>(collections);
        left.remove(name);
        return new Control(lease, databases, left, nextCollection);
    }
}
