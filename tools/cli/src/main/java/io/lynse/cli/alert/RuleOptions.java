package io.lynse.cli.alert;

import io.lynse.cli.query.QueryText;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Option;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The options that define an alert rule. The server applies the defaults. */
final class RuleOptions {
    @Option(
            names = "--logql",
            description = "the query is a LogQL metric query, and each series is an alert")
    private boolean logQl;

    @Option(
            names = "--condition",
            paramLabel = "TEXT",
            description = "a column, an operator and a number; default 'count > 0'")
    private @Nullable String condition;

    @Option(
            names = "--window",
            paramLabel = "DURATION",
            description = "the time range of each evaluation; default 5m")
    private @Nullable String window;

    @Option(
            names = "--interval",
            paramLabel = "DURATION",
            description = "the time between evaluations; default 1m, or a shorter window")
    private @Nullable String interval;

    @Option(
            names = "--for",
            paramLabel = "DURATION",
            description = "how long the condition must hold before an alert fires; default 0s")
    private @Nullable String duration;

    @Option(
            names = "--delay",
            paramLabel = "DURATION",
            description = "how long an evaluation waits for late events; default 30s")
    private @Nullable String delay;

    @Option(
            names = "--group-by",
            paramLabel = "COLUMN",
            split = ",",
            description =
                    "the columns that identify an alert; default the keys of the last aggregation")
    private @Nullable List<String> groupBy;

    @Option(
            names = "--label",
            paramLabel = "NAME=TEXT",
            description = "a label of each alert; repeatable")
    private @Nullable Map<String, String> labels;

    @Option(
            names = "--annotation",
            paramLabel = "NAME=TEXT",
            description =
                    "an annotation with {{value}} and {{FIELD}}, or a Prometheus template with"
                            + " --logql; repeatable")
    private @Nullable Map<String, String> annotations;

    @Option(
            names = "--stream",
            paramLabel = "NAME",
            description = "with --logql: the only stream that the rule reads; default all streams")
    private @Nullable String stream;

    @Option(
            names = "--keep-firing-for",
            paramLabel = "DURATION",
            description =
                    "with --logql: how long an alert fires after its series has disappeared;"
                            + " default 0s")
    private @Nullable String keepFiringFor;

    Map<String, Object> body(CommandLine command, String query) {
        var body = new LinkedHashMap<String, Object>();
        body.put("query", query);
        if (logQl) body.put("language", "logql");
        if (stream != null) body.put("stream", stream);
        if (keepFiringFor != null) body.put("keep_firing_for", keepFiringFor);
        if (condition != null) body.put("condition", condition);
        if (window != null) body.put("window", window);
        if (interval != null) body.put("interval", interval);
        if (duration != null) body.put("for", duration);
        if (delay != null) body.put("delay", delay);
        if (groupBy != null) body.put("group_by", groupBy);
        if (labels != null) body.put("labels", labels);
        if (annotations != null) body.put("annotations", annotations);
        QueryText.requireDecoded(command, body.toString());
        return body;
    }
}
