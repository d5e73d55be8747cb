package io.lynse.snapshots;

import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.util.HexFormat;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The name of a {@link SnapshotFile}, such as {@code
 * docs-2026-03-01-14-05-09-250-3fa9c1d2.snapshot}. Only the server creates names, and a name is
 * always one safe path segment. The names of one collection sort by their creation time.
 */
public final class SnapshotFileName {
    private static final int PREFIX_LENGTH_MAX = 64;
    private static final String UPLOAD = ".upload";
    private static final Pattern FORM =
            Pattern.compile(
                    "[A-Za-z0-9_-]{1,64}-(\\d{4}(?:-\\d\\d){5}-\\d{3})-[0-9a-f]{8}\\.(?:snapshot|upload)");
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd-HH-mm-ss-SSS").withZone(ZoneOffset.UTC);

    private final String text;
    private final Instant created;

    private SnapshotFileName(String text, Instant created) {
        this.text = text;
        this.created = created;
    }

    /** Returns the name, or empty if the server cannot have created it. */
    public static Optional<SnapshotFileName> parse(String text) {
        Matcher match = FORM.matcher(text);
        if (!match.matches()) return Optional.empty();
        try {
            return Optional.of(
                    new SnapshotFileName(text, TIME.parse(match.group(1), Instant::from)));
        } catch (DateTimeParseException invalid) {
            return Optional.empty();
        }
    }

    static SnapshotFileName ofSnapshot(String collection) {
        return create(collection, ".snapshot");
    }

    static SnapshotFileName ofUpload(String collection) {
        return create(collection, UPLOAD);
    }

    private static SnapshotFileName create(String collection, String suffix) {
        String random = HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextInt());
        return parse(prefix(collection) + "-" + TIME.format(Instant.now()) + "-" + random + suffix)
                .orElseThrow();
    }

    /** Returns a readable form of a collection's name that every file system can store. */
    static String prefix(String collection) {
        String safe = collection.replaceAll("[^A-Za-z0-9_-]", "_");
        return safe.substring(0, Math.min(safe.length(), PREFIX_LENGTH_MAX));
    }

    public Instant created() {
        return created;
    }

    /** Returns whether the file exists only until it is restored. Clients never see such a name. */
    public boolean isUpload() {
        return text.endsWith(UPLOAD);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SnapshotFileName name && text.equals(name.text);
    }

    @Override
    public int hashCode() {
        return text.hashCode();
    }

    @Override
    public String toString() {
        return text;
    }
}
