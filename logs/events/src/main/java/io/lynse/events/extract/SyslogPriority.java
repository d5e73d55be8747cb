package io.lynse.events.extract;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The {@code <14>} that starts a syslog message.
 *
 * @param length the number of characters, including the brackets
 */
public record SyslogPriority(int value, int length) {
    private static final Pattern PRIORITY = Pattern.compile("<(\\d{1,3})>");
    private static final List<String> FACILITIES =
            List.of(
                    """
                    kern user mail daemon auth syslog lpr news uucp cron authpriv ftp ntp audit \
                    alert clock local0 local1 local2 local3 local4 local5 local6 local7\
                    """
                            .split(" "));
    private static final List<String> SEVERITIES =
            List.of("emergency alert critical error warning notice info debug".split(" "));

    /** Returns null if the line does not start with a priority. */
    public static @Nullable SyslogPriority parse(String line) {
        Matcher priority = PRIORITY.matcher(line);
        if (!priority.lookingAt()) return null;
        return new SyslogPriority(Integer.parseInt(priority.group(1)), priority.end());
    }

    public int facility() {
        return value / SEVERITIES.size();
    }

    public int severity() {
        return value % SEVERITIES.size();
    }

    /** Returns null for a facility that the RFCs do not define. */
    public @Nullable String facilityName() {
        return facility() < FACILITIES.size() ? FACILITIES.get(facility()) : null;
    }

    public String severityName() {
        return SEVERITIES.get(severity());
    }
}
