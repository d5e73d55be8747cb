package io.lynse.streams.segment;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** Lets a test prove that a query reads only the label table of a segment. */
public final class LabelTableFiles {
    private LabelTableFiles() {}

    /** Overwrites the chunks with zeros. */
    public static void eraseChunks(Path file) throws IOException {
        try (SegmentFile segment = SegmentFile.open(file);
                FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            for (SegmentChunk chunk : segment.index())
                channel.write(ByteBuffer.allocate(chunk.entry().bytes()), chunk.offset());
        }
    }
}
