package io.lynse.http.limit;

import java.io.IOException;
import java.io.InputStream;
import java.util.zip.GZIPInputStream;
import java.util.zip.ZipException;

/**
 * Decompresses gzip data from a client. The superclass skips an empty member by calling {@link
 * #read} recursively, so a long run of empty members would overflow the stack.
 */
final class GzipStream extends GZIPInputStream {
    static final int BUFFER_BYTES = 16 * 1024;

    private static final int EMPTY_MEMBERS_MAX = 256;

    private int depth;

    GzipStream(InputStream compressed) throws IOException {
        super(compressed, BUFFER_BYTES);
    }

    @Override
    public int read(byte[] target, int offset, int length) throws IOException {
        if (depth > EMPTY_MEMBERS_MAX)
            throw new ZipException("too many consecutive members are empty");
        depth++;
        try {
            return super.read(target, offset, length);
        } finally {
            depth--;
        }
    }
}
