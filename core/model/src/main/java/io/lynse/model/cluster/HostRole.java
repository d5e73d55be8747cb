package io.lynse.model.cluster;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** A function that a host performs in a cluster of equal nodes. */
public enum HostRole {
    /** The host can be a metadata owner. */
    META,
    /** The host runs members of shard groups. */
    INGEST,
    /** The host serves client requests. */
    QUERY;

    /** Returns the role with the given lower-case name, or empty if there is none. */
    public static Optional<HostRole> parse(String text) {
        return Arrays.stream(values()).filter(role -> role.toString().equals(text)).findFirst();
    }

    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
