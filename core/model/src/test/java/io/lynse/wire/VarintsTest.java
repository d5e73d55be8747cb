package io.lynse.wire;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.util.HexFormat;

class VarintsTest {

    @ParameterizedTest
    @CsvSource({
        "0, 00",
        "-1, 01",
        "-64, 7f",
        "64, 8001",
        "-9223372036854775808, ffffffffffffffffff01"
    })
    void writesZigzagLeb128(long signed, String hex) {
        byte[] bytes = new byte[1 + Varints.BYTES_MAX];
        int end = Varints.write(bytes, 1, Varints.zigzag(signed));
        assertThat(HexFormat.of().formatHex(bytes, 1, end)).isEqualTo(hex);
        assertThat(Varints.unzigzag(Varints.zigzag(signed))).isEqualTo(signed);
    }
}
