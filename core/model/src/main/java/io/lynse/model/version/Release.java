package io.lynse.model.version;

import java.util.Arrays;

/** The releases that have added a {@link FormatLevel}, oldest first. */
public enum Release {
    V0_1("0.1.0", FormatLevel.VECTORS),
    V0_2("0.2.0", FormatLevel.ATTACHMENTS),
    V0_3("0.3.0", FormatLevel.LOG_LIFECYCLE),
    V0_4("0.4.0", FormatLevel.RESHARDING),
    V0_5("0.5.0", FormatLevel.PACKS),
    V0_6("0.6.0", FormatLevel.LOG_LAYOUT);

    private final String version;
    private final int formatLevel;

    Release(String version, int formatLevel) {
        this.version = version;
        this.formatLevel = formatLevel;
    }

    /** Returns the oldest release that supports a level. The level must be known to this build. */
    public static Release oldestWith(int level) {
        return Arrays.stream(values())
                .filter(each -> each.formatLevel >= level)
                .findFirst()
                .orElseThrow();
    }

    public String version() {
        return version;
    }
}
