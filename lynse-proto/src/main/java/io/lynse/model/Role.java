package io.lynse.model;

import java.util.Locale;

/** What a node is. */
public enum Role {
    /** Never joined a cluster: its own authority. */
    STANDALONE,
    /** Its view names it as the primary, whether or not it may write already. */
    PRIMARY,
    REPLICA;

    /** Parses the role in a probe response. An unknown name gives {@link #REPLICA}, which implies no right to write. */
    public static Role parse(String text) {
        for (Role role : values()) {
            if (role.text().equals(text)) return role;
        }
        return REPLICA;
    }

    /** As probes and metrics name it. */
    public String text() {
        return name().toLowerCase(Locale.ROOT);
    }
}
