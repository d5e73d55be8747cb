package io.lynse.shippers.syslog;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.shippers.syslog.FrameSplitter.Input;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class FrameSplitterPropertyTest {
    private static final int LIMIT = 20_000;
    private static final String TRUNCATED = "[truncated]";

    private final long seed = Long.getLong("lynse.seed", 1);
    private final Random random = new Random(seed);

    @Test
    void mixedFramingsAndSizesSplitAlikeForAnyPacketBoundaries() throws IOException {
        var wire = new StringBuilder();
        var expected = new ArrayList<String>();
        for (int i = 0; i < 400; i++) {
            int[] sizes = {10, 200, FrameSplitter.SMALL_BUFFER_BYTES - 4, LIMIT - 4, 2 * LIMIT};
            String text =
                    "<13>"
                            + "x"
                                    .repeat(
                                            sizes[random.nextInt(sizes.length)]
                                                    + random.nextInt(7)
                                                    - 3);
            if (text.length() < 100) text += "\n  at 7 <init>\n\n12 more";
            wire.append(
                    switch (random.nextInt(5)) {
                        case 0 -> text + "\n";
                        case 1 -> text + "\r\n";
                        case 2 -> text + "\0";
                        case 3 -> text.length() + " " + text;
                        default -> (text.length() + 1) + " " + text + "\n";
                    });
            expected.add(text.length() > LIMIT ? text.substring(0, LIMIT) + TRUNCATED : text);
        }
        assertThat(split(wire.toString())).as("seed %d", seed).isEqualTo(expected);
    }

    @Test
    void aBadFrameDoesNotAffectTheNextOnes() throws IOException {
        assertThat(split("6 <13>abcd5 <13>e")).containsExactly("<13>ab", "cd", "<13>e");
        assertThat(split("99999999999 <13>a\n<13>b")).containsExactly("99999999999 <13>a", "<13>b");
        assertThat(split("404 <html>\nplain\n\n0 <13>b"))
                .containsSubsequence("404 <html>", "plain", "<13>b");
        assertThat(split("<13>a\n50 <13>b")).containsExactly("<13>a", "<13>b" + TRUNCATED);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Mar  4 09:15:02 plug-1 meter: on",
                "Dec 24 09:15:02.123 10.0.0.7 postfix/smtpd[12]: on",
                "2026-03-04T09:15:02Z gw app[7]: on",
                "2026-03-04T10:15:02.123456+01:00 gw kernel: on"
            })
    void aFullHeaderWithoutAPriorityStartsAMessage(String line) throws IOException {
        for (String first : List.of("<13>a\n\tat b", "<13>" + "x".repeat(LIMIT - 4))) {
            assertThat(split(first + "\n" + line + "\r\n" + first + "\r\n" + line))
                    .containsExactly(first, line, first, line);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "Caused by: java.io.IOException: closed",
                "May",
                "Mar  4 09:15:02 was the last login",
                "Mar  4 09:15:02 ERROR shop: failed",
                "Mar  4 09:15:02 main WARN: slow",
                "Mar  4 09:15:02 fetching http://a/b",
                "  Mar  4 09:15:02 plug-1 meter: quoted",
                "2026-03-04T09:15:02Z connection failed: timeout",
                "2026-03-04 09:15:02 worker job[7]: failed"
            })
    void otherLinesContinueTheMessage(String line) throws IOException {
        String message = "<13>a\n" + line + "\n" + line;
        assertThat(split(message + "\n" + message)).containsExactly(message, message);
    }

    @Test
    void aCountedFrameKeepsItsLineBreaks() throws IOException {
        assertThat(split("11 <13>a\n<13>b")).containsExactly("<13>a\n<13>b");
    }

    @Test
    void anOversizedStackTraceLosesNoLine() throws IOException {
        String trace = "<11>failed" + "\n  at Shop.pay".repeat(LIMIT / 10);
        assertThat(String.join("\n", split(trace + "\0"))).isEqualTo(trace);
    }

    @Test
    void truncationKeepsWholeCharacters() throws IOException {
        assertThat(split("<1>" + "é".repeat(LIMIT)))
                .singleElement()
                .asString()
                .endsWith("é" + TRUNCATED);
    }

    @Test
    void aPauseEndsOnlyATerminatedFrame() throws IOException {
        var splitter = new FrameSplitter(LIMIT);
        splitter.readFrom(
                new ByteArrayInputStream("<13>caf\351".getBytes(StandardCharsets.ISO_8859_1)));
        assertThat(splitter.next(Input.PAUSED)).isNull();
        splitter.readFrom(new ByteArrayInputStream(new byte[] {'\n'}));
        assertThat(splitter.next(Input.ACTIVE)).isNull();
        assertThat(splitter.next(Input.PAUSED)).extracting(Frame::text).isEqualTo("<13>café");
    }

    private List<String> split(String wire) throws IOException {
        byte[] bytes = wire.getBytes(StandardCharsets.UTF_8);
        var splitter = new FrameSplitter(LIMIT);
        var texts = new ArrayList<String>();
        for (int at = 0; at < bytes.length; ) {
            if (splitter.isFull()) splitter.grow();
            assertThat(splitter.isFull()).as("seed %d", seed).isFalse();
            var packet =
                    new ByteArrayInputStream(
                            bytes, at, 1 + random.nextInt(random.nextInt(4) == 0 ? 9000 : 3));
            at += packet.available();
            splitter.readFrom(packet);
            at -= packet.available();
            Input input = at == bytes.length ? Input.ENDED : Input.ACTIVE;
            for (Frame frame = splitter.next(input); frame != null; frame = splitter.next(input))
                texts.add(
                        new String(frame.bytes(), StandardCharsets.UTF_8)
                                + (frame.truncated() ? TRUNCATED : ""));
            splitter.shrink();
        }
        return texts;
    }
}
