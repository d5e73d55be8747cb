package io.lynse.query.logql.template;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

class GoTemplateTest {
    private static String render(String text) {
        LabelMap labels = LabelMap.of(Map.of("job", "api"));
        TemplateFunction percent =
                TemplateFunction.of(
                        call -> call.invoke("printf", "%.1f%%", 100 * call.number(0)),
                        Parameter.FLOAT);
        return GoTemplate.parse(text, List.of("labels", "value"), Map.of("percent", percent))
                .render(
                        new Struct(Map.of("Labels", labels, "Value", 0.25)),
                        Map.of("labels", labels, "value", 0.25),
                        Instant.EPOCH,
                        100);
    }

    @Test
    void theCallerSuppliesTheRootVariablesAndFunctions() {
        assertThat(
                        render(
                                "{{$labels.job}}{{$labels.absent}} {{.Labels.job}} {{$value |"
                                        + " percent}} {{.Value}}"))
                .isEqualTo("api api 25.0% 0.25");
    }

    @ParameterizedTest
    @ValueSource(strings = {"{{.Other}}", "{{percent .Labels}}", "{{repeat 101 `a`}}"})
    void aFailedActionOrALimitIsATemplateException(String text) {
        assertThatThrownBy(() -> render(text)).isInstanceOf(TemplateException.class);
    }

    @Test
    void onlyALogQueryHasALine() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> render("{{__line__}}"))
                .withMessageContaining("__line__");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    {{.a | shuffle}} → shuffle
                    {{call .a}} → call
                    {{define "a"}}{{end}} → define
                    {{template "a"}} → template
                    {{block "a" .}}{{end}} → block
                    {{now.MarshalJSON}} → MarshalJSON
                    {{2i}} → complex
                    {{08}} → 08
                    {{if $x := 1}}{{end}}{{$x}} → $x
                    {{if .a}} → {{end}}
                    {{.a}}{{end}} → no if
                    {{break}} → range
                    {{.a | "b"}} → function
                    {{"a""b"}} → space
                    {{"\\d"}} → escape
                    {{(.a}} → expected )
                    {{/* a */ .b}} → comment
                    {{count "(a{999}){999}" .a}} → too large
                    """)
    void refusesByName(String text, String named) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> GoTemplate.parseForLines(text))
                .withMessageContaining(named);
    }

    @Test
    void limitsNestingButNotTheBranchesOfOneCondition() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> render("{{" + "(".repeat(65) + "1" + ")".repeat(65) + "}}"))
                .withMessageContaining("64");
        assertThatIllegalArgumentException()
                .isThrownBy(() -> render("{{if 1}}".repeat(65) + "{{end}}".repeat(65)))
                .withMessageContaining("64");
        assertThat(render("{{if 0}}" + "{{else if 0}}".repeat(100) + "{{else}}last{{end}}"))
                .isEqualTo("last");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '→',
            textBlock =
                    """
                    {{__line__}} → []
                    {{if .a}}{{.b | default $.c}}{{end}} → [a, b, c]
                    {{range fromJson .a}}{{.member}}{{.}}{{$.b}}{{else}}{{.c}}{{end}} → [a, b, c]
                    {{index . "a"}}{{index $ "b"}} → [a, b]
                    {{index . .a}} → all
                    {{"a" | index .}} → all
                    {{with .a}}{{len $}}{{end}} → all
                    {{$x := .}} → all
                    """)
    void knowsWhichLabelsItReads(String text, String labels) {
        Set<String> read = GoTemplate.parseForLines(text).rootFields();

        assertThat(read == null ? "all" : new TreeSet<>(read).toString()).isEqualTo(labels);
    }
}
