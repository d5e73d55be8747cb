package io.lynse.cli.ingest;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.lynse.cli.ingest.Batches.Batch;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.nio.charset.Charset;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.zip.GZIPOutputStream;

@Timeout(60)
class InputPumpTest {

    private static final String CLEAN = "first café\nsecond 😀\n";
    private static final String BOM = Character.toString(0xFEFF);

    private final List<Batch> batches = new ArrayList<>();
    private final List<Long> oversized = new ArrayList<>();
    private final List<String> warnings = new ArrayList<>();

    static List<Arguments> variants() throws IOException {
        String windows = BOM + CLEAN.replace("\n", "\r\n");
        return List.of(
                arguments("clean", CLEAN.getBytes(UTF_8)),
                arguments("no final newline", CLEAN.strip().getBytes(UTF_8)),
                arguments("blank lines", CLEAN.replace("\n", "\n \t\r\n\n").getBytes(UTF_8)),
                arguments("byte-order mark and CRLF", windows.getBytes(UTF_8)),
                arguments(
                        "a mark on every line",
                        (BOM + CLEAN.replace("\n", "\n" + BOM)).getBytes(UTF_8)),
                arguments("zero bytes from rotation", ("\0".repeat(9) + CLEAN).getBytes(UTF_8)),
                arguments("UTF-16LE", windows.getBytes(UTF_16LE)),
                arguments("UTF-16BE", windows.getBytes(UTF_16BE)),
                arguments("UTF-16 without a mark", CLEAN.getBytes(UTF_16LE)),
                arguments("UTF-32", windows.getBytes(UTF_32LE)),
                arguments("gzip of UTF-16", gzip(windows.getBytes(UTF_16LE))),
                arguments(
                        "gzip members",
                        gzip("first café\n".getBytes(UTF_8), "second 😀".getBytes(UTF_8))));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("variants")
    void variantsGiveTheSameLinesInReadsOfAnySize(String name, byte[] file) throws Exception {
        assertThat(pump(new ByteArrayInputStream(file))).isEqualTo(CLEAN);
        batches.clear();
        assertThat(pump(oneBytePerRead(file))).isEqualTo(CLEAN);
    }

    @Test
    void crEndsALineOnlyInInputWithoutLf() throws Exception {
        assertThat(pump("a\rb\r")).isEqualTo("a\nb\n");
        batches.clear();
        assertThat(pump("10%\r20%\ndone\n")).isEqualTo("10%\r20%\ndone\n");
    }

    @Test
    void emptyInputGivesNoBatch() throws Exception {
        pump("");
        assertThat(batches).isEmpty();
    }

    @Test
    void readsInvalidUtf8AsWindows1252AndSaysSo() throws Exception {
        String text = "plain\ncafé “5 €”\nÄ\n";
        assertThat(pump(oneBytePerRead(text.getBytes(Charset.forName("windows-1252")))))
                .isEqualTo(text);
        assertThat(warnings).singleElement().asString().contains("line 2", "--encoding");
    }

    @Test
    void replacesInvalidBytesInTextThatHasProvedToBeUtf8() throws Exception {
        byte[] cutOff = HexFormat.of().parseHex("c3a90a61e2820a");
        assertThat(pump(new ByteArrayInputStream(cutOff))).isEqualTo("é\na\uFFFD\n");
        assertThat(warnings).hasSize(1);
    }

    @Test
    void detectsUtf16ThatStartsOutsideAscii() throws Exception {
        String text = "错误: connection refused\n";
        assertThat(pump(new ByteArrayInputStream(text.getBytes(UTF_16BE)))).isEqualTo(text);
    }

    @Test
    void batchesOfJoinedLinesEndBetweenEvents() {
        String event =
                "2026-03-04 09:15:02 ERROR failed \npanic: x\n\n\n"
                        + "\tat a.B(B.java:1)\n".repeat(997);
        var pending = new Batches(batches::add);
        new LineBatcher(pending, true, ZoneOffset.UTC, oversized::add)
                .add(event.repeat(200).getBytes(UTF_8));
        pending.flush();
        assertThat(sent()).isEqualTo(event.repeat(200));
        assertThat(batches)
                .hasSizeGreaterThan(2)
                .allMatch(batch -> batch.body().length % event.length() == 0);
    }

    @Test
    void aPauseHoldsBackOnlyTheEventThatCanContinue() {
        var pending = new Batches(batches::add);
        var lines = new LineBatcher(pending, true, ZoneOffset.UTC, oversized::add);
        lines.add("first\nsecond\n".getBytes(UTF_8));
        long now = pending.flushDue(0);
        assertThat(pending.flushDue(now)).isEqualTo(Batches.OPEN_EVENT_DELAY.toNanos() - now);
        assertThat(sent()).isEqualTo("first\n");

        lines.add("  at late\n".getBytes(UTF_8));
        assertThat(pending.flushDue(now)).isEqualTo(Batches.OPEN_EVENT_DELAY.toNanos());
        assertThat(pending.flushDue(now + Batches.OPEN_EVENT_DELAY.toNanos()))
                .isEqualTo(Long.MAX_VALUE);
        assertThat(batches.getLast().body()).asString(UTF_8).isEqualTo("second\n  at late\n");
        assertThat(batches.getLast().firstLine()).isEqualTo(2);
    }

    @Test
    void batchesAreBoundedAndEndAtLineEnds() throws Exception {
        String text = ("x".repeat(999) + "\n").repeat(1_500) + "y\n".repeat(25_000);
        assertThat(pump(text)).isEqualTo(text);
        long nextLine = 1;
        for (Batch batch : batches) {
            assertThat(batch.body().length).isLessThanOrEqualTo(Batches.BATCH_BYTES);
            assertThat(batch.body()).endsWith((byte) '\n');
            assertThat(batch.firstLine()).isEqualTo(nextLine);
            assertThat(batch.lastLine() - nextLine).isLessThan(Batches.BATCH_EVENTS_MAX);
            nextLine = batch.lastLine() + 1;
        }
        assertThat(nextLine).isEqualTo(26_501);
    }

    @Test
    void skipsAndReportsLinesOverTheLimit() throws Exception {
        String longest = "x".repeat(LineBatcher.LINE_BYTES_MAX);
        assertThat(pump("a\n" + longest + "\r\n" + longest + "y\n" + longest + "overflow\nb"))
                .isEqualTo("a\n" + longest + "\nb\n");
        assertThat(oversized).containsExactly(3L, 4L);
    }

    @Test
    void truncatedGzipFailsAfterItsCompleteLines() throws Exception {
        byte[] whole = gzip("a\nb\npartial".getBytes(UTF_8));
        assertThatThrownBy(() ->
                        pump(new ByteArrayInputStream(Arrays.copyOf(whole, whole.length - 6))))
                .isInstanceOf(EOFException.class);
        assertThat(sent()).isEqualTo("a\nb\n");
    }

    @Test
    void rejectsOtherCompressionFormats() {
        byte[] zstd = HexFormat.of().parseHex("28b52ffd0458110000610a");
        assertThatThrownBy(() -> pump(new ByteArrayInputStream(zstd))).hasMessageContaining("zstd");
        assertThat(batches).isEmpty();
    }

    @Test
    void flushesCompleteLinesWhileAPipeStaysOpen() throws Exception {
        Pipe pipe = Pipe.open();
        var received = new LinkedBlockingQueue<Batch>();
        var pump =
                new FutureTask<>(() -> {
                    pump(Channels.newInputStream(pipe.source()), received::add);
                    return true;
                });
        Thread.ofPlatform().daemon().start(pump);
        try (var sink = pipe.sink()) {
            sink.write(ByteBuffer.wrap("a\nsec".getBytes(UTF_8)));
            assertThat(received.take().body()).asString(UTF_8).isEqualTo("a\n");
            sink.write(ByteBuffer.wrap("ond".getBytes(UTF_8)));
        }
        pump.get();
        assertThat(received.take().body()).asString(UTF_8).isEqualTo("second\n");
    }

    private String pump(String text) throws Exception {
        return pump(new ByteArrayInputStream(text.getBytes(UTF_8)));
    }

    private String pump(InputStream in) throws Exception {
        pump(in, batches::add);
        return sent();
    }

    private void pump(InputStream in, Consumer<Batch> receiver) throws IOException {
        var pending = new Batches(receiver);
        var lines = new LineBatcher(pending, false, ZoneOffset.UTC, oversized::add);
        try (var input = new InputPump(in, null, pending, warnings::add)) {
            for (byte[] chunk = input.nextChunk(); chunk.length > 0; chunk = input.nextChunk())
                lines.add(chunk);
            lines.finish();
        } finally {
            pending.flush();
        }
    }

    private String sent() {
        return batches.stream()
                .map(batch -> new String(batch.body(), UTF_8))
                .collect(Collectors.joining());
    }

    private static InputStream oneBytePerRead(byte[] bytes) {
        return new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] buffer, int offset, int length) {
                return super.read(buffer, offset, Math.min(1, length));
            }

            @Override
            public synchronized int available() {
                return 0;
            }
        };
    }

    private static byte[] gzip(byte[]... members) throws IOException {
        var bytes = new ByteArrayOutputStream();
        for (byte[] member : members) {
            try (var out = new GZIPOutputStream(bytes)) {
                out.write(member);
            }
        }
        return bytes.toByteArray();
    }
}
