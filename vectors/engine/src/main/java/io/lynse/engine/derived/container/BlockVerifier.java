package io.lynse.engine.derived.container;

import static io.lynse.engine.derived.container.SectionHeader.BLOCK_BYTES;

/**
 * Verifies the blocks of a section that one request reads. No result is shared between requests,
 * because the kernel can read a page from the disk again at any time. Not thread-safe.
 */
public final class BlockVerifier {

    private static final int RECENT_BLOCKS = 64;

    private final IndexSection section;

    /**
     * A disk error inside the JVM's checksum routine would end the process, so each block is
     * copied.
     */
    private final byte[] copy = new byte[BLOCK_BYTES];

    /** A direct-mapped cache of verified blocks. Each entry is a block's number plus 1. */
    private final long[] recent = new long[RECENT_BLOCKS];

    /** The end of the latest verified block, which makes sequential reads cheap. */
    private long latestEnd;

    public BlockVerifier(IndexSection section) {
        this.section = section;
    }

    /**
     * Verifies the blocks of a range of the content.
     *
     * @throws IndexUnavailableException after a mismatch, which discards the container's file
     */
    public void verify(long offset, int length) {
        if (offset < latestEnd - BLOCK_BYTES || offset + length > latestEnd)
            verifyBlocks(offset, length);
    }

    private void verifyBlocks(long offset, int length) {
        if (length == 0) return;
        long last = (offset + length - 1) / BLOCK_BYTES;
        for (long block = offset / BLOCK_BYTES; block <= last; block++) {
            int slot = (int) block & (RECENT_BLOCKS - 1);
            if (recent[slot] == block + 1) continue;
            verifyBlock(block);
            recent[slot] = block + 1;
        }
        latestEnd = (last + 1) * BLOCK_BYTES;
    }

    private void verifyBlock(long block) {
        section.copy(block * BLOCK_BYTES, copy, BLOCK_BYTES);
        int stored = section.getInt(section.header.checksumOffset(block));
        if (stored == SectionHeader.blockChecksum(copy, 0, section.header.labelChecksum())) return;
        section.container.reportCorruption(section, "checksum mismatch in block " + block);
        throw new IndexUnavailableException(section.container.path());
    }
}
