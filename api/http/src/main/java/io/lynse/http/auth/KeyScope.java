package io.lynse.http.auth;

import io.lynse.http.error.ErrorCodes;
import io.lynse.http.error.HttpRejection;
import io.lynse.model.collection.CollectionName;
import io.lynse.model.logs.StreamPattern;
import io.lynse.query.api.NamePatterns;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The data that a key or a token can reach.
 *
 * @param limits empty for an unlimited key; a limited key reaches nothing of a kind that is absent
 * @param collections the reachable collections, or empty for all those of the databases. Only a
 *     {@link #union} has several sets.
 * @param ofToken whether a refusal addresses the holder of a token, who has no line in the keys
 *     file
 */
public record KeyScope(
        Map<Kind, NamePatterns> limits, List<CollectionSet> collections, boolean ofToken) {
    static final KeyScope UNLIMITED = of(Map.of(), null);
    static final KeyScope NOTHING = of(Map.of(Kind.DATABASE, NamePatterns.NONE), null);

    /**
     * The same collections in each of some databases.
     *
     * @param names null for all collections
     */
    record CollectionSet(NamePatterns databases, @Nullable CollectionPatterns names) {
        boolean contains(CollectionName name) {
            return databases.matches(name.database())
                    && (names == null || names.matches(name.collection()));
        }

        boolean covers(CollectionSet other) {
            if (other.databases.equals(NamePatterns.NONE)) return true;
            return KeyScope.covers(databases, other.databases)
                    && (names == null || (other.names != null && names.covers(other.names)));
        }
    }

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
        collections = List.copyOf(collections);
    }

    private static KeyScope of(Map<Kind, NamePatterns> limits, @Nullable CollectionPatterns names) {
        if (names == null) return new KeyScope(limits, List.of(), false);
        NamePatterns databases = limits.get(Kind.DATABASE);
        if (databases == null)
            throw new IllegalArgumentException(
                    "collections= needs databases=, which lists the databases of the collections");
        return new KeyScope(limits, List.of(new CollectionSet(databases, names)), false);
    }

    static KeyScope ofStreams(NamePatterns streams) {
        return of(Map.of(Kind.STREAM, streams), null);
    }

    /** Returns the scope of one whole database. The name is not a pattern. */
    public static KeyScope ofDatabase(String database) {
        return of(Map.of(Kind.DATABASE, NamePatterns.ALL.intersect(List.of(database))), null);
    }

    /**
     * Returns one or more scopes that together reach exactly the given collections. No name is a
     * pattern.
     */
    public static List<KeyScope> ofCollections(String database, List<String> names) {
        Map<Kind, NamePatterns> limits = ofDatabase(database).limits;
        return CollectionPatterns.ofNames(names).stream().map(part -> of(limits, part)).toList();
    }

    /** Returns whether the {@link #union} of these scopes is within the limit of patterns. */
    static boolean canUnite(List<KeyScope> scopes) {
        int total = 0;
        for (KeyScope scope : scopes) {
            if (!scope.isLimited()) return true;
            for (NamePatterns names : scope.limits.values()) total += names.patterns().size();
        }
        return total <= NamePatterns.PATTERNS_MAX
                || Stream.of(Kind.values())
                        .allMatch(
                                kind -> patterns(scopes, kind).size() <= NamePatterns.PATTERNS_MAX);
    }

    /** Returns the data that at least one of the scopes reaches. */
    static KeyScope union(List<KeyScope> scopes) {
        if (scopes.size() == 1) return scopes.getFirst();
        if (scopes.isEmpty()) return NOTHING;
        if (!scopes.stream().allMatch(KeyScope::isLimited)) return UNLIMITED;
        var limits = new EnumMap<Kind, NamePatterns>(Kind.class);
        for (Kind kind : Kind.values()) {
            if (scopes.stream().anyMatch(scope -> scope.limits.containsKey(kind)))
                limits.put(kind, new NamePatterns(patterns(scopes, kind)));
        }
        List<CollectionSet> sets =
                scopes.stream().anyMatch(KeyScope::limitsCollections)
                        ? scopes.stream().flatMap(scope -> scope.collectionSets().stream()).toList()
                        : List.of();
        return new KeyScope(limits, sets, false);
    }

    private static List<StreamPattern> patterns(List<KeyScope> scopes, Kind kind) {
        return scopes.stream()
                .flatMap(scope -> scope.names(kind).patterns().stream())
                .distinct()
                .toList();
    }

    private List<CollectionSet> collectionSets() {
        return limitsCollections()
                ? collections
                : List.of(new CollectionSet(names(Kind.DATABASE), null));
    }

    KeyScope asScopeOfToken() {
        return new KeyScope(limits, collections, true);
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
                throw new IllegalArgumentException("expected only lists of names");
            }
        }
        return of(limits, collections);
    }

    /** Returns the start of each word that {@link #parse} reads. */
    static List<String> listPrefixes() {
        return Stream.concat(
                        Stream.of(Kind.values()).map(kind -> kind.prefix),
                        Stream.of(CollectionPatterns.PREFIX))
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
        if (collections.size() > 1) throw new IllegalStateException("a union has no text");
        CollectionPatterns names = collectionSets().getFirst().names();
        return names == null ? lists : lists + " " + CollectionPatterns.PREFIX + names.text();
    }

    /** Returns whether this scope includes all data of another. */
    boolean covers(KeyScope other) {
        if (!isLimited()) return true;
        if (!other.isLimited()) return false;
        for (Kind kind : Kind.values()) {
            if (!covers(names(kind), other.names(kind))) return false;
        }
        return other.collectionSets().stream()
                .allMatch(needed -> collectionSets().stream().anyMatch(own -> own.covers(needed)));
    }

    /** If a pattern is matched as a name, only a wildcard can match its wildcard. */
    private static boolean covers(NamePatterns own, NamePatterns other) {
        return other.patterns().stream().allMatch(pattern -> own.matches(pattern.text()));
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
        return allows(kind, name) ? null : refusal(kind.noun, name, kind.prefix);
    }

    private String refusal(String noun, String name, String list) {
        if (ofToken)
            return "The token has no access to the %s '%s', or lacks a role there that the request needs."
                    .formatted(noun, name);
        return "The API key has no access to the %s '%s'. Use another key, or add the name to %s in the keys file."
                .formatted(noun, name, list);
    }

    /** Throws {@link HttpRejection} with status 403 if a name is outside the scope. */
    public void require(Kind kind, String name) {
        String reason = refusal(kind, name);
        if (reason != null) throw new HttpRejection(403, ErrorCodes.FORBIDDEN, reason);
    }

    /** Returns whether the key reaches only some collections of its databases. */
    public boolean limitsCollections() {
        return !collections.isEmpty();
    }

    /** Returns whether the key may use the name of a collection or an alias. */
    public boolean allows(CollectionName name) {
        if (collections.isEmpty()) return allows(Kind.DATABASE, name.database());
        for (CollectionSet set : collections) {
            if (set.contains(name)) return true;
        }
        return false;
    }

    /**
     * Returns prefixes of the text {@code DATABASE/COLLECTION}. Every collection that the key
     * reaches has one of them.
     */
    public List<String> collectionPrefixes() {
        var prefixes = new ArrayList<String>();
        for (CollectionSet set : collectionSets()) {
            CollectionPatterns names = set.names();
            for (StreamPattern database : set.databases().patterns()) {
                if (!database.isName()) prefixes.add(database.literalPrefix());
                else if (names == null) prefixes.add(database.text() + "/");
                else
                    names.patterns()
                            .forEach(literals ->
                                    prefixes.add(database.text() + "/" + literals.getFirst()));
            }
        }
        return prefixes;
    }

    /** Returns whether the key reaches every collection of a database. */
    public boolean allowsWholeDatabase(String database) {
        return collectionSets().stream()
                .anyMatch(set -> set.names() == null && set.databases().matches(database));
    }

    /** Throws {@link HttpRejection} with status 403 if a name is outside the scope. */
    public void require(CollectionName name) {
        if (allows(name)) return;
        require(Kind.DATABASE, name.database());
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                refusal("collection or alias", name.collection(), CollectionPatterns.PREFIX));
    }

    /** Throws {@link HttpRejection} with status 403 unless the key reaches a whole database. */
    public void requireWholeDatabase(String database) {
        require(Kind.DATABASE, database);
        if (allowsWholeDatabase(database)) return;
        throw new HttpRejection(
                403,
                ErrorCodes.FORBIDDEN,
                "The request covers the whole database '%s', but the API key is limited to some collections. Use a key without collections=."
                        .formatted(database));
    }
}
