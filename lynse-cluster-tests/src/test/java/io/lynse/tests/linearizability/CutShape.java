package io.lynse.tests.linearizability;

import java.util.ArrayList;
import java.util.List;

/** Which links of a metadata owner a partition breaks. */
enum CutShape {

    /** The owner is isolated from the other owners. Clients can still reach it, and must not get stale results. */
    FROM_OWNERS {
        @Override
        List<Link> links(ProxyNetwork network, int owner, int other) {
            return both(network.fromOwnersTo(owner), network.toOwnersFrom(owner));
        }
    },

    FROM_ALL {
        @Override
        List<Link> links(ProxyNetwork network, int owner, int other) {
            return both(network.to(owner), network.toOwnersFrom(owner));
        }
    },

    /** The owner can call the others and get responses, but cannot be called. */
    INWARD {
        @Override
        List<Link> links(ProxyNetwork network, int owner, int other) {
            return network.fromOwnersTo(owner);
        }
    },

    /** The owner can be called and can respond, but cannot call the others. */
    OUTWARD {
        @Override
        List<Link> links(ProxyNetwork network, int owner, int other) {
            return network.toOwnersFrom(owner);
        }
    },

    /** Two owners cannot reach each other, but the third can reach both. */
    FROM_ONE {
        @Override
        List<Link> links(ProxyNetwork network, int owner, int other) {
            return List.of(network.link(owner, other), network.link(other, owner));
        }
    };

    /**
     * Returns the links to break.
     *
     * @param other another owner, used by {@link #FROM_ONE}
     */
    abstract List<Link> links(ProxyNetwork network, int owner, int other);

    private static List<Link> both(List<Link> some, List<Link> more) {
        var all = new ArrayList<>(some);
        all.addAll(more);
        return all;
    }
}
