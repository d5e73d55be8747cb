package io.lynse.http.logs;

import java.math.BigDecimal;
import java.time.Duration;

/** Formats durations for responses. */
final class CatalogueText {

    private CatalogueText() {}

    /** Formats a duration as Go does, such as {@code 168h0m0s}, so that Go clients can parse it. */
    static String goDuration(Duration duration) {
        if (duration.toSeconds() == 0) return duration.toMillis() + "ms";
        String seconds =
                BigDecimal.valueOf(duration.toSecondsPart() * 1000L + duration.toMillisPart(), 3)
                                .stripTrailingZeros()
                                .toPlainString()
                        + "s";
        if (duration.toMinutes() == 0) return seconds;
        String minutes = duration.toMinutesPart() + "m" + seconds;
        return duration.toHours() == 0 ? minutes : duration.toHours() + "h" + minutes;
    }
}
