package io.lynse.cli.rowfile;

import io.lynse.cli.ingest.DecodedInput.Decompressed;

import org.jspecify.annotations.Nullable;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/** A file, and an encoding in which all of its bytes are valid. */
public record TextFile(InputFile file, Charset charset) {

    private static final Charset WINDOWS_1252 = Charset.forName("windows-1252");
    private static final int CHUNK_SIZE = 1 << 16;
    private static final char BYTE_ORDER_MARK = 0xFEFF;

    /**
     * Reads the whole file to determine its encoding. A file that is not Unicode is read as
     * Windows-1252, unless it also contains UTF-8 sequences.
     *
     * @param given the user's choice, which replaces the detection
     */
    public static TextFile detect(InputFile file, @Nullable Charset given) throws IOException {
        Decompressed head = file.read();
        head.bytes().close();
        Charset charset = given == null ? head.charset() : given;
        Scan scan = scan(file, charset);
        if (scan.firstInvalidLine() == 0) return new TextFile(file, charset);
        if (given == null
                && charset.equals(StandardCharsets.UTF_8)
                && !scan.hasNonAscii()
                && scan(file, WINDOWS_1252).firstInvalidLine() == 0) {
            return new TextFile(file, WINDOWS_1252);
        }
        throw new RowFileException(
                file.name() + ", line " + scan.firstInvalidLine(),
                "the text is not valid %s. Save the file as UTF-8, or name its encoding with --encoding."
                        .formatted(charset));
    }

    /** Starts a pass over the text, after any byte-order mark. */
    public BufferedReader open() throws IOException {
        var text = new BufferedReader(new InputStreamReader(file.read().bytes(), charset));
        do {
            text.mark(1);
        } while (text.read() == BYTE_ORDER_MARK);
        text.reset();
        return text;
    }

    public String locate(long line) {
        return file.name() + ", line " + line;
    }

    public RowFileException error(long line, String problem) {
        return new RowFileException(locate(line), problem);
    }

    /** The line is 0 if all bytes are valid. */
    private record Scan(long firstInvalidLine, boolean hasNonAscii) {}

    private static Scan scan(InputFile file, Charset charset) throws IOException {
        CharsetDecoder decoder = charset.newDecoder();
        ByteBuffer bytes = ByteBuffer.allocate(CHUNK_SIZE);
        CharBuffer chars = CharBuffer.allocate(CHUNK_SIZE);
        long line = 1;
        long firstInvalidLine = 0;
        boolean hasNonAscii = false;
        char previous = 0;
        try (InputStream in = file.read().bytes()) {
            for (int count = 0; count >= 0; bytes.compact()) {
                count = in.read(bytes.array(), bytes.position(), bytes.remaining());
                bytes.position(bytes.position() + Math.max(0, count)).flip();
                CoderResult result;
                do {
                    result = decoder.decode(bytes, chars.clear(), count < 0);
                    for (int i = 0; i < chars.position(); i++) {
                        char c = chars.get(i);
                        if (c == '\r' || (c == '\n' && previous != '\r')) line++;
                        hasNonAscii |= c > 0x7F;
                        previous = c;
                    }
                    if (result.isError()) {
                        if (firstInvalidLine == 0) firstInvalidLine = line;
                        bytes.position(bytes.position() + result.length());
                    }
                } while (!result.isUnderflow());
            }
        }
        return new Scan(firstInvalidLine, hasNonAscii);
    }
}
