package io.lynse.http.auth;

import io.lynse.http.error.HttpRejection;
import io.lynse.query.api.NamePatterns;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data that a key can reach.
 *
 * @param limits empty for an unlimited key; a limited key reaches nothing of a kind that is absent
 */
public record KeyScope(Map<Kind, NamePatterns> limits) {
    static final KeyScope UNLIMITED = new KeyScope(Map.of());
    static final KeyScope NOTHING = new KeyScope(Map.of(Kind.DATABASE, NamePatterns.NONE));

    /** A kind of named data. */
    public enum Kind {
        DATABASE("databases=", "database"),
        STREAM("streams=", "stream"),
        LOOKUP("lookups=", "lookup table"),
        QUERY("queries=", "saved query");

        private final String prefix;
        private final String noun;

        Kind(String prefix, String noun) {
            this.prefix = prefix;
            this.noun = noun;
        }

        /** Returns the kind that a word of the keys file limits, or null. */
        static @Nullable Kind limitedBy(String word) {
            for (Kind kind : values()) {
                if (word.toLowerCase(Locale.ROOT).startsWith(kind.prefix)) return kind;
            }
            return null;
        }

        /** The names of saved queries are unique regardless of case. */
        private String normalize(String name) {
            return this == QUERY ? name.toLowerCase(Locale.ROOT) : name;
        }
    }

    public KeyScope {
        limits = Map.copyOf(limits);
    }

    /**
     * Parses words such as {@code databases=shop streams=shop-*,web}.
     *
     * @throws IllegalArgumentException if a word is invalid; the message omits the word, which can
     *     be a misplaced key
     */
    static KeyScope parse(String text) {
        var limits = new EnumMap<Kind, NamePatterns>(Kind.class);
        for (String word : text.split("(?U)\\s+", -1)) {
            if (word.isEmpty()) continue;
            Kind kind = Kind.limitedBy(word);
            if (kind == null)
                throw new IllegalArgumentException(
                        "expected NAME ROLES KEY, followed only by databases=, streams=, lookups="
                                + " or queries= with a list that has no spaces, or by"
                                + " requests_per_second=, concurrent_queries= or"
                                + " ingest_bytes_per_second=");
            if (limits.containsKey(kind))
                throw new IllegalArgumentException(
                        kind.prefix + " appears twice; separate patterns with commas");
            try {
                limits.put(
                        kind,
                        NamePatterns.parse(kind.normalize(word.substring(kind.prefix.length()))));
            } catch (IllegalArgumentException invalid) {
                throw new IllegalArgumentException(
                        kind.prefix + " has an invalid list of patterns: " + invalid.getMessage(),
                        invalid);
            }
        }
        return new KeyScope(limits);
    }

    /** Returns the text that {@link #parse} reads. Equal scopes have equal texts. */
    String text() {
        return Stream.of(Kind.values())
                .filter(limits::containsKey)
                .map(kind -> kind.prefix + names(kind).text())
                .collect(Collectors.joining(" "));
    }

    public boolean isLimited() {
        return !limits.isEmpty();
    }

    public NamePatterns names(Kind kind) {
        return isLimited() ? limits.getOrDefault(kind, NamePatterns.NONE) : NamePatterns.ALL;
    }

    public boolean allows(Kind kind, String name) {
        return !isLimited() || names(kind).matches(kind.normalize(name));
    }

    /** Returns why a name is outside the scope, or null. The data need not exist. */
    public @Nullable String refusal(Kind kind, String name) {
        if (allows(kind, name)) return null;
        return "The API key has no access to the %s '%s'. Use another key, or add the name to %s in the keys file."
                .formatted(kind.noun, name, kind.prefix);
    }

    /** Throws {@link HttpRejection} with status 403 if a name is outside the scope. */
    public void require(Kind kind, String name) {
        String reason = refusal(kind, name);
        if (reason != null) throw new HttpRejection(403, "forbidden", reason);
    }
}
