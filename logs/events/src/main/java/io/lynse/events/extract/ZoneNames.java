package io.lynse.events.extract;

import java.time.DateTimeException;
import java.time.ZoneId;

/** Parses the zone that a sender names for times that have none. */
public final class ZoneNames {
    private static final int QUOTED_CHARS_MAX = 64;

    private ZoneNames() {}

    /**
     * Parses an IANA name in any letter case, or an offset such as {@code +08:00} or {@code UTC-5}.
     * A space counts as a plus sign, because that is how an unescaped plus sign leaves a URL.
     *
     * @throws IllegalArgumentException if the zone is unknown; the message names the zone
     */
    public static ZoneId parse(String name) {
        String id = name.stripTrailing().replace(' ', '+');
        try {
            return ZoneId.of(id.replaceFirst("([+-])([0-9]:)", "$10$2"));
        } catch (DateTimeException unknown) {
            for (String known : ZoneId.getAvailableZoneIds()) {
                if (known.equalsIgnoreCase(id)) return ZoneId.of(known);
            }
            throw new IllegalArgumentException(
                    ("unknown time zone \"%s\". Use an IANA name such as Europe/Berlin, or an"
                                    + " offset such as +08:00.")
                            .formatted(
                                    name.substring(0, Math.min(name.length(), QUOTED_CHARS_MAX))),
                    unknown);
        }
    }
}
