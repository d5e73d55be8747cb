package io.lynse.query.format;

import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The server log of Redis 5 and later. */
public record RedisFormat() implements LogFormat {
    private static final Pattern HEADER =
            Pattern.compile("(\\d++):([MSCX]) (\\d{1,2} \\w{3} \\d{4} \\S++) ([-.*#]) *+");
    private static final Map<String, String> ROLES =
            Map.of("M", "master", "S", "replica", "C", "rdb_child", "X", "sentinel");
    private static final Map<String, String> LEVELS =
            Map.of(".", "debug", "-", "verbose", "*", "notice", "#", "warning");

    @Override
    public List<String> fields() {
        return List.of("pid", "role_char", "role", "timestamp", "level_char", "level", "message");
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        String line = text.strip();
        Matcher header = HEADER.matcher(line);
        if (!header.lookingAt()) return;
        Fields.putNumber(fields, "pid", header.group(1));
        fields.accept("role_char", header.group(2));
        Fields.putText(fields, "role", ROLES.get(header.group(2)));
        fields.accept("timestamp", header.group(3));
        fields.accept("level_char", header.group(4));
        Fields.putText(fields, "level", LEVELS.get(header.group(4)));
        Fields.putText(fields, "message", line.substring(header.end()));
    }
}
