package io.lynse.http.routetable;

import java.util.Locale;

/** What a route requires of its caller. */
public enum Access {
    /** No key. */
    PUBLIC,
    /** A valid key with any role. */
    ANY,
    /** The role {@code monitor}, which {@code read} includes. Such a route shows no stored data. */
    MONITOR,
    /** The role {@code read}. */
    READ,
    /** The role {@code write}, which does not include {@code read}. */
    WRITE,
    /** The role {@code admin}. */
    ADMIN,
    /** A key of the process itself. No key from the keys file has this access. */
    NODE;

    /** Returns the name that the keys file, error messages and the OpenAPI document use. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }
}
