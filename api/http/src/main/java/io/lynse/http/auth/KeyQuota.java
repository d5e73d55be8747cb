package io.lynse.http.auth;

import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.text.Quantities;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * The load that a key may put on one process, and the data that it may store in the cluster.
 *
 * @param limits a kind that is absent has no limit
 */
public record KeyQuota(Map<Kind, Long> limits) {
    public static final KeyQuota NONE = new KeyQuota(Map.of());

    /** A kind of load or of stored data. */
    public enum Kind {
        REQUESTS_PER_SECOND,
        CONCURRENT_QUERIES,
        INGEST_BYTES_PER_SECOND,
        STORED_BYTES,
        MAX_COLLECTIONS,
        MAX_STREAMS;

        /** Returns the name in the keys file and in metrics. */
        public String label() {
            return name().toLowerCase(Locale.ROOT);
        }

        /** Returns the kind that a word of the keys file limits, or null. */
        static @Nullable Kind limitedBy(String word) {
            for (Kind kind : values()) {
                if (word.toLowerCase(Locale.ROOT).startsWith(kind.label() + "=")) return kind;
            }
            return null;
        }
    }

    public KeyQuota {
        limits = Map.copyOf(limits);
    }

    /**
     * Parses words such as {@code concurrent_queries=4}, and skips the words of other limits.
     *
     * @throws IllegalArgumentException if a quota is invalid; the message omits the value, which
     *     can be a misplaced key
     */
    static KeyQuota parse(List<String> words) {
        var limits = new EnumMap<Kind, Long>(Kind.class);
        for (String word : words) {
            Kind kind = Kind.limitedBy(word);
            if (kind == null) continue;
            if (limits.put(kind, amount(kind, word.substring(word.indexOf('=') + 1))) != null)
                throw new IllegalArgumentException(kind.label() + "= appears twice");
        }
        return new KeyQuota(limits);
    }

    private static long amount(Kind kind, String text) {
        if (kind != Kind.INGEST_BYTES_PER_SECOND && kind != Kind.STORED_BYTES) {
            if (text.matches("[1-9][0-9]{0,8}")) return Long.parseLong(text);
            throw new IllegalArgumentException(
                    kind.label() + "= needs a whole number from 1 to 999999999");
        }
        try {
            return Quantities.positiveBytes(text);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    kind.label() + "= needs a size above 0, such as 512kb or 10mb");
        }
    }

    /** Returns the limit, or {@link Long#MAX_VALUE} if there is none. */
    public long limit(Kind kind) {
        return limits.getOrDefault(kind, Long.MAX_VALUE);
    }

    /** Returns the error for a request beyond this quota. */
    HttpRejection refusal(String keyName, Kind kind, Duration retryAfter) {
        return new HttpRejection(
                429,
                ErrorCodes.QUOTA_EXCEEDED,
                "The API key '%s' has reached its quota %s=%d on this node. Nothing was written. Retry later, or raise the quota in the keys file."
                        .formatted(keyName, kind.label(), limit(kind)),
                retryAfter);
    }
}
