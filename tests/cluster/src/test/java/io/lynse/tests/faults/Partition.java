package io.lynse.tests.faults;

import java.util.List;

/**
 * A network partition around one node.
 *
 * @param others the network positions of the nodes that it cannot reach
 * @param includesClients whether clients are also disconnected
 * @param resets whether packets get a TCP reset, as if the process were gone, instead of being
 *     dropped silently
 */
record Partition(
        List<Integer> others, boolean includesClients, Direction direction, boolean resets) {

    /** Which packets are lost, from the node's point of view. */
    enum Direction {
        BOTH,
        IN,
        OUT
    }

    Partition {
        others = List.copyOf(others);
    }
}
