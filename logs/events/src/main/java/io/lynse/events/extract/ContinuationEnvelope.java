package io.lynse.events.extract;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Locates the program's output in a line of a Docker json-file log or a CRI log.
 *
 * @param textStart the position of the output, relative to the start of the line
 * @param textEnd the position after the output
 * @param escaped whether the output is the content of a JSON string
 * @param partial whether the runtime has split the program's line, and the next line continues it
 */
public record ContinuationEnvelope(
        int textStart, int textEnd, boolean escaped, boolean stderr, boolean partial) {

    private static final String DOCKER_START = "{\"log\":\"";
    private static final String DOCKER_STREAM = "\",\"stream\":\"std";
    private static final int CRI_HEADER_BYTES_MAX = 48;
    private static final Pattern CRI_HEADER =
            Pattern.compile("[0-9-]{10}T[0-9:.+Z-]++ std(out|err) ([PF])(?: |$)");

    /** Returns null for any other line. */
    public static @Nullable ContinuationEnvelope of(byte[] line, int offset, int length) {
        int end = offset + length;
        if (matches(line, offset, end, DOCKER_START)) return docker(line, offset, end);
        if (!matches(line, offset + 10, end, "T")) return null;
        int headerBytes = Math.min(length, CRI_HEADER_BYTES_MAX);
        Matcher cri =
                CRI_HEADER.matcher(
                        new String(line, offset, headerBytes, StandardCharsets.ISO_8859_1));
        if (!cri.lookingAt()) return null;
        return new ContinuationEnvelope(
                cri.end(), length, false, cri.group(1).equals("err"), cri.group(2).equals("P"));
    }

    private static @Nullable ContinuationEnvelope docker(byte[] line, int offset, int end) {
        int at = offset + DOCKER_START.length();
        boolean endsLine = false;
        while (at < end && line[at] != '"') {
            endsLine = matches(line, at, end, "\\n");
            at += line[at] == '\\' ? 2 : 1;
        }
        if (!matches(line, at, end, DOCKER_STREAM)) return null;
        boolean stderr = matches(line, at + DOCKER_STREAM.length(), end, "err");
        // Docker splits a line at 16 KiB. Other programs write this format without line ends.
        boolean partial = !endsLine && at - offset >= 16 << 10;
        return new ContinuationEnvelope(DOCKER_START.length(), at - offset, true, stderr, partial);
    }

    private static boolean matches(byte[] line, int from, int end, String text) {
        if (end - from < text.length()) return false;
        for (int i = 0; i < text.length(); i++) {
            if (line[from + i] != text.charAt(i)) return false;
        }
        return true;
    }

    /** Returns the output as the program wrote it. */
    String text(byte[] line, int offset) {
        int length = textEnd - textStart;
        if (!escaped) return new String(line, offset + textStart, length, StandardCharsets.UTF_8);
        try {
            var json = new JsonCursor(line, offset + textStart - 1, length + 2);
            json.readValue();
            return json.text();
        } catch (JsonSyntaxException invalid) {
            return new String(line, offset + textStart, length, StandardCharsets.UTF_8);
        }
    }
}
