package io.lynse.query.logql.template.time;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A time zone from the database of the Java runtime. The settings of the host are not read, so all
 * nodes give the same answer.
 *
 * @param name the name of the location; for a fixed offset, its abbreviation or an empty string
 * @param id null for a fixed offset, which can exceed the 18 hours of a {@code ZoneOffset}
 */
public record Zone(String name, @Nullable ZoneId id, int fixedSeconds) {
    public static final Zone UTC = fixed("UTC", 0);
    public static final Zone LOCAL = fixed("Local", 0);

    private static final Set<String> NAMES = Set.copyOf(ZoneId.getAvailableZoneIds());
    private static final Map<String, Integer> FIXED_HOURS =
            Map.of("EST", -5, "MST", -7, "HST", -10);

    /** The links of the IANA database that the Java runtime omits. */
    private static final Map<String, String> LINKS =
            Map.of("ROC", "Asia/Taipei", "GMT+0", "Etc/GMT", "GMT-0", "Etc/GMT");

    private static final DateTimeFormatter SHORT_NAME =
            DateTimeFormatter.ofPattern("zzz", Locale.US);

    /** The abbreviations of the IANA database. It writes all other zones as offsets. */
    private static final Set<String> ABBREVIATIONS =
            Set.of(
                    ("ACDT ACST ADT AEDT AEST AKDT AKST AST AWDT AWST BST CAT CDT CEST CET CST ChST"
                         + " EAT EDT EEST EET EST GMT HDT HKT HST IDT IST JST KST MDT MSK MST NDT"
                         + " NST NZDT NZST PDT PKT PST SAST SST UTC WAT WEST WET WIB WIT WITA")
                            .split(" ", -1));

    /** About 30,000 years. The rules of a zone do not cover every 64-bit time. */
    private static final long SECONDS_MAX = 1_000_000_000_000L;

    /** Returns the zone with this IANA name, or UTC for an unknown name. */
    public static Zone named(String name) {
        if (name.equals(LOCAL.name)) return LOCAL;
        Integer hours = FIXED_HOURS.get(name);
        if (hours != null) return fixed(name, 3600 * hours);
        String id = LINKS.getOrDefault(name, name);
        return NAMES.contains(id) && !name.equals(UTC.name)
                ? new Zone(name, ZoneId.of(id), 0)
                : UTC;
    }

    static Zone fixed(String name, int offsetSeconds) {
        return new Zone(name, null, offsetSeconds);
    }

    int offsetSeconds(long epochSeconds) {
        return id == null
                ? fixedSeconds
                : id.getRules().getOffset(instant(epochSeconds)).getTotalSeconds();
    }

    boolean isDaylightSaving(long epochSeconds) {
        return id != null && id.getRules().isDaylightSavings(instant(epochSeconds));
    }

    /** Converts a wall-clock time. For a skipped or repeated time, the choice is that of Go. */
    long epochSeconds(long wallSeconds) {
        return wallSeconds - offsetSeconds(wallSeconds - offsetSeconds(wallSeconds));
    }

    /** Returns a name such as CEST or -03, or an empty string for an offset without a name. */
    String abbreviation(long epochSeconds) {
        if (id == null) return equals(LOCAL) ? UTC.name : name;
        String text = SHORT_NAME.format(instant(epochSeconds).atZone(id));
        if (ABBREVIATIONS.contains(text)) return text;
        int offset = offsetSeconds(epochSeconds);
        return TimeFormatter.offset(offset, offset % 3600 == 0 ? "-07" : "-0700");
    }

    private static Instant instant(long epochSeconds) {
        return Instant.ofEpochSecond(Math.clamp(epochSeconds, -SECONDS_MAX, SECONDS_MAX));
    }
}
