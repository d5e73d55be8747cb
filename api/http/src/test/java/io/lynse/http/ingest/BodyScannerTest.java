package io.lynse.http.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.http.error.HttpRejection;
import io.lynse.ingest.BodyScanner;
import io.lynse.ingest.IngestLimits;
import io.lynse.ingest.TextSlice;
import io.lynse.memory.RequestMemory;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;

class BodyScannerTest {
    private static final String TEXT = "first é\r\n\r\n \t\n  second 😀 \nthird";
    private static final List<String> LINES = List.of("first é", "second 😀", "third");

    private static List<String> lines(byte[] body, @Nullable String contentType, int bytesPerRead)
            throws IOException {
        var in =
                new ByteArrayInputStream(body) {
                    @Override
                    public synchronized int read(byte[] target, int offset, int length) {
                        return super.read(target, offset, Math.min(length, bytesPerRead));
                    }
                };
        var scanner =
                new BodyScanner(BodyDecoder.toUtf8(in, contentType), RequestMemory.unbounded());
        var lines = new ArrayList<String>();
        while (scanner.nextLine()) {
            TextSlice line = scanner.piece();
            lines.add(line == null ? "too long" : line.text());
        }
        return lines;
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void theByteOrderMarkDecidesTheEncoding(String charset) throws IOException {
        byte[] body = ("\uFEFF" + TEXT).getBytes(Charset.forName(charset));
        assertThat(lines(body, "text/plain; charset=ISO-8859-1", 1)).isEqualTo(LINES);
    }

    @Test
    void aLoneCarriageReturnEndsALineOnlyInABodyWithoutLineFeeds() throws IOException {
        assertThat(lines(utf8("a\rb\r\rc\r"), null, 1)).containsExactly("a", "b", "c");
        assertThat(lines(utf8("a\rb\nc"), null, 1)).containsExactly("a\rb", "c");
    }

    @Test
    void everyKindOfByteIsHandledAtEveryPositionOfALine() throws IOException {
        for (int special : new int[] {0, '\t', '\r', '\r' + 1, 0x7F, 0x80, 0x8A, 0xC3, 0xFF}) {
            var body = new ByteArrayOutputStream();
            var expected = new ArrayList<String>();
            for (int length = 3; length < 40; length++) {
                for (int at = 1; at < length - 1; at++) {
                    byte[] line = utf8("x".repeat(length));
                    line[at] = (byte) special;
                    for (byte[] each : List.of(utf8("y".repeat(length)), line)) {
                        body.writeBytes(each);
                        body.write('\n');
                        expected.add(
                                HexFormat.of()
                                        .formatHex(utf8(new String(each, StandardCharsets.UTF_8))));
                    }
                }
            }
            var scanner =
                    new BodyScanner(
                            new ByteArrayInputStream(body.toByteArray()),
                            RequestMemory.unbounded());
            var actual = new ArrayList<String>();
            while (scanner.nextLine()) {
                TextSlice line = Objects.requireNonNull(scanner.piece());
                actual.add(
                        HexFormat.of()
                                .formatHex(
                                        line.bytes(),
                                        line.offset(),
                                        line.offset() + line.length()));
            }
            assertThat(actual).isEqualTo(expected);
        }
    }

    @Test
    void keepsSurrogatePairsAcrossReads() throws IOException {
        String line = "a" + "😀".repeat(20_000);
        assertThat(lines(line.getBytes(StandardCharsets.UTF_16), null, 8192)).containsExactly(line);
    }

    @Test
    void usesTheDeclaredCharset() throws IOException {
        assertThat(lines(new byte[] {(byte) 0x80}, "text/plain;Charset=\"windows-1252\"", 9))
                .containsExactly("€");
        assertThatThrownBy(() -> lines(utf8("a"), "text/plain; charset=no such", 9))
                .isInstanceOfSatisfying(
                        HttpRejection.class, error -> assertThat(error.status()).isEqualTo(415));
    }

    @Test
    void replacesInvalidUtf8() {
        TextSlice repaired = new TextSlice(new byte[] {'a', (byte) 0xE9, 'b'}, 0, 3).repair();
        assertThat(repaired.bytes()).isEqualTo(utf8("a\uFFFDb"));
    }

    @Test
    void removesTheByteOrderMarksOfConcatenatedFiles() throws IOException {
        assertThat(lines(utf8("\uFEFFa\n\uFEFF\r\n\uFEFFb\n"), null, 2)).containsExactly("a", "b");
    }

    @ParameterizedTest
    @ValueSource(ints = {1000, Integer.MAX_VALUE})
    void skipsOnlyTheLinesOverTheLimit(int bytesPerRead) throws IOException {
        String longest = "x".repeat(IngestLimits.LINE_BYTES_MAX);
        String body = longest + "\r\n" + longest + "x\na\n" + longest.repeat(3) + "\nb\n";
        assertThat(lines(utf8(body + longest.repeat(2)), null, bytesPerRead))
                .containsExactly(longest, "too long", "a", "too long", "b", "too long");
    }
}
