package io.lynse.snapshots;

import io.lynse.model.row.RowId;
import io.lynse.text.Encodings;

import org.jspecify.annotations.Nullable;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.nio.charset.Charset;
import java.nio.charset.CodingErrorAction;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads one JSON object per line. Accepts any line ending, byte-order marks and blank lines. */
final class JsonLines implements Closeable {
    private static final int LINE_CHARS_MAX = 64 << 20;

    /** Replaces invalid bytes. No valid input decodes to an unpaired surrogate. */
    private static final String INVALID = "\uDC00";

    private final SnapshotLocation source;
    private final String file;
    private final Charset charset;
    private final Reader reader;
    private final char[] buffer = new char[1 << 14];
    private int position;
    private int limit;
    private boolean afterCarriageReturn;
    private long lineNumber;

    JsonLines(SnapshotLocation source, String file) throws IOException {
        this.source = source;
        this.file = file;
        Path path = source.file(file);
        try (InputStream start = Files.newInputStream(path)) {
            charset = Encodings.ofStructuredText(start.readNBytes(4));
        }
        reader =
                new InputStreamReader(
                        Files.newInputStream(path),
                        charset.newDecoder()
                                .onMalformedInput(CodingErrorAction.REPLACE)
                                .replaceWith(INVALID));
    }

    /** Returns the next object, or null at the end of the file. */
    @Nullable ManifestObject next() throws IOException {
        for (String line = readLine(); line != null; line = readLine()) {
            line = Encodings.withoutBom(line);
            if (line.isBlank()) continue;
            if (!RowId.isUnicode(line)) {
                throw source.unusable(where(), "invalid " + charset + ". Save the file as UTF-8.");
            }
            return ManifestObject.parseLine(source, where(), line);
        }
        return null;
    }

    /** Returns the line number of the last object, counted from 1. */
    long lineNumber() {
        return lineNumber;
    }

    private @Nullable String readLine() throws IOException {
        lineNumber++;
        var line = new StringBuilder();
        while (true) {
            if (position == limit) {
                position = 0;
                limit = Math.max(0, reader.read(buffer));
                if (limit == 0) return line.isEmpty() ? null : line.toString();
            }
            char next = buffer[position++];
            boolean endsCrlf = afterCarriageReturn && next == '\n';
            afterCarriageReturn = next == '\r';
            if (endsCrlf) continue;
            if (next == '\n' || next == '\r') return line.toString();
            if (line.length() == LINE_CHARS_MAX) {
                throw source.unusable(
                        where(), "the line exceeds " + LINE_CHARS_MAX + " characters");
            }
            line.append(next);
        }
    }

    private String where() {
        return file + " line " + lineNumber;
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
