package io.lynse.text;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.nio.charset.Charset;
import java.util.HexFormat;

class EncodingsTest {

    @ParameterizedTest
    @CsvSource({
        "'',       ,         UTF-8,    UTF-8",
        "efbbbf7b, UTF-8,    UTF-8,    UTF-8",
        "fffe7b00, UTF-16LE, UTF-16LE, UTF-16LE",
        "feff,     UTF-16BE, UTF-16BE, UTF-16BE",
        "fffe0000, UTF-32LE, UTF-32LE, UTF-32LE",
        "0000feff, UTF-32BE, UTF-32BE, UTF-32BE",
        "7b002200, ,         UTF-16LE, UTF-16LE",
        "007b0022, ,         UTF-16BE, UTF-16BE",
        "61006263, ,         UTF-16LE, UTF-8",
        "17536100620063006400650066006700680069000a00, , UTF-8, UTF-16LE"
    })
    void detects(String hex, @Nullable Charset marked, Charset structured, Charset free) {
        byte[] head = HexFormat.of().parseHex(hex);
        assertThat(Encodings.marked(head)).isEqualTo(marked);
        assertThat(Encodings.ofStructuredText(head)).isEqualTo(structured);
        assertThat(Encodings.ofFreeText(head)).isEqualTo(free);
    }
}
