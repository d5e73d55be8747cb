package io.lynse.events.model;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.FieldSource;

import java.nio.charset.StandardCharsets;
import java.util.List;

class ReadableTextTest {
    static final List<Arguments> TABLE =
            List.of(
                    arguments("plain [31m text", "plain [31m text"),
                    arguments("\033[1;31mERROR\033[0m é\033[m\033[K", "ERROR é"),
                    arguments("\033[38:2::255:0:0mred\033[?25l", "red"),
                    arguments("bold\033(B\033[m text\0337", "bold text"),
                    arguments("\033]8;;http://a/\033\\link\033]8;;\033\\", "link"),
                    arguments("\033]0;title\007prompt", "prompt"),
                    arguments("\033]no terminator", "no terminator"),
                    arguments("cut off\033[1;3", "cut off"),
                    arguments("\033é\033", "é"),
                    arguments("#033[32mINFO#033(B#033[m up", "INFO up"),
                    arguments(
                            "order #0331 #033[ 1] #033(a) #033",
                            "order #0331 #033[ 1] #033(a) #033"));

    @ParameterizedTest
    @FieldSource("TABLE")
    void removesEscapeSequencesOnlyWithinTheRange(String text, String expected) {
        byte[] padded = ("\033[" + text + "[0m\033[0m").getBytes(StandardCharsets.UTF_8);
        int length = text.getBytes(StandardCharsets.UTF_8).length;

        assertThat(ReadableText.withoutAnsi(text)).isEqualTo(expected);
        assertThat(ReadableText.withoutAnsi(padded, 2, length))
                .isEqualTo(expected.getBytes(StandardCharsets.UTF_8));
        assertThat(ReadableText.hasAnsi(padded, 2, length)).isEqualTo(!text.equals(expected));
    }
}
