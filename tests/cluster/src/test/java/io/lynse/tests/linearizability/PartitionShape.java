package io.lynse.tests.linearizability;

import java.util.ArrayList;
import java.util.List;

/** Which links of a metadata owner a partition breaks. */
enum PartitionShape {

    /**
     * The owner is isolated from the other owners. Clients can still reach it, and must not get
     * stale results.
     */
    FROM_OWNERS {
        @Override
        List<ProxyLink> links(ProxyNetwork network, int owner, int other) {
            return concat(network.fromOwnersTo(owner), network.toOwnersFrom(owner));
        }
    },

    FROM_ALL {
        @Override
        List<ProxyLink> links(ProxyNetwork network, int owner, int other) {
            return concat(network.to(owner), network.toOwnersFrom(owner));
        }
    },

    /** The owner can call the others and get responses, but cannot be called. */
    INBOUND {
        @Override
        List<ProxyLink> links(ProxyNetwork network, int owner, int other) {
            return network.fromOwnersTo(owner);
        }
    },

    /** The owner can be called and can respond, but cannot call the others. */
    OUTBOUND {
        @Override
        List<ProxyLink> links(ProxyNetwork network, int owner, int other) {
            return network.toOwnersFrom(owner);
        }
    },

    /** Two owners cannot reach each other, but the third can reach both. */
    FROM_ONE {
        @Override
        List<ProxyLink> links(ProxyNetwork network, int owner, int other) {
            return List.of(network.link(owner, other), network.link(other, owner));
        }
    };

    /**
     * Returns the links to break.
     *
     * @param other another owner, used by {@link #FROM_ONE}
     */
    abstract List<ProxyLink> links(ProxyNetwork network, int owner, int other);

    private static List<ProxyLink> concat(List<ProxyLink> first, List<ProxyLink> second) {
        var all = new ArrayList<>(first);
        all.addAll(second);
        return all;
    }
}
