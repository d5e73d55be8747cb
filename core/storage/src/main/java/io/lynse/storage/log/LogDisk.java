package io.lynse.storage.log;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * The directory that stores the log, as an interface so that tests can simulate power failures.
 * File data may be lost until {@link File#sync}. Creations, renames and deletions may be lost until
 * {@link #syncDirectory}.
 */
interface LogDisk {

    /** Returns the names of all files, in any order. */
    List<String> list() throws IOException;

    /** Creates an empty file, truncating any existing file with that name. */
    File create(String name) throws IOException;

    /** Opens a file for reading and writing. */
    File open(String name) throws IOException;

    /** Renames a file, replacing any existing target. */
    void rename(String from, String to) throws IOException;

    void delete(String name) throws IOException;

    void syncDirectory() throws IOException;

    /** Returns the file's path for use in messages. */
    String path(String name);

    /** An open file. Positions are byte offsets from its start. */
    interface File extends AutoCloseable {

        long size() throws IOException;

        /** Reads until the buffer is full or the file ends. */
        void read(ByteBuffer into, long position) throws IOException;

        /** Writes all of the buffer. */
        void write(ByteBuffer from, long position) throws IOException;

        void sync() throws IOException;

        @Override
        void close() throws IOException;
    }
}
