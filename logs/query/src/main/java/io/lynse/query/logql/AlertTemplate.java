package io.lynse.query.logql;

import io.lynse.query.logql.template.GoTemplate;
import io.lynse.query.logql.template.LabelMap;
import io.lynse.query.logql.template.Struct;
import io.lynse.query.logql.template.TemplateException;

import java.time.Instant;
import java.util.List;
import java.util.Map;

/** A label or an annotation in the template language of Prometheus. Immutable and thread-safe. */
public final class AlertTemplate {
    private static final List<String> VARIABLES =
            List.of("labels", "value", "externalLabels", "externalURL");

    /** Includes the intermediate results. */
    private static final int CHARS_MAX = 256 << 10;

    private static final AlertTemplate VALUE = new AlertTemplate("{{ $value }}");

    /**
     * What a template can read.
     *
     * @param labels the labels of the series, without those of the rule
     */
    public record Input(
            Map<String, String> labels,
            double value,
            Map<String, String> externalLabels,
            Instant time) {}

    private final GoTemplate template;

    /** Throws IllegalArgumentException for bad syntax, and for an unknown function or variable. */
    public AlertTemplate(String text) {
        template = GoTemplate.parse(text, VARIABLES, PrometheusFunctions.ALL);
    }

    /** Returns the value as a template prints it. */
    public static String valueText(Input input) {
        return VALUE.render(input);
    }

    /** As in Prometheus, a failure becomes the text, so that the alert is still sent. */
    public String render(Input input) {
        Object labels = LabelMap.of(input.labels());
        Object external = LabelMap.of(input.externalLabels());
        Double value = input.value();
        try {
            return template.render(
                    new Struct(
                            Map.of(
                                    "Labels",
                                    labels,
                                    "Value",
                                    value,
                                    "ExternalLabels",
                                    external,
                                    "ExternalURL",
                                    "")),
                    Map.of(
                            "labels",
                            labels,
                            "value",
                            value,
                            "externalLabels",
                            external,
                            "externalURL",
                            ""),
                    input.time(),
                    CHARS_MAX);
        } catch (TemplateException failed) {
            return "<error expanding template: " + failed.getMessage() + ">";
        }
    }
}
