package io.lynse.http.auth;

import io.lynse.http.routetable.Access;

import org.jspecify.annotations.Nullable;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeParseException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * One entry of the keys file: {@code NAME ROLES KEY}, followed by limits. A group's line has the
 * word {@code oidc} as its key, and {@code group=NAME} among its limits. An older release rejects
 * that short key and every unknown limit, so it never reads a group's name as a secret.
 *
 * @param hash the SHA-256 of the key, or null on a group's line
 * @param group the OIDC group, or null on a key's line
 */
record KeyLine(KeyGrant grant, @Nullable String hash, @Nullable String group) {

    static final int KEY_LENGTH_MIN = 16;

    private static final List<String> ROLES = List.of("read", "write", "admin", "monitor");
    private static final String HASH_PREFIX = "sha256:";
    private static final String OIDC = "oidc";
    private static final String GROUP = "group=";
    private static final String EXPIRES = "expires=";
    private static final String GATEWAY = "gateway";

    private static final Pattern ENTRY =
            Pattern.compile(
                    "(?Us)\\s*+(\\S++)\\s++(\\w++(?:\\s*+,\\s*+\\w++){0,9})\\s++(\\S++)"
                            + "((?:\\s++[^#\\s]\\S*+){0,20})(?:\\s++(?:#.*)?)?");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._@-]{0,63}");

    /**
     * Parses a line that is neither blank nor a comment.
     *
     * @throws IllegalArgumentException if the line is invalid; the message contains no key
     */
    static KeyLine parse(int number, String line) {
        Matcher entry = ENTRY.matcher(line);
        if (!entry.matches()) {
            throw new IllegalArgumentException(
                    "line " + number + ": expected NAME ROLES KEY, separated by spaces");
        }
        String name = entry.group(1);
        String where = describe(number, name);
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException(
                    where + "a name has 1 to 64 letters, digits and the characters . _ @ -");
        }
        Set<Access> roles = roles(where, entry.group(2));
        var words = new ArrayList<>(List.of(entry.group(4).split("(?U)\\s+", -1)));
        String group;
        KeyGrant grant;
        try {
            group = takeGroup(words);
            grant = grant(name, roles, words);
        } catch (IllegalArgumentException invalid) {
            throw new IllegalArgumentException(
                    "line " + number + ": " + invalid.getMessage(), invalid);
        }
        String key = entry.group(3);
        if (group == null && !key.equalsIgnoreCase(OIDC))
            return new KeyLine(grant, hashOfKey(where, key), null);
        if (group == null || !key.equalsIgnoreCase(OIDC) || grant.gateway())
            throw new IllegalArgumentException(
                    where + "a group's line is NAME ROLES oidc group=GROUP, without gateway");
        return new KeyLine(grant, null, group);
    }

    /** Starts an error message. Omits a name that is long enough to be a misplaced key. */
    static String describe(int number, String name) {
        boolean printable = name.length() < KEY_LENGTH_MIN && NAME.matcher(name).matches();
        return "line " + number + (printable ? " ('" + name + "'): " : ": ");
    }

    String name() {
        return grant.name();
    }

    /** Nodes of different releases compare a hash of this text, so it must stay the same. */
    String canonicalText() {
        Permission permission = grant.permissions().getFirst();
        var words = new ArrayList<String>();
        for (Access role : List.of(Access.READ, Access.WRITE, Access.ADMIN)) {
            if (grant.allows(role)) words.add(role.label());
        }
        if (grant.allows(Access.MONITOR) && !grant.allows(Access.READ))
            words.add(Access.MONITOR.label());
        words.addAll(quotaWords(permission.allowance().quota()));
        if (!grant.expiry().equals(KeyGrant.NO_EXPIRY)) words.add(EXPIRES + grant.expiry());
        if (grant.gateway()) words.add(GATEWAY);
        String credential =
                group == null ? hash : GROUP + URLEncoder.encode(group, StandardCharsets.UTF_8);
        return String.join(
                " ", name(), credential, permission.scope().text(), String.join(" ", words));
    }

    /** Returns the words that {@link KeyQuota#parse} reads, in a fixed order. */
    static List<String> quotaWords(KeyQuota quota) {
        return quota.limits().entrySet().stream()
                .map(limit -> limit.getKey().label() + "=" + limit.getValue())
                .sorted()
                .toList();
    }

    private static KeyGrant grant(String name, Set<Access> roles, List<String> words) {
        String expires = take(words, EXPIRES);
        boolean gateway = words.removeIf(GATEWAY::equalsIgnoreCase);
        KeyQuota quota = KeyQuota.parse(words);
        words.removeIf(word -> word.isEmpty() || KeyQuota.Kind.limitedBy(word) != null);
        for (String word : words) {
            if (!KeyScope.isList(word)) throw unknown(word);
        }
        KeyScope scope = KeyScope.parse(String.join(" ", words));
        if (roles.contains(Access.MONITOR) && (scope.isLimited() || gateway))
            throw new IllegalArgumentException(
                    "the role monitor covers the whole cluster, so it cannot have lists or"
                            + " gateway");
        if (gateway && !Set.of(KeyScope.Kind.STREAM).containsAll(scope.limits().keySet()))
            throw new IllegalArgumentException(
                    "a gateway's key reaches only the streams of its tenants, so streams= is the"
                            + " only list that it can have");
        return new KeyGrant(
                List.of(Permission.of(roles, new Allowance(name, scope, quota))),
                null,
                expires == null ? KeyGrant.NO_EXPIRY : time(expires),
                gateway);
    }

    private static IllegalArgumentException unknown(String word) {
        List<String> known =
                Stream.of(
                                KeyScope.listPrefixes(),
                                Stream.of(KeyQuota.Kind.values())
                                        .map(kind -> kind.label() + "=")
                                        .toList(),
                                List.of(EXPIRES, GROUP, GATEWAY))
                        .flatMap(List::stream)
                        .toList();
        return new IllegalArgumentException(
                "expected NAME ROLES KEY, followed only by %s, each without spaces; found the word %s"
                        .formatted(
                                String.join(", ", known),
                                UnknownWords.quote(
                                        word,
                                        known.stream()
                                                .map(each -> each.replace("=", ""))
                                                .toList())));
    }

    /** Removes the word that has a prefix, and returns its value, or null. */
    private static @Nullable String take(List<String> words, String prefix) {
        List<String> found = words.stream().filter(word -> hasPrefix(word, prefix)).toList();
        if (found.size() > 1) throw new IllegalArgumentException(prefix + " appears twice");
        words.removeAll(found);
        return found.isEmpty() ? null : found.getFirst().substring(prefix.length());
    }

    private static boolean hasPrefix(String word, String prefix) {
        return word.toLowerCase(Locale.ROOT).startsWith(prefix);
    }

    private static @Nullable String takeGroup(List<String> words) {
        String text = take(words, GROUP);
        if (text == null) return null;
        try {
            String group = URLDecoder.decode(text.replace("+", "%2B"), StandardCharsets.UTF_8);
            if (!group.isEmpty() && group.indexOf('\uFFFD') < 0) return group;
        } catch (IllegalArgumentException _) {
            // The decoder's message repeats the text, which can be a misplaced key.
        }
        throw new IllegalArgumentException(
                GROUP + " needs the name of one group; write %20 for a space and %25 for '%'");
    }

    private static Instant time(String text) {
        try {
            return text.length() == "2027-06-30".length()
                    ? LocalDate.parse(text).atStartOfDay(ZoneOffset.UTC).toInstant()
                    : OffsetDateTime.parse(text).toInstant();
        } catch (DateTimeParseException _) {
            throw new IllegalArgumentException(
                    EXPIRES
                            + " needs a date such as 2027-06-30, or a time with its offset, such as"
                            + " 2027-06-30T18:00:00Z");
        }
    }

    private static Set<Access> roles(String where, String list) {
        var roles = EnumSet.noneOf(Access.class);
        for (String role : list.toLowerCase(Locale.ROOT).split("(?U)\\s*,\\s*", -1)) {
            if (!ROLES.contains(role))
                throw new IllegalArgumentException(
                        where
                                + "unknown role "
                                + UnknownWords.quote(role, ROLES)
                                + "; use read, write, admin or monitor");
            roles.add(Access.valueOf(role.toUpperCase(Locale.ROOT)));
        }
        return roles;
    }

    private static String hashOfKey(String where, String key) {
        if (KeyScope.isList(key)
                || KeyQuota.Kind.limitedBy(key) != null
                || hasPrefix(key, EXPIRES)) {
            throw new IllegalArgumentException(where + "the key is missing before its limits");
        }
        if (hasPrefix(key, GROUP))
            throw new IllegalArgumentException(where + "write the word oidc before " + GROUP);
        if (hasPrefix(key, HASH_PREFIX)) {
            String hash = key.toLowerCase(Locale.ROOT).substring(HASH_PREFIX.length());
            if (!hash.matches("[0-9a-f]{64}")) {
                throw new IllegalArgumentException(
                        where + "sha256: must be followed by 64 hexadecimal digits");
            }
            if (hash.equals(NamedKeys.sha256(""))) {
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
        return NamedKeys.sha256(key);
    }
}
