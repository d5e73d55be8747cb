package io.lynse.streams.summary;

import io.lynse.streams.codec.ByteCursor;
import io.lynse.streams.segment.ByteRange;
import io.lynse.streams.segment.CorruptSegmentException;
import io.lynse.streams.segment.SegmentInput;
import io.lynse.streams.segment.SegmentObject;

import org.jspecify.annotations.Nullable;

import java.io.DataInput;
import java.io.DataOutput;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;

/**
 * The summary of a remote block in the object store. It is derived from the block's segments, so a
 * query can do without it.
 *
 * <pre>
 * object    = "LYNSESUM" { section }
 * section   = { page }                     all pages of a section have the same length
 * page      = content checksum:u32         little-endian
 * reference = key(length:2, modified UTF-8) bytes:8 crc32:4 sectionCount:1
 *             { tag:1 offset:8 pages:4 pageBytes:4 }                  big-endian
 * </pre>
 *
 * Log entries and manifests hold the reference, so any page takes one request. The checksum is the
 * CRC32C of the key in UTF-8, the page's offset as 8 big-endian bytes, and the content. It
 * therefore also detects an intact page of another position or object.
 *
 * @param key relative to the store's prefix
 * @param crc32 the CRC-32 of the whole object
 */
public record SummaryObject(String key, long bytes, int crc32, List<Section> sections) {
    /** Spare bytes after the content, so that decoders can read whole words at its end. */
    private static final int PADDING_BYTES = 16;

    /** The position of a section. The length of a page includes its checksum. */
    public record Section(int tag, long offset, int pages, int pageBytes) {
        public Section {
            if (offset < 0 || pages < 1 || pageBytes < Integer.BYTES)
                throw new IllegalArgumentException("invalid size of the summary section " + tag);
        }

        ByteRange page(int index) {
            return new ByteRange(offset + (long) index * pageBytes, pageBytes);
        }
    }

    public SummaryObject {
        if (key.isEmpty() || key.length() > SegmentObject.KEY_LENGTH_MAX || bytes <= 0)
            throw new IllegalArgumentException("invalid key or length of a block summary");
        sections = List.copyOf(sections);
        for (Section each : sections) {
            if ((long) each.pages * each.pageBytes > bytes - each.offset)
                throw new IllegalArgumentException(
                        "the section " + each.tag + " is outside the summary " + key);
        }
    }

    @Nullable Section find(SummarySection section) {
        for (Section each : sections) if (each.tag == section.tag) return each;
        return null;
    }

    /** Returns the range of a section that has one page, or null if the summary lacks it. */
    public @Nullable ByteRange range(SummarySection section) {
        Section found = find(section);
        return found == null ? null : found.page(0);
    }

    /**
     * Reads a page, and returns its content.
     *
     * @throws CorruptSegmentException if its checksum does not match
     */
    public ByteCursor read(SegmentInput input, ByteRange page) {
        var content = new byte[page.bytes() + PADDING_BYTES];
        try {
            input.read(page.offset(), content, page.bytes());
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
        int length = page.bytes() - Integer.BYTES;
        if (new ByteCursor(content, length).readInt()
                != checksum(key, page.offset(), content, length))
            throw new CorruptSegmentException(
                    input.name(), "checksum mismatch in the page at offset " + page.offset());
        return new ByteCursor(content, 0);
    }

    static int checksum(String key, long offset, byte[] content, int length) {
        var crc = new CRC32C();
        crc.update(key.getBytes(StandardCharsets.UTF_8));
        crc.update(ByteBuffer.allocate(Long.BYTES).putLong(offset).array());
        crc.update(content, 0, length);
        return (int) crc.getValue();
    }

    /** Writes the reference. The caller adds a checksum. */
    public void writeTo(DataOutput out) throws IOException {
        out.writeUTF(key);
        out.writeLong(bytes);
        out.writeInt(crc32);
        out.writeByte(sections.size());
        for (Section each : sections) {
            out.writeByte(each.tag);
            out.writeLong(each.offset);
            out.writeInt(each.pages);
            out.writeInt(each.pageBytes);
        }
    }

    public static SummaryObject readFrom(DataInput in) throws IOException {
        String key = in.readUTF();
        long bytes = in.readLong();
        int crc32 = in.readInt();
        var sections = new ArrayList<Section>();
        for (int count = in.readUnsignedByte(); count > 0; count--)
            sections.add(
                    new Section(in.readUnsignedByte(), in.readLong(), in.readInt(), in.readInt()));
        return new SummaryObject(key, bytes, crc32, sections);
    }
}
