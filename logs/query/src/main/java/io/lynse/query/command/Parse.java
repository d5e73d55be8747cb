package io.lynse.query.command;

import io.lynse.events.model.LogEvent;
import io.lynse.query.budget.QueryBudget;
import io.lynse.query.budget.QueryWork;
import io.lynse.query.expression.Row;
import io.lynse.query.expression.Values;
import io.lynse.query.format.AccessLogFormat;
import io.lynse.query.format.ApacheErrorFormat;
import io.lynse.query.format.HaproxyFormat;
import io.lynse.query.format.KeyValueFormat;
import io.lynse.query.format.LogFormat;
import io.lynse.query.format.MysqlSlowFormat;
import io.lynse.query.format.NginxErrorFormat;
import io.lynse.query.format.PatternFormat;
import io.lynse.query.format.PostgresFormat;
import io.lynse.query.format.RedisFormat;
import io.lynse.query.format.SecurityEventFormat;
import io.lynse.query.format.StructuredFormat;
import io.lynse.query.format.SyslogFormat;
import io.lynse.query.format.W3cFormat;
import io.lynse.query.stage.RowStage;
import io.lynse.query.stage.Stage;
import io.lynse.query.syntax.Arguments;
import io.lynse.query.syntax.Word;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The commands {@code parse}, {@code extract} and {@code unpack_FORMAT}, which extract fields from
 * the text of a field.
 *
 * @param prefix the text to put before each name
 * @param only the names to extract, without the prefix; empty for all
 * @param keepsValues whether a field that has a value keeps it
 */
public record Parse(
        LogFormat format, String field, String prefix, List<String> only, boolean keepsValues)
        implements RowStage {
    /** The formats that need no argument. */
    static final Map<String, LogFormat> FORMATS =
            Map.ofEntries(
                    Map.entry("json", StructuredFormat.JSON),
                    Map.entry("docker", StructuredFormat.DOCKER),
                    Map.entry("logfmt", KeyValueFormat.LOGFMT),
                    Map.entry("kv", KeyValueFormat.LOGFMT),
                    Map.entry("syslog", new SyslogFormat()),
                    Map.entry("combined", AccessLogFormat.COMBINED),
                    Map.entry("clf", AccessLogFormat.COMMON),
                    Map.entry("nginx_error", new NginxErrorFormat()),
                    Map.entry("apache_error", new ApacheErrorFormat()),
                    Map.entry("haproxy", new HaproxyFormat()),
                    Map.entry("redis", new RedisFormat()),
                    Map.entry("postgres", new PostgresFormat()),
                    Map.entry("mysql_slow", new MysqlSlowFormat()),
                    Map.entry("cef", SecurityEventFormat.CEF),
                    Map.entry("leef", SecurityEventFormat.LEEF));

    /** The formats of {@code parse} in release 0.2.0, whose results cannot change. */
    private static final Map<String, LogFormat> RELEASED =
            Map.of(
                    "json",
                    StructuredFormat.JSON,
                    "logfmt",
                    StructuredFormat.PAIRS,
                    "combined",
                    AccessLogFormat.COMBINED_WITH_DASHES);

    private static final List<String> RELEASED_COMBINED_FIELDS =
            List.of(
                    "client_ip",
                    "user",
                    "method",
                    "uri",
                    "protocol",
                    "status",
                    "bytes",
                    "referer",
                    "user_agent");

    private static final Map<String, String> NAMES =
            Stream.concat(FORMATS.keySet().stream(), Stream.of("w3c", "pattern", "regex"))
                    .collect(Collectors.toMap(name -> name, name -> name));

    /** Extracts every field of the format. */
    Parse(LogFormat format, String field) {
        this(format, field, "", List.of(), false);
    }

    static List<Stage> parse(Arguments arguments) {
        String name = arguments.name().lookUp("format", NAMES);
        arguments.expectSymbol("(");
        String field = arguments.field();
        LogFormat format = RELEASED.getOrDefault(name, FORMATS.get(name));
        if (!RELEASED.containsKey(name)) arguments.notes().requireThirdVersion();
        if (format == null) {
            arguments.expectSymbol(",");
            Word text = arguments.string();
            if (name.equals("regex")) {
                arguments.expectSymbol(")");
                return List.of(Rex.of(field, text, 1));
            }
            format = name.equals("w3c") ? w3c(text) : pattern(text);
        }
        arguments.expectSymbol(")");
        return List.of(withModifiers(arguments, format, field));
    }

    private static Parse withModifiers(Arguments arguments, LogFormat format, String field) {
        String prefix = "";
        List<String> only = List.of();
        boolean keepsValues = false;
        while (!arguments.atEnd()) {
            if (prefix.isEmpty() && arguments.keyword("as")) prefix = arguments.newField() + ".";
            else if (only.isEmpty() && arguments.keyword("extract"))
                only = namesInParentheses(arguments);
            else if (arguments.keyword("if_missing")) keepsValues = true;
            else throw arguments.unexpected();
        }
        if (keepsValues || !only.isEmpty()) arguments.notes().requireThirdVersion();
        if (only.isEmpty() && format == AccessLogFormat.COMBINED_WITH_DASHES)
            only = RELEASED_COMBINED_FIELDS;
        return new Parse(format, field, prefix, only, keepsValues);
    }

    static List<String> namesInParentheses(Arguments arguments) {
        arguments.expectSymbol("(");
        List<String> names = arguments.fields();
        arguments.expectSymbol(")");
        return names;
    }

    static LogFormat w3c(Word header) {
        LogFormat format = W3cFormat.of(header.text());
        if (format.fields().isEmpty())
            throw header.invalid("the header has no columns", "Copy the #Fields line of the log.");
        return format;
    }

    static LogFormat pattern(Word pattern) {
        try {
            return PatternFormat.of(pattern.text());
        } catch (IllegalArgumentException invalid) {
            throw pattern.invalid(
                    String.valueOf(invalid.getMessage()),
                    "Write %{NAME} or %{NAME:TYPE}. The types are string, int, float, timestamp and"
                            + " rest.");
        }
    }

    @Override
    public Collection<String> reads() {
        return List.of(field);
    }

    @Override
    public List<String> writes() {
        List<String> names = only.isEmpty() ? format.fields() : only;
        long bytes = names.size() * QueryBudget.sizeOf(prefix);
        QueryWork.requireRoom(bytes);
        QueryWork.count(bytes);
        return names.stream()
                .map(prefix::concat)
                .filter(name -> !isReserved(name))
                .map(Row::resolveAlias)
                .distinct()
                .toList();
    }

    @Override
    public boolean mayWrite(String name) {
        if (!only.isEmpty() || !format.hasOtherFields()) return RowStage.super.mayWrite(name);
        return mayExtract(prefix, name);
    }

    /** Returns whether a command that takes names from the data can set this field. */
    static boolean mayExtract(String prefix, String name) {
        boolean hasAlias = name.equals(LogEvent.SOURCE) || name.equals(LogEvent.SOURCE_TYPE);
        if (hasAlias) return name.substring(1).startsWith(prefix);
        return name.startsWith(prefix) && !isReserved(name);
    }

    @Override
    public Predicate<Row> compile() {
        Set<String> wanted = Set.copyOf(only);
        return RowStage.changing(row -> {
            Object text = row.get(field);
            if (text == null) return;
            format.read(
                    Values.text(text),
                    (key, value) -> {
                        if (!wanted.isEmpty() && !wanted.contains(key)) return;
                        String name = prefix + key;
                        if (!keepsValues || row.get(name) == null) setExtracted(row, name, value);
                    });
        });
    }

    /**
     * As during ingestion, the text of an event cannot replace its time, its line or its stream.
     */
    static void setExtracted(Row row, String name, Object value) {
        if (!isReserved(name)) row.set(Row.resolveAlias(name), value);
    }

    private static boolean isReserved(String name) {
        return switch (name) {
            case LogEvent.TIME,
                    LogEvent.RAW,
                    LogEvent.INDEX,
                    LogEvent.SOURCE,
                    LogEvent.SOURCE_TYPE ->
                    true;
            default -> false;
        };
    }
}
