package io.lynse.model.cluster;

import java.util.Comparator;

/**
 * The identity of a node, stored in its data directory. An address does not identify a node: after
 * its disk is wiped, a node returns with a new id.
 */
public record NodeId(String value) {

    public static final Comparator<NodeId> ORDER = Comparator.comparing(NodeId::value);

    public NodeId {
        if (value.isBlank()) throw new IllegalArgumentException("a node id must not be blank");
    }

    @Override
    public String toString() {
        return value;
    }
}
