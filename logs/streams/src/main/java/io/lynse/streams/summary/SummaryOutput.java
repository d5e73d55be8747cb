package io.lynse.streams.summary;

import io.lynse.streams.codec.ByteSink;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.IntFunction;
import java.util.zip.CRC32;
import java.util.zip.CheckedOutputStream;

/** Appends sections in the format of {@link SummaryObject}. Not thread-safe. */
public final class SummaryOutput {
    private static final byte[] MAGIC = "LYNSESUM".getBytes(StandardCharsets.US_ASCII);

    private final String key;
    private final CheckedOutputStream out;
    private final List<SummaryObject.Section> sections = new ArrayList<>();
    private long offset = MAGIC.length;

    SummaryOutput(String key, OutputStream target) throws IOException {
        this.key = key;
        out = new CheckedOutputStream(target, new CRC32());
        out.write(MAGIC);
    }

    /** Appends a section of one page. */
    public void write(SummarySection section, ByteSink content) throws IOException {
        writePages(section, 1, content.size(), _ -> content.array());
    }

    /** Appends a section. The content of each page is padded with zeros to {@code contentBytes}. */
    void writePages(
            SummarySection section, int pages, int contentBytes, IntFunction<byte[]> contentOf)
            throws IOException {
        int pageBytes = contentBytes + Integer.BYTES;
        sections.add(new SummaryObject.Section(section.tag, offset, pages, pageBytes));
        for (int index = 0; index < pages; index++) {
            byte[] page = Arrays.copyOf(contentOf.apply(index), pageBytes);
            ByteBuffer.wrap(page)
                    .order(ByteOrder.LITTLE_ENDIAN)
                    .putInt(contentBytes, SummaryObject.checksum(key, offset, page, contentBytes));
            out.write(page);
            offset += pageBytes;
        }
    }

    SummaryObject object() {
        return new SummaryObject(key, offset, (int) out.getChecksum().getValue(), sections);
    }
}
