package io.lynse.model.cluster;

/** The integrity of a member's local data, as far as the member knows. */
public enum DataIntegrity {
    /** The data is intact: no corruption is known. */
    INTACT("whole"),
    /**
     * Some data is corrupt, but the log is intact. Entries can be appended and applied, and the
     * remaining data can be read.
     */
    CORRUPT("damaged"),
    /** The log or the catalog is corrupt. The member serves nothing. */
    LOST("lost"),
    /**
     * An fsync failed, so the disk contents since the previous fsync are unknown. The member serves
     * nothing until it restarts.
     */
    UNCERTAIN("uncertain");

    private final String text;

    DataIntegrity(String text) {
        this.text = text;
    }

    /** Returns the name used on the wire and on status pages. */
    public String text() {
        return text;
    }

    /**
     * Parses a {@link #text}. An unknown or empty value, such as from an older node, is treated as
     * intact.
     */
    public static DataIntegrity named(String text) {
        for (DataIntegrity state : values()) {
            if (state.text.equals(text)) return state;
        }
        return INTACT;
    }
}
