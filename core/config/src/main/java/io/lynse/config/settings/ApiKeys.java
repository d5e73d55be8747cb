package io.lynse.config.settings;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.List;

/**
 * The API keys of one kind of endpoint. A process sends {@code own} to its peers, and accepts that
 * key or any key in {@code accepted}. This allows keys to be rotated node by node in a running
 * cluster.
 *
 * @param own the primary key, or null if every caller is accepted
 * @param accepted additional keys that callers may send; empty keys are ignored, so that an empty
 *     password never authenticates
 */
public record ApiKeys(@Nullable String own, List<String> accepted) {

    public static final ApiKeys NONE = new ApiKeys(null, List.of());

    public ApiKeys {
        if (own != null && own.isEmpty()) own = null;
        accepted = accepted.stream().map(String::strip).filter(key -> !key.isEmpty()).toList();
        if (own == null && !accepted.isEmpty()) {
            throw new IllegalArgumentException(
                    "additional accepted keys require an API key: without one, every caller is"
                            + " accepted");
        }
    }

    /** Returns a single key, or no key if {@code own} is null or empty. */
    public static ApiKeys of(@Nullable String own) {
        return new ApiKeys(own, List.of());
    }

    /**
     * Returns whether a caller's key is valid.
     *
     * @param presented the key, or null if the caller sent none
     */
    public boolean accepts(@Nullable String presented) {
        if (own == null) return true;
        if (presented == null) return false;
        byte[] sent = presented.getBytes(StandardCharsets.UTF_8);
        // Compare in constant time, and always compare every key, so that timing reveals nothing.
        boolean matches = MessageDigest.isEqual(sent, own.getBytes(StandardCharsets.UTF_8));
        for (String key : accepted) {
            matches |= MessageDigest.isEqual(sent, key.getBytes(StandardCharsets.UTF_8));
        }
        return matches;
    }

    /** Describes the keys without revealing them. */
    @Override
    public String toString() {
        return own == null
                ? "none"
                : accepted.isEmpty() ? "set" : "set, " + accepted.size() + " more accepted";
    }
}
