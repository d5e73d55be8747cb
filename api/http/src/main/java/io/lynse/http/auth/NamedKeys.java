package io.lynse.http.auth;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The parsed content of a keys file. Each line is a {@link KeyLine}, a comment, or blank. Keys are
 * looked up by their SHA-256, so the duration of a lookup reveals nothing about a key.
 */
final class NamedKeys {

    private static final int FINGERPRINT_DIGITS = 8;
    private static final Pattern SKIPPED = Pattern.compile("(?Us)\\s*+(#.*)?");

    private final List<KeyLine> lines;
    private final Map<String, KeyGrant> grantsByHash = new HashMap<>();
    private final Map<String, List<Integer>> positionsByGroup = new HashMap<>();
    private final boolean hasLimitedKey;
    private final String fingerprint;

    private NamedKeys(List<KeyLine> lines) {
        this.lines = List.copyOf(lines);
        for (int i = 0; i < lines.size(); i++) {
            KeyLine line = lines.get(i);
            if (line.hash() != null) grantsByHash.put(line.hash(), line.grant());
            if (line.group() != null)
                positionsByGroup.computeIfAbsent(line.group(), _ -> new ArrayList<>()).add(i);
        }
        hasLimitedKey =
                lines.stream().anyMatch(line -> line.grant().hasLimits() || line.grant().gateway());
        String canonical =
                lines.stream()
                        .map(KeyLine::canonicalText)
                        .sorted()
                        .collect(Collectors.joining("\n"));
        fingerprint = sha256(canonical).substring(0, FINGERPRINT_DIGITS);
    }

    /**
     * Parses a keys file.
     *
     * @throws IllegalArgumentException if an entry is invalid or there is none; the message
     *     contains no key
     */
    static NamedKeys parse(String text) {
        var entries = new ArrayList<KeyLine>();
        var hashes = new HashSet<String>();
        var names = new HashSet<String>();
        List<String> lines = text.lines().toList();
        for (int i = 0; i < lines.size(); i++) {
            if (SKIPPED.matcher(lines.get(i)).matches()) continue;
            KeyLine line = KeyLine.parse(i + 1, lines.get(i));
            String where = KeyLine.describe(i + 1, line.name());
            if (line.hash() != null && !hashes.add(line.hash()))
                throw new IllegalArgumentException(where + "an earlier entry has the same key");
            if (!names.add(line.name()))
                throw new IllegalArgumentException(where + "an earlier entry has the same name");
            entries.add(line);
        }
        if (entries.isEmpty())
            throw new IllegalArgumentException("has no keys; add a line NAME ROLES KEY");
        return new NamedKeys(entries);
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

    /** Returns the grant of the key that has a {@link #sha256}, or null if the key is unknown. */
    @Nullable KeyGrant findByHash(String hash) {
        return grantsByHash.get(hash);
    }

    /** Returns the grant of each line that names one of the groups, in the order of the file. */
    List<KeyGrant> findByGroups(Set<String> groups) {
        var positions = new TreeSet<Integer>();
        for (String group : groups)
            positions.addAll(positionsByGroup.getOrDefault(group, List.of()));
        return positions.stream().map(position -> lines.get(position).grant()).toList();
    }

    /**
     * Returns one short hash of all entries. Comments, order and the form of a key do not count.
     */
    String fingerprint() {
        return fingerprint;
    }

    int size() {
        return lines.size();
    }

    boolean hasLimitedKey() {
        return hasLimitedKey;
    }
}
