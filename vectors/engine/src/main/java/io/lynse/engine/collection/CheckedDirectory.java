package io.lynse.engine.collection;

import org.apache.lucene.codecs.CodecUtil;
import org.apache.lucene.store.ChecksumIndexInput;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;

import java.io.IOException;

/**
 * Verifies the checksum of a metadata file before Lucene parses it. Lucene reads these small files
 * into the heap and verifies them only afterwards, so a corrupt length field could otherwise cause
 * a huge allocation.
 */
final class CheckedDirectory extends FilterDirectory {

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
}
