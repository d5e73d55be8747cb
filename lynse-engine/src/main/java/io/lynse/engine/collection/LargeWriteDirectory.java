package io.lynse.engine.collection;

import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.OutputStreamIndexOutput;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/**
 * Writes vector files in large blocks. Lucene writes 8 KiB per system call, which makes the kernel
 * allocate the page cache in small pieces.
 */
final class LargeWriteDirectory extends MMapDirectory {

    private static final String VECTORS_SUFFIX = ".vec";
    private static final int BUFFER_BYTES = 256 << 10;

    LargeWriteDirectory(Path path) throws IOException {
        super(path);
    }

    @Override
    public IndexOutput createOutput(String name, IOContext context) throws IOException {
        if (!name.endsWith(VECTORS_SUFFIX) || getPendingDeletions().contains(name)) {
            return super.createOutput(name, context);
        }
        ensureOpen();
        Path file = directory.resolve(name);
        return new OutputStreamIndexOutput(
                file.toString(),
                name,
                Files.newOutputStream(
                        file, StandardOpenOption.WRITE, StandardOpenOption.CREATE_NEW),
                BUFFER_BYTES);
    }
}
