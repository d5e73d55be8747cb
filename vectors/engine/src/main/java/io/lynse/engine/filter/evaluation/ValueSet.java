package io.lynse.engine.filter.evaluation;

import java.util.AbstractSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;

/**
 * The values of a list in a filter. A hash set orders colliding values only if they have the same
 * comparable class, so each class has its own set. A lookup then takes logarithmic time at worst.
 */
public final class ValueSet extends AbstractSet<Object> {
    private final Map<Class<?>, Set<Object>> byClass = new HashMap<>();
    private int size;

    @Override
    public boolean add(Object value) {
        boolean added = byClass.computeIfAbsent(value.getClass(), _ -> new HashSet<>()).add(value);
        if (added) size++;
        return added;
    }

    @Override
    public boolean contains(Object value) {
        Set<Object> values = byClass.get(value.getClass());
        return values != null && values.contains(value);
    }

    @Override
    public Iterator<Object> iterator() {
        return byClass.values().stream().flatMap(Set::stream).iterator();
    }

    @Override
    public int size() {
        return size;
    }
}
