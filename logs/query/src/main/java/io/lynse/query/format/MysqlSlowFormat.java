package io.lynse.query.format;

import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** An entry of the slow query log of MySQL or MariaDB, with all its lines in one text. */
public record MysqlSlowFormat() implements LogFormat {
    private static final String TIME = "# Time:";
    private static final Pattern ACCOUNT =
            Pattern.compile(
                    "# User@Host: *+([^\\[]*+)\\[[^]]*+] *+@ *+([^\\s\\[]*+)"
                            + " *+(?:\\[([^]]*+)])?+(?: *+Id: *+(\\d++))?+");
    private static final Pattern METRIC = Pattern.compile("\\s*+(\\w++): ?+(\\S*+)");
    private static final Set<String> METRICS =
            Set.of("query_time", "lock_time", "rows_sent", "rows_examined");

    @Override
    public List<String> fields() {
        return List.of(
                "timestamp",
                "user",
                "host",
                "client_ip",
                "connection_id",
                "schema",
                "query_time",
                "lock_time",
                "rows_sent",
                "rows_examined",
                "statement");
    }

    /** Some servers add metrics to the line of the query time. */
    @Override
    public boolean hasOtherFields() {
        return true;
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        if (!text.stripLeading().startsWith("# ")) return;
        var statement = new StringBuilder();
        for (String line : text.lines().map(String::strip).toList()) {
            if (line.startsWith("#")) readComment(line, fields);
            else if (!line.isEmpty()) statement.append(' ').append(line);
        }
        int end = statement.length();
        while (end > 0 && statement.charAt(end - 1) == ';') end--;
        Fields.putText(fields, "statement", statement.substring(0, end).strip());
    }

    private static void readComment(String line, BiConsumer<String, Object> fields) {
        Matcher account = ACCOUNT.matcher(line);
        if (line.startsWith(TIME)) {
            Fields.putText(fields, "timestamp", line.substring(TIME.length()).strip());
        } else if (account.lookingAt()) {
            Fields.putText(fields, "user", account.group(1).strip());
            Fields.putText(fields, "host", account.group(2));
            Fields.putText(fields, "client_ip", account.group(3));
            Fields.putNumber(fields, "connection_id", account.group(4));
        } else {
            readMetrics(line.substring(1), line.startsWith("# Query_time:"), fields);
        }
    }

    private static void readMetrics(
            String pairs, boolean keepsAll, BiConsumer<String, Object> fields) {
        for (Matcher pair = METRIC.matcher(pairs);
                pair.lookingAt();
                pair.region(pair.end(), pairs.length())) {
            String name = pair.group(1).toLowerCase(Locale.ROOT);
            if (name.equals("schema")) Fields.putText(fields, name, pair.group(2));
            else if (METRICS.contains(name)) Fields.putNumber(fields, name, pair.group(2));
            else if (keepsAll) fields.accept(pair.group(1), Fields.typed(pair.group(2)));
        }
    }
}
