package io.lynse.model.cluster;

import java.util.Locale;

/** The role of a node. */
public enum Role {
    /** The node has never joined a cluster, and orders its own writes. */
    STANDALONE,
    /** The node's view names it as the primary. It may not be allowed to write yet. */
    PRIMARY,
    REPLICA;

    /**
     * Parses the role in a probe response. An unknown name gives {@link #REPLICA}, which implies no
     * right to write.
     */
    public static Role parse(String text) {
        for (Role role : values()) {
            if (role.text().equals(text)) return role;
        }
        return REPLICA;
    }

    /** Returns the name used in probes and metrics. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
