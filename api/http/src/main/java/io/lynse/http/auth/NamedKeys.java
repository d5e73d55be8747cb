package io.lynse.http.auth;

import io.lynse.http.routetable.Access;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The parsed content of a keys file. Each line is {@code NAME ROLES KEY} with an optional {@link
 * KeyScope} and {@link KeyQuota}, a comment, or blank. Keys are looked up by their SHA-256, so the
 * duration of a lookup reveals nothing about a key.
 */
final class NamedKeys {

    static final int KEY_LENGTH_MIN = 16;

    private static final List<String> ROLES = List.of("read", "write", "admin");
    private static final int FINGERPRINT_DIGITS = 8;
    private static final String HASH_PREFIX = "sha256:";

    private static final Pattern SKIPPED = Pattern.compile("(?Us)\\s*+(#.*)?");
    private static final Pattern ENTRY =
            Pattern.compile(
                    "(?Us)\\s*+(\\S++)\\s++(\\w++(?:\\s*+,\\s*+\\w++){0,9})\\s++(\\S++)"
                            + "((?:\\s++[^#\\s]\\S*+){0,9})(?:\\s++(?:#.*)?)?");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");

    private final Map<String, KeyGrant> grantsByHash;
    private final boolean hasLimitedKey;
    private final String fingerprint;

    private NamedKeys(Map<String, KeyGrant> grantsByHash) {
        this.grantsByHash = Map.copyOf(grantsByHash);
        hasLimitedKey = grantsByHash.values().stream().anyMatch(grant -> grant.scope().isLimited());
        fingerprint =
                sha256(
                                grantsByHash.entrySet().stream()
                                        .map(
                                                entry ->
                                                        canonicalLine(
                                                                entry.getKey(), entry.getValue()))
                                        .sorted()
                                        .collect(Collectors.joining("\n")))
                        .substring(0, FINGERPRINT_DIGITS);
    }

    /** Nodes of different releases compare the fingerprint, so this text must stay the same. */
    private static String canonicalLine(String hash, KeyGrant grant) {
        Stream<String> roles =
                ROLES.stream()
                        .filter(
                                role ->
                                        grant.allows(
                                                Access.valueOf(role.toUpperCase(Locale.ROOT))));
        Stream<String> quotas =
                grant.quota().limits().entrySet().stream()
                        .map(limit -> limit.getKey().label() + "=" + limit.getValue())
                        .sorted();
        return String.join(
                " ",
                grant.name(),
                hash,
                grant.scope().text(),
                Stream.concat(roles, quotas).collect(Collectors.joining(" ")));
    }

    /**
     * Parses a keys file.
     *
     * @throws IllegalArgumentException if an entry is invalid or there is none; the message
     *     contains no key
     */
    static NamedKeys parse(String text) {
        var grants = new HashMap<String, KeyGrant>();
        var names = new HashSet<String>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            String line = lines.get(i);
            if (SKIPPED.matcher(line).matches()) continue;
            Matcher entry = ENTRY.matcher(line);
            if (!entry.matches()) {
                throw new IllegalArgumentException(
                        "line " + (i + 1) + ": expected NAME ROLES KEY, separated by spaces");
            }
            String name = entry.group(1);
            String where = describe(i + 1, name);
            if (!NAME.matcher(name).matches()) {
                throw new IllegalArgumentException(
                        where + "a name has 1 to 64 letters, digits and the characters . _ @ -");
            }
            KeyGrant unlimited = KeyGrant.ofRoles(name, roles(where, entry.group(2)));
            KeyGrant grant = withLimits(unlimited, i + 1, entry.group(4));
            if (grants.put(hashOfEntry(where, entry.group(3)), grant) != null) {
                throw new IllegalArgumentException(where + "an earlier entry has the same key");
            }
            if (!names.add(name)) {
                throw new IllegalArgumentException(where + "an earlier entry has the same name");
            }
        }
        if (grants.isEmpty()) {
            throw new IllegalArgumentException("has no keys; add a line NAME ROLES KEY");
        }
        return new NamedKeys(grants);
    }

    /** Omits a name that is long enough to be a key in the wrong column. */
    private static String describe(int lineNumber, String name) {
        boolean printable = name.length() < KEY_LENGTH_MIN && NAME.matcher(name).matches();
        return "line " + lineNumber + (printable ? " ('" + name + "'): " : ": ");
    }

    /** The limits follow the key, where an older release rejects them instead of ignoring them. */
    private static KeyGrant withLimits(KeyGrant grant, int lineNumber, String text) {
        List<String> words = List.of(text.split("(?U)\\s+", -1));
        List<String> lists =
                words.stream().filter(word -> KeyQuota.Kind.limitedBy(word) == null).toList();
        try {
            return grant.withScope(KeyScope.parse(String.join(" ", lists)))
                    .withQuota(KeyQuota.parse(words));
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "line " + lineNumber + ": " + invalid.getMessage(), invalid);
        }
    }

    private static Set<Access> roles(String where, String list) {
        var roles = EnumSet.noneOf(Access.class);
        for (String role : list.toLowerCase(Locale.ROOT).split("(?U)\\s*,\\s*", -1)) {
            roles.add(
                    switch (role) {
                        case "read" -> Access.READ;
                        case "write" -> Access.WRITE;
                        case "admin" -> Access.ADMIN;
                        default ->
                                throw new IllegalArgumentException(
                                        where
                                                + "unknown role "
                                                + UnknownWords.quote(role, ROLES)
                                                + "; use read, write or admin");
                    });
        }
        return roles;
    }

    private static String hashOfEntry(String where, String key) {
        if (KeyScope.isList(key) || KeyQuota.Kind.limitedBy(key) != null) {
            throw new IllegalArgumentException(where + "the key is missing before its limits");
        }
        String lowerCase = key.toLowerCase(Locale.ROOT);
        if (lowerCase.startsWith(HASH_PREFIX)) {
            String hash = lowerCase.substring(HASH_PREFIX.length());
            if (!hash.matches("[0-9a-f]{64}")) {
                throw new IllegalArgumentException(
                        where + "sha256: must be followed by 64 hexadecimal digits");
            }
            if (hash.equals(sha256(""))) {
                throw new IllegalArgumentException(where + "the hash is that of an empty key");
            }
            return hash;
        }
        if (key.length() < KEY_LENGTH_MIN || !key.matches("[!-~]+")) {
            throw new IllegalArgumentException(
                    where + "a key needs at least " + KEY_LENGTH_MIN + " characters, all ASCII");
        }
        if (key.matches("[\"'].*")) {
            throw new IllegalArgumentException(where + "remove the quotes around the key");
        }
        return sha256(key);
    }

    static String sha256(String key) {
        try {
            return HexFormat.of()
                    .formatHex(
                            MessageDigest.getInstance("SHA-256")
                                    .digest(key.getBytes(StandardCharsets.UTF_8)));
        } catch (NoSuchAlgorithmException missing) {
            throw new IllegalStateException("every Java runtime provides SHA-256", missing);
        }
    }

    /** Returns the grant of a caller's key, or null if the key is unknown. */
    @Nullable KeyGrant find(String presented) {
        return grantsByHash.get(sha256(presented));
    }

    /**
     * Returns one short hash of all entries. Comments, order and the form of a key do not count.
     */
    String fingerprint() {
        return fingerprint;
    }

    int size() {
        return grantsByHash.size();
    }

    boolean hasLimitedKey() {
        return hasLimitedKey;
    }
}
