package io.lynse.cli.query;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import io.lynse.cli.client.TerminalText;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;

class RowPrinterTest {

    private static final JsonMapper JSON = JsonMapper.shared();

    private final StringWriter out = new StringWriter();

    static List<Arguments> csvFields() {
        return List.of(
                arguments("plain é", "plain é"),
                arguments("=1+1", "'=1+1"),
                arguments("  @SUM(A1)", "'  @SUM(A1)"),
                arguments("-2+3", "'-2+3"),
                arguments("+A1", "'+A1"),
                arguments("\tx", "\"'\tx\""),
                arguments("-2.5", "-2.5"),
                arguments("a;=1", "\"a;=1\""),
                arguments("say \"a,b\"\nnext", "\"say \"\"a,b\"\"\nnext\""),
                arguments("\033[2J\r", "\\u001b[2J\\r"));
    }

    @ParameterizedTest
    @MethodSource("csvFields")
    void csvFieldsStayText(String text, String expected) {
        assertThat(CsvPrinter.field(text)).isEqualTo(expected);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7, 8, 0x0A, 0x0D, 0x1B, 0x7F, 0x9B, 0x200F, 0x2028, 0x202E, 0x2066})
    void controlCharactersAreEscapedInNamesAndValues(int control) {
        String text = "a" + Character.toString(control) + "b";
        JsonNode row = JSON.createObjectNode().put(text, text);
        try (var printer = new TablePrinter(new PrintWriter(out), List.of())) {
            printer.print(row);
        }
        assertThat(out.toString()).matches("(a\\\\[0-9a-z]+b\n){2}");

        String json = TerminalText.escape(row.toString());
        assertThat(json).matches("[ -~]+");
        assertThat(JSON.readTree(json)).isEqualTo(row);
    }

    @Test
    void tableAlignsColumnsAndPrintsPlainNumbers() {
        try (var printer = new TablePrinter(new PrintWriter(out), List.of("host", "sum"))) {
            printer.print(JSON.readTree("{\"host\":\"web-01\",\"sum\":1.2E7}"));
            printer.print(JSON.readTree("{\"host\":null,\"sum\":0.5}"));
        }
        assertThat(out.toString().lines())
                .containsExactly("host    sum", "web-01  12000000", "        0.5");
    }

    @Test
    void tablePrintsFullPagesBeforeTheResultEnds() {
        try (var printer = new TablePrinter(new PrintWriter(out), List.of())) {
            for (int i = 0; i < 2_001; i++) printer.print(JSON.createObjectNode().put("n", 1));
            assertThat(out.toString()).hasLineCount(2_001);
        }
        assertThat(out.toString()).hasLineCount(2_002).containsOnlyOnce("n");
    }

    @Test
    void markerPointsAtThePositionAfterEscaping() {
        assertThat(QueryText.marker("a\n| stat", 5)).isEqualTo("  a\\n| stat\n       ^");
        assertThat(QueryText.marker("a |", 99)).isEqualTo("  a |\n     ^");
    }
}
