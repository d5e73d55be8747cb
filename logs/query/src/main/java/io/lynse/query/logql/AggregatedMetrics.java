package io.lynse.query.logql;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Answers Logs Drilldown's queries of {@code __aggregated_metric__}. Loki can store line counts in
 * streams with that label. Lynse has no such streams, and counts the lines instead.
 */
public final class AggregatedMetrics {
    private static final Pattern QUERY =
            Pattern.compile(
                    """
                    sum\\ by\\ \\(detected_level\\)\\ \\(sum_over_time\\(\\{__aggregated_metric__
                    (?: =(?<service>`[^`]*+`) \\s*+ } \\s*+ \\|\\ logfmt
                      | =~`\\.\\+` \\s*+ } \\s*+ \\|\\ logfmt\\ \\|\\ (?<matcher>\\w++=`[^`]*+`) )
                    \\ \\|\\ unwrap\\ count\\ (?<range>\\[\\w++])\\)\\)
                    """,
                    Pattern.COMMENTS);

    private AggregatedMetrics() {}

    /** Returns the equivalent query over the log lines. Any other query is returned unchanged. */
    public static String rewrite(String query) {
        Matcher parts = QUERY.matcher(query);
        if (!parts.matches()) return query;
        String service = parts.group("service");
        return "sum by (detected_level) (count_over_time({%s} %s))"
                .formatted(
                        service == null ? parts.group("matcher") : "service_name=" + service,
                        parts.group("range"));
    }
}
