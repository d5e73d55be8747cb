package io.lynse.query.logql;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.Map;

class AlertTemplateTest {
    private static String render(String template, double value) {
        Map<String, String> labels =
                Map.of("pod", "db-1.eu.shop:5432", "size", "3072", "text", "{{ $value }}");
        return new AlertTemplate(template)
                .render(
                        new AlertTemplate.Input(
                                labels, value, Map.of("site", "oslo"), Instant.ofEpochMilli(1500)));
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = ';',
            quoteCharacter = '^',
            textBlock =
                    """
                    {{ $value }} {{ .Value }}; 42; 42 42
                    {{ $value }}; 0.25; 0.25
                    {{ $value }}; 25e20; 2.5e+21
                    {{ $labels.size }}/{{ .Labels.size }}/{{ $labels.none }}/{{ $externalLabels.site }}; 0; 3072/3072//oslo
                    {{ $labels.text }}; 0; {{ $value }}
                    {{ $labels }}; 0; map[pod:db-1.eu.shop:5432 size:3072 text:{{ $value }}]
                    {{ range $name, $_ := $labels }}{{ $name }},{{ end }}; 0; pod,size,text,
                    {{ if gt $value 9.5 }}high{{ else }}low{{ end }}; 10; high
                    {{ $value | printf "%.1f" }}; 2.26; 2.3
                    {{ humanize $value }}; 0; 0
                    {{ humanize $value }}; -7654321; -7.654M
                    {{ humanize $value }}; 0.00042; 420u
                    {{ humanize $value }}; Infinity; +Inf
                    {{ humanize $value }}; NaN; NaN
                    {{ humanize1024 $labels.size }} {{ humanize1024 0.5 }} {{ humanize1024 1000 }}; 0; 3ki 0.5 1000
                    {{ humanizePercentage $value }}; 0.07125; 7.125%
                    {{ humanizeDuration $value }}; 0; 0s
                    {{ humanizeDuration $value }}; 0.02; 20ms
                    {{ humanizeDuration $value }}; 59.5; 59.5s
                    {{ humanizeDuration $value }}; -61.9; -1m 1s
                    {{ humanizeDuration $value }}; 172805; 2d 0h 0m 5s
                    {{ humanizeTimestamp $value }}; 86400.5; 1970-01-02 00:00:00.5 +0000 UTC
                    {{ now }} {{ parseDuration "-1h30m" }}; 0; 1.5 -5400
                    {{ stripPort $labels.pod }} {{ stripDomain $labels.pod }}; 0; db-1.eu.shop db-1:5432
                    {{ stripPort "[::1]:80" }} {{ stripPort "::1" }} {{ stripDomain "10.1.2.3:80" }}; 0; ::1 ::1 10.1.2.3:80
                    {{ title "it's a re-run of myJob" }} {{ toUpper "a" }}{{ toLower "B" }}; 0; It's A Re-Run Of MyJob Ab
                    {{ reReplaceAll "-([0-9]).*" "#$1" $labels.pod }} {{ match "eu" $labels.pod }}; 0; db#1 true
                    {{ title "2nd x_y" }}; 0; 2Nd X_y
                    {{ urlQueryEscape "a b&c" }}; 0; a+b%26c
                    """)
    void rendersAsPrometheus(String template, double value, String expected) {
        assertThat(render(template, value)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{ humanize $labels.pod }}", "{{ .Missing }}", "{{ toTime 1e30 }}"})
    void aFailedActionBecomesTheText(String template) {
        assertThat(render(template, 1)).startsWith("<error expanding template: ");
    }

    @ParameterizedTest
    @CsvSource({
        "{{ query \"up\" }}, query",
        "{{ graphLink \"up\" }}, graphLink",
        "{{ $label.pod }}, label"
    })
    void anUnknownNameIsRefused(String template, String name) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> new AlertTemplate(template))
                .withMessageContaining(name);
    }
}
