package io.lynse.engine.derived.container;

import io.lynse.model.Checksums;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/** The header of one section of an {@link IndexContainer}, which describes the format. */
record SectionHeader(long contentBytes, int labelBytes, int labelChecksum, boolean isRemoved) {

    static final int BYTES = 64;

    /** A lookup verifies whole blocks, so they are small. Their checksums add 0.8% to the size. */
    static final int BLOCK_BYTES = 512;

    /** "LYNSIDX1" in ASCII. The last character is the version. */
    private static final long MAGIC = 0x31584449534e594cL;

    /** Returns null if the bytes are corrupt or of another version. */
    static @Nullable SectionHeader decode(ByteBuffer bytes) {
        bytes.position(Long.BYTES);
        var header =
                new SectionHeader(
                        bytes.getLong(), bytes.getInt(), bytes.getInt(), bytes.get() != 0);
        return header.encode().equals(bytes.rewind()) ? header : null;
    }

    ByteBuffer encode() {
        ByteBuffer bytes = ByteBuffer.allocate(BYTES).order(ByteOrder.LITTLE_ENDIAN);
        bytes.putLong(MAGIC).putLong(contentBytes).putInt(labelBytes).putInt(labelChecksum);
        bytes.put((byte) (isRemoved ? 1 : 0));
        int end = BYTES - Integer.BYTES;
        return bytes.putInt(end, Checksums.crc32c(bytes.array(), 0, end)).clear();
    }

    SectionHeader asRemoved() {
        return new SectionHeader(contentBytes, labelBytes, labelChecksum, /* isRemoved= */ true);
    }

    long blocks() {
        return Math.ceilDiv(contentBytes + labelBytes, BLOCK_BYTES);
    }

    /** Returns the distance from the start of the content to the checksum of a block. */
    long checksumOffset(long block) {
        return blocks() * BLOCK_BYTES + block * Integer.BYTES;
    }

    long sectionBytes() {
        return BYTES + checksumOffset(blocks());
    }

    /** Includes the label, so that a block of another index does not match. */
    static int blockChecksum(byte[] bytes, int offset, int labelChecksum) {
        return Checksums.crc32c(bytes, offset, BLOCK_BYTES) ^ labelChecksum;
    }
}
