package io.lynse.model.collection;

import io.lynse.error.LynseException;

import java.util.List;
import java.util.TreeMap;

/**
 * An atomic change to the properties of a collection. Other properties keep their values.
 *
 * @param set the properties to add or replace, which takes precedence over {@code remove}
 * @param remove the keys to remove; a missing key is ignored
 */
public record PropertyChange(CollectionProperties set, List<String> remove) {

    public PropertyChange {
        remove = List.copyOf(remove);
        if (remove.size() > CollectionProperties.COUNT_MAX
                || remove.stream().mapToLong(CollectionProperties::utf8Bytes).sum()
                        > CollectionProperties.BYTES_MAX) {
            throw CollectionProperties.invalid(
                    "one change can remove at most "
                            + CollectionProperties.COUNT_MAX
                            + " properties, with "
                            + CollectionProperties.BYTES_MAX
                            + " bytes of keys");
        }
    }

    /**
     * Returns the properties after this change.
     *
     * @throws LynseException InvalidArgument if they would exceed a limit
     */
    public CollectionProperties applyTo(CollectionProperties current) {
        var changed = new TreeMap<>(current.values());
        remove.forEach(changed::remove);
        changed.putAll(set.values());
        return new CollectionProperties(changed);
    }
}
