package io.lynse.query.execution;

import io.lynse.query.execution.CommandModels.Model;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Models of the commands that extract fields from text. */
final class ExtractionModels {
    /**
     * A line of a format with {@code $} in place of a value, and the field that gets the value. The
     * readers have example tests of their own.
     */
    private record Line(String command, String text, String field) {}

    private static final List<Line> LINES =
            List.of(
                    new Line("unpack_json", "{\"a\":{\"b\":$}}", "a.b"),
                    new Line("unpack_docker", "{\"log\":\"a\",\"n\":$}", "n"),
                    new Line("unpack_logfmt", "a=1 b=$", "b"),
                    new Line("unpack_kv delim=\";\" assign=\":\"", "a:1;b:$", "b"),
                    new Line("unpack_syslog", "<$>1 - h a - - - text", "priority"),
                    new Line(
                            "unpack_combined",
                            "h - - [t] \"GET / HTTP/1.1\" 200 $ \"r\" \"u\"",
                            "bytes"),
                    new Line("unpack_clf", "h - - [t] \"GET / HTTP/1.1\" $ 7", "status"),
                    new Line(
                            "unpack_nginx_error", "2025/03/03 10:00:01 [warn] 7#0: *$ text", "cid"),
                    new Line("unpack_apache_error", "[t] [core:warn] [pid $] text", "pid"),
                    new Line(
                            "unpack_haproxy",
                            "h:$ [t] f b/s 1/2/3/4/5 200 7 - - ---- 1/1/1/1/0 0/0",
                            "client_port"),
                    new Line("unpack_redis", "$:M 03 Mar 2025 10:00:01.500 * text", "pid"),
                    new Line("unpack_postgres", "2025-03-03 10:00:01 UTC [$] LOG:  text", "pid"),
                    new Line("unpack_mysql_slow", "# Query_time: 1.5 Rows_sent: $", "rows_sent"),
                    new Line("unpack_cef", "CEF:0|a|b|1|2|c|3|spt=$ act=x", "spt"),
                    new Line("unpack_leef", "LEEF:2.0|a|b|1|c|^|a=1^b=$", "b"),
                    new Line("unpack_w3c header=\"a sc-status\"", "x $", "sc_status"),
                    new Line("unpack_pattern \"took %{ms:int}ms\"", "it took $ms", "ms"));

    private ExtractionModels() {}

    static List<Model> all() {
        var models = new ArrayList<Model>();
        for (Line line : LINES)
            models.add(new Model(line.command.split(" ", 2)[0], query -> unpack(query, line)));
        for (String command : List.of("extract", "kv"))
            models.add(new Model(command, query -> extract(query, command)));
        for (String command : List.of("spath", "json"))
            models.add(new Model(command, query -> path(query, command)));
        for (String command : List.of("pack_json", "pack"))
            models.add(new Model(command, query -> pack(query, command)));
        return models;
    }

    /** Sets a field to a text that contains the length of another field, which it returns. */
    private static Function<Map<String, Object>, Long> addText(
            RandomQuery query, String target, String template) {
        String source = query.generator.field();
        Function<Map<String, Object>, Long> length =
                row ->
                        row.containsKey(source)
                                ? NaiveValues.text(row.get(source)).codePoints().count()
                                : 0;
        int at = template.indexOf('$');
        String before = template.substring(0, at);
        String after = template.substring(at + 1);
        query.update(
                "eval %s = %s . coalesce(len(%s), 0) . %s"
                        .formatted(
                                target,
                                RandomConditions.quote(before),
                                source,
                                RandomConditions.quote(after)),
                row -> row.put(target, before + length.apply(row) + after));
        return length;
    }

    private static void unpack(RandomQuery query, Line line) {
        var number = addText(query, "line", line.text);
        String prefix = "f" + query.names++ + "_";
        query.fields.add(prefix + line.field);
        query.update(
                "%s from line fields (%s) prefix %s".formatted(line.command, line.field, prefix),
                row -> row.put(prefix + line.field, number.apply(row)));
    }

    private static void extract(RandomQuery query, String command) {
        var number = addText(query, "_raw", "the key: $; other");
        query.fields.add("the_key");
        query.update(
                command + " pairdelim=\";\" kvdelim=\":\"",
                row -> row.put("the_key", number.apply(row).toString()));
    }

    private static void path(RandomQuery query, String command) {
        var number = addText(query, "line", "{\"a\":[{\"b\":-1},{\"b\":$}]}");
        String target = query.target();
        query.update(
                command.equals("json")
                        ? "json field=line a[1].b as " + target
                        : "spath input=line path=a{1}.b output=" + target,
                row -> row.put(target, number.apply(row)));
    }

    private static void pack(RandomQuery query, String command) {
        var number = addText(query, "line", "a\"$");
        String target = query.target();
        query.update(
                command + " line, absent into " + target,
                row -> row.put(target, "{\"line\":\"a\\\"" + number.apply(row) + "\"}"));
    }
}
