package io.lynse.shippers.protocol;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.http.limit.ParsePacer;
import io.lynse.ingest.TextSlice;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicLong;

/** Checks that a reader reaches the pacer while it skips input. */
class SkipPacingTest {
    private static final int BYTES = 1 << 20;

    /** The pacer reads its clock once for each chance to pause. */
    private final AtomicLong clockReads = new AtomicLong();

    private final ParsePacer pacer = new ParsePacer(clockReads::incrementAndGet);

    @ParameterizedTest
    @CsvSource(
            quoteCharacter = '`',
            value = {"\",a,\"", "\",\\\\,\"", "[,[],]", "``,` `,1", "``,1,``"})
    void skippingOneLongJsonValueCanPause(String start, String repeated, String end) {
        String value = start + repeated.repeat(BYTES) + end;

        TextSlice skipped = new JsonOutline(TextSlice.of(value), pacer).nextValue();

        assertThat(skipped.text()).isEqualTo(value.strip());
        assertThat(clockReads).hasValueGreaterThan(BYTES / ParsePacer.STEP_BYTES / 2);
    }

    @Test
    void skippingUnknownProtobufFieldsCanPause() throws IOException {
        byte[] varints = "x\1".repeat(BYTES / 2).getBytes(UTF_8);

        ProtobufFields.forEach(ByteBuffer.wrap(varints), 1, pacer, _ -> {});

        assertThat(clockReads).hasValueGreaterThan(BYTES / ParsePacer.STEP_BYTES);
    }
}
