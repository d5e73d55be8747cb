package io.lynse.query.format;

import io.lynse.query.syntax.DecimalText;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The access log formats of Apache and NGINX. Text after the last field is ignored. */
public enum AccessLogFormat implements LogFormat {
    /** The common log format, which ends with the size of the response. */
    COMMON,
    /** The combined log format, which adds the referer and the user agent. */
    COMBINED,
    /** The combined log format, with the placeholder {@code -} as the value of a string field. */
    COMBINED_WITH_DASHES;

    private static final List<String> FIELDS =
            List.of(
                    "client_ip",
                    "ident",
                    "user",
                    "timestamp",
                    "request",
                    "method",
                    "uri",
                    "protocol",
                    "status",
                    "bytes",
                    "referer",
                    "user_agent");

    private static final Pattern LINE =
            Pattern.compile(
                    "(\\S++) (\\S++) (\\S++) \\[([^]]*+)] "
                            + Fields.QUOTED
                            + " (\\d++|-) (\\d++|-)(?: "
                            + Fields.QUOTED
                            + " "
                            + Fields.QUOTED
                            + ")?+");

    @Override
    public List<String> fields() {
        return this == COMMON ? FIELDS.subList(0, FIELDS.indexOf("referer")) : FIELDS;
    }

    @Override
    public void read(String text, BiConsumer<String, Object> fields) {
        Matcher parts = LINE.matcher(text);
        if (!parts.lookingAt()) return;
        put(fields, "client_ip", parts.group(1));
        put(fields, "ident", parts.group(2));
        put(fields, "user", parts.group(3));
        fields.accept("timestamp", parts.group(4));
        fields.accept("request", parts.group(5));
        Fields.putRequest(fields, parts.group(5));
        if (DecimalText.parse(parts.group(6)) instanceof Long status)
            fields.accept("status", status);
        if (DecimalText.parse(parts.group(7)) instanceof Long bytes) fields.accept("bytes", bytes);
        if (this == COMMON || parts.group(8) == null) return;
        put(fields, "referer", parts.group(8));
        put(fields, "user_agent", parts.group(9));
    }

    private void put(BiConsumer<String, Object> fields, String name, String value) {
        if (this == COMBINED_WITH_DASHES || !value.equals("-")) fields.accept(name, value);
    }
}
