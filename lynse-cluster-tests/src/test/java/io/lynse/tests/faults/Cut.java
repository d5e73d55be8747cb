package io.lynse.tests.faults;

import java.util.List;

/**
 * A network partition around one node.
 *
 * @param others the network positions of the nodes that it cannot reach
 * @param clients whether clients are also disconnected
 * @param refusing whether packets get a TCP reset, as if the process were gone, instead of being dropped silently
 */
record Cut(List<Integer> others, boolean clients, Way way, boolean refusing) {

    /** Which packets are lost, from the node's point of view. */
    enum Way {
        BOTH,
        IN,
        OUT
    }

    Cut {
        others = List.copyOf(others);
    }
}
