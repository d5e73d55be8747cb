package io.lynse.engine.collection;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.store.ChecksumIndexInput;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.ReadOnceHint;
import org.apache.lucene.util.IOUtils;

import java.io.IOException;

/**
 * Verifies the checksum of a metadata file before Lucene parses it. Lucene reads these small files
 * into the heap and verifies them only afterwards, so a corrupt length field could otherwise cause
 * a huge allocation.
 */
final class CheckedDirectory extends FilterDirectory {

    static final String COMPOUND_SUFFIX = ".cfs";

    CheckedDirectory(Directory in) {
        super(in);
    }

    @Override
    public ChecksumIndexInput openChecksumInput(String name) throws IOException {
        try (IndexInput file = openInput(name, IOContext.READONCE)) {
            CodecUtil.checksumEntireFile(file);
        }
        return super.openChecksumInput(name);
    }

    /**
     * A compound file is small, and contains metadata files. A single pass verifies the file
     * itself.
     */
    @Override
    public IndexInput openInput(String name, IOContext context) throws IOException {
        IndexInput file = super.openInput(name, context);
        try {
            if (name.endsWith(COMPOUND_SUFFIX) && !context.hints().contains(ReadOnceHint.INSTANCE))
                CodecUtil.checksumEntireFile(file);
            return file;
        } catch (IOException | RuntimeException | InternalError failure) {
            IOUtils.closeWhileHandlingException(file);
            throw failure;
        }
    }
}
