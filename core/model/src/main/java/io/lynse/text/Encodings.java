package io.lynse.text;

import static java.nio.charset.StandardCharsets.UTF_16BE;
import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_32BE;
import static java.nio.charset.StandardCharsets.UTF_32LE;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.charset.Charset;
import java.util.HexFormat;

/** Detects the Unicode encoding of text from its first bytes. */
public final class Encodings {

    /** The byte-order mark, as a decoder returns it. */
    public static final String BOM = "\uFEFF";

    private static final int ZERO_BYTES_MIN = 4;

    private Encodings() {}

    /** Returns the encoding that a byte-order mark declares, or null if there is no mark. */
    public static @Nullable Charset marked(byte[] head) {
        String start = hex(head);
        if (start.startsWith("efbbbf")) return UTF_8;
        if (start.equals("fffe0000")) return UTF_32LE;
        if (start.equals("0000feff")) return UTF_32BE;
        if (start.startsWith("fffe")) return UTF_16LE;
        return start.startsWith("feff") ? UTF_16BE : null;
    }

    /**
     * Detects the encoding of a format that starts with an ASCII character, such as JSON, INI or
     * PEM. In UTF-16, one of that character's two bytes is zero. Needs up to four bytes.
     */
    public static Charset ofStructuredText(byte[] head) {
        Charset marked = marked(head);
        if (marked != null) return marked;
        if (head.length < 2 || (head[0] == 0) == (head[1] == 0)) return UTF_8;
        return head[0] == 0 ? UTF_16BE : UTF_16LE;
    }

    /**
     * Detects the encoding of arbitrary text, such as a log. A UTF-8 log may contain a stray zero
     * byte, so UTF-16 without a mark needs more evidence than in {@link #ofStructuredText}.
     */
    public static Charset ofFreeText(byte[] head) {
        Charset marked = marked(head);
        if (marked != null && !marked.equals(UTF_8)) return marked;
        // Two leading ASCII characters identify UTF-16.
        if (hex(head).matches("((?!00)[0-7].00){2}")) return UTF_16LE;
        if (hex(head).matches("(00(?!00)[0-7].){2}")) return UTF_16BE;
        // The text may also start with other characters. Most Latin characters have a zero byte.
        int[] zeros = new int[2];
        for (int i = 0; i < head.length; i++) zeros[i % 2] += head[i] == 0 ? 1 : 0;
        int zerosMin = Math.max(ZERO_BYTES_MIN, head.length / 8);
        if (zeros[1] >= zerosMin && zeros[0] < zeros[1] / 8) return UTF_16LE;
        if (zeros[0] >= zerosMin && zeros[1] < zeros[0] / 8) return UTF_16BE;
        return UTF_8;
    }

    /** Removes all leading marks. A file that was converted between encodings can have several. */
    public static String withoutBom(String text) {
        int start = 0;
        while (text.startsWith(BOM, start)) start++;
        return text.substring(start);
    }

    private static String hex(byte[] head) {
        return HexFormat.of().formatHex(head, 0, Math.min(head.length, 4));
    }
}
