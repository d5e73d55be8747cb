package io.lynse.query.format;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** The HTTP log of HAProxy ({@code option httplog}), with or without a syslog header. */
public record HaproxyFormat() implements LogFormat {
    private static final List<String> TIMERS = List.of("tq", "tw", "tc", "tr", "tt");
    private static final List<String> CONNECTIONS =
            List.of("actconn", "feconn", "beconn", "srv_conn", "retries");
    private static final String FIVE_NUMBERS = "[-+]?+\\d++(?:/[-+]?+\\d++){4}+";
    private static final Pattern LINE =
            Pattern.compile(
                    "(?<client>\\S++) \\[(?<time>[^]]++)] (?<frontend>[^\\s~]++)~?+"
                            + " (?<backend>[^\\s/]++)(?:/(?<server>\\S++))?+ (?<timers>"
                            + FIVE_NUMBERS
                            + ") (?<status>-?+\\d++) (?<bytes>\\+?+\\d++) \\S++ \\S++"
                            + " (?<state>\\S++) (?<connections>"
                            + FIVE_NUMBERS
                            + ") \\S++(?: \\{[^}]*+})*+(?: \"(?<request>[^\"]*+))?+");

    @Override
    public List<String> fields() {
        return Stream.of(
                        List.of(
                                "client_ip",
                                "client_port",
                                "timestamp",
                                "frontend",
                                "backend",
                                "server"),
                        TIMERS,
                        List.of("status", "bytes", "term_state"),
                        CONNECTIONS,
                        List.of("method", "uri", "protocol"))
                .flatMap(List::stream)
                .toList();
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        int time = text.indexOf(" [");
        if (time <= 0) return;
        Matcher parts =
                LINE.matcher(text).region(text.lastIndexOf(' ', time - 1) + 1, text.length());
        if (!parts.lookingAt()) return;
        Fields.putClient(fields, parts.group("client"));
        fields.accept("timestamp", parts.group("time"));
        fields.accept("frontend", parts.group("frontend"));
        fields.accept("backend", parts.group("backend"));
        Fields.putText(fields, "server", parts.group("server"));
        putNumbers(TIMERS, parts.group("timers"), fields);
        Fields.putNumber(fields, "status", parts.group("status"));
        Fields.putNumber(fields, "bytes", parts.group("bytes"));
        fields.accept("term_state", parts.group("state"));
        putNumbers(CONNECTIONS, parts.group("connections"), fields);
        if (parts.group("request") != null) Fields.putRequest(fields, parts.group("request"));
    }

    private static void putNumbers(
            List<String> names, String numbers, BiConsumer<String, Object> fields) {
        String[] values = numbers.split("/", -1);
        for (int i = 0; i < names.size(); i++) Fields.putNumber(fields, names.get(i), values[i]);
    }
}
