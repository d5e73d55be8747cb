package io.lynse.http.ingest;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;

class RecordLinesTest {
    private static String split(String body) throws IOException {
        try (var lines =
                new RecordLines(new ByteArrayInputStream(body.getBytes(StandardCharsets.UTF_8)))) {
            return new String(lines.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    [{"a":1}]                        | {"a":1}
                    [{"a":[{},{}]}, {"b":"é"}]       | {"a":[{},{}]}~{"b":"é"}
                    {"a":"}{"}{"b":"\\"}{\\\\"}{}    | {"a":"}{"}~{"b":"\\"}{\\\\"}~{}
                    [{},{}]~[{},{}]~                 | {}~{}~{}~{}~
                    [{},7,{}]                        | {}~7,{}]
                    [{},{"a":"open~{}{}              | {}~{"a":"open~{}~{}
                    """)
    void putsEachRecordOnALine(String body, String expected) throws IOException {
        assertThat(split(body.replace('~', '\n'))).isEqualTo(expected.replace('~', '\n'));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "[",
                "[\n",
                "[]",
                "[{",
                "[{\n\"a\":1}]",
                "[{main}] started",
                "[1,{},{}]",
                "[INFO] {}{}",
                "{} and {}{}",
                "{},{}",
                "{\"a\":1}\r\n\tat b\r\n",
                "[\n  {},\n  {}\n]"
            })
    void keepsOtherLines(String body) throws IOException {
        assertThat(split(body)).isEqualTo(body);
    }

    @Test
    void splitsALineThatIsLongerThanItsBuffers() throws IOException {
        assertThat(split("{}".repeat(20_001))).isEqualTo("{}\n".repeat(20_000) + "{}");
    }
}
