package io.lynse.http.auth;

import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.model.collection.CollectionName;
import io.lynse.query.api.NamePatterns;

import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data that a key can reach.
 *
 * @param limits empty for an unlimited key; a limited key reaches nothing of a kind that is absent
 * @param collections the collections in each of the key's databases, or null for all of them
 */
public record KeyScope(Map<Kind, NamePatterns> limits, @Nullable CollectionPatterns collections) {
    static final KeyScope UNLIMITED = new KeyScope(Map.of(), null);
    static final KeyScope NOTHING = new KeyScope(Map.of(Kind.DATABASE, NamePatterns.NONE), null);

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
        if (collections != null && !limits.containsKey(Kind.DATABASE))
            throw new IllegalArgumentException(
                    "collections= needs databases=, which lists the databases of the collections");
        limits = Map.copyOf(limits);
    }

    /** Returns whether a word of the keys file is a list of names. */
    static boolean isList(String word) {
        return Kind.limitedBy(word) != null || listsCollections(word);
    }

    private static boolean listsCollections(String word) {
        return word.toLowerCase(Locale.ROOT).startsWith(CollectionPatterns.PREFIX);
    }

    /**
     * Parses words such as {@code databases=shop collections=a streams=shop-*,web}.
     *
     * @throws IllegalArgumentException if a word is invalid; the message omits a word that can be a
     *     misplaced key
     */
    static KeyScope parse(String text) {
        var limits = new EnumMap<Kind, NamePatterns>(Kind.class);
        CollectionPatterns collections = null;
        for (String word : text.split("(?U)\\s+", -1)) {
            if (word.isEmpty()) continue;
            Kind kind = Kind.limitedBy(word);
            if (kind != null) {
                if (limits.containsKey(kind)) throw repeated(kind.prefix);
                limits.put(
                        kind,
                        parseList(
                                kind.prefix,
                                word,
                                list -> NamePatterns.parse(kind.normalize(list))));
            } else if (listsCollections(word)) {
                if (collections != null) throw repeated(CollectionPatterns.PREFIX);
                collections = parseList(CollectionPatterns.PREFIX, word, CollectionPatterns::parse);
            } else {
                throw new IllegalArgumentException(
                        "expected NAME ROLES KEY, followed only by databases=, collections=,"
                                + " streams=, lookups= or queries= with a list that has no spaces,"
                                + " or by requests_per_second=, concurrent_queries= or"
                                + " ingest_bytes_per_second=; found the word "
                                + UnknownWords.quote(word, limitNames()));
            }
        }
        return new KeyScope(limits, collections);
    }

    private static List<String> limitNames() {
        Stream<String> prefixes =
                Stream.concat(
                        Stream.of(Kind.values()).map(kind -> kind.prefix),
                        Stream.of(CollectionPatterns.PREFIX));
        return Stream.concat(
                        prefixes.map(prefix -> prefix.replace("=", "")),
                        Stream.of(KeyQuota.Kind.values()).map(KeyQuota.Kind::label))
                .toList();
    }

    private static IllegalArgumentException repeated(String prefix) {
        return new IllegalArgumentException(
                prefix + " appears twice; separate patterns with commas");
    }

    private static <T> T parseList(String prefix, String word, Function<String, T> parser) {
        try {
            return parser.apply(word.substring(prefix.length()));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    prefix + " has an invalid list of patterns: " + invalid.getMessage(), invalid);
        }
    }

    /** Returns the text that {@link #parse} reads. Equal scopes have equal texts. */
    String text() {
        String lists =
                Stream.of(Kind.values())
                        .filter(limits::containsKey)
                        .map(kind -> kind.prefix + names(kind).text())
                        .collect(Collectors.joining(" "));
        return collections == null
                ? lists
                : lists + " " + CollectionPatterns.PREFIX + collections.text();
    }

    /** Returns whether this scope includes all data of another. */
    boolean covers(KeyScope other) {
        if (!isLimited()) return true;
        if (!other.isLimited()) return false;
        // If a pattern is matched as a name, only a wildcard can match its wildcard.
        for (Kind kind : Kind.values()) {
            if (!other.names(kind).patterns().stream()
                    .allMatch(pattern -> names(kind).matches(pattern.text()))) return false;
        }
        if (collections == null || other.names(Kind.DATABASE).equals(NamePatterns.NONE))
            return true;
        return other.collections != null && collections.covers(other.collections);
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
        if (reason != null) throw new HttpRejection(403, ErrorCodes.FORBIDDEN, reason);
    }

    /** Returns whether the key reaches only some collections of its databases. */
    public boolean limitsCollections() {
        return collections != null;
    }

    /** Returns whether the key may use the name of a collection or an alias. */
    public boolean allows(CollectionName name) {
        return allows(Kind.DATABASE, name.database())
                && (collections == null || collections.matches(name.collection()));
    }

    /** Throws {@link HttpRejection} with status 403 if a name is outside the scope. */
    public void require(CollectionName name) {
        if (allows(name)) return;
        require(Kind.DATABASE, name.database());
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                "The API key has no access to the collection or alias '%s'. Use another key, or add the name to collections= in the keys file."
                        .formatted(name.collection()));
    }

    /** Throws {@link HttpRejection} with status 403 unless the key reaches a whole database. */
    public void requireWholeDatabase(String database) {
        require(Kind.DATABASE, database);
        if (collections == null) return;
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                "The request covers the whole database '%s', but the API key is limited to some collections. Use a key without collections=."
                        .formatted(database));
    }
}
