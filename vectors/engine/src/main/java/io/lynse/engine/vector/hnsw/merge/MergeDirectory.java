package io.lynse.engine.vector.hnsw.merge;

import org.apache.lucene.index.MergePolicy.MergeAbortedException;
import org.apache.lucene.store.Directory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.store.FilterIndexOutput;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexOutput;

import java.io.IOException;
import java.util.function.Function;

/**
 * Converts write errors during a merge into a merge abort. A failed merge permanently closes
 * Lucene's writer, but an aborted merge only discards its files. Running out of disk space during a
 * merge loses no data, because the rows are still in the source segments.
 */
final class MergeDirectory extends FilterDirectory {

    private final Function<IOException, MergeAbortedException> onWriteError;

    /**
     * @param onWriteError receives the write error and returns the exception that aborts the merge
     */
    MergeDirectory(Directory in, Function<IOException, MergeAbortedException> onWriteError) {
        super(in);
        this.onWriteError = onWriteError;
    }

    @Override
    public IndexOutput createOutput(String name, IOContext context) throws IOException {
        try {
            return new Output(name, in.createOutput(name, context));
        } catch (IOException error) {
            throw toAbort(error);
        }
    }

    @Override
    public IndexOutput createTempOutput(String prefix, String suffix, IOContext context)
            throws IOException {
        try {
            IndexOutput output = in.createTempOutput(prefix, suffix, context);
            return new Output(output.getName(), output);
        } catch (IOException error) {
            throw toAbort(error);
        }
    }

    private MergeAbortedException toAbort(IOException error) {
        return error instanceof MergeAbortedException already ? already : onWriteError.apply(error);
    }

    private final class Output extends FilterIndexOutput {

        Output(String name, IndexOutput out) {
            super("MergeDirectory(" + out + ")", name, out);
        }

        @Override
        public void writeByte(byte value) throws IOException {
            try {
                out.writeByte(value);
            } catch (IOException error) {
                throw toAbort(error);
            }
        }

        @Override
        public void writeBytes(byte[] bytes, int offset, int length) throws IOException {
            try {
                out.writeBytes(bytes, offset, length);
            } catch (IOException error) {
                throw toAbort(error);
            }
        }

        @Override
        public void writeShort(short value) throws IOException {
            try {
                out.writeShort(value);
            } catch (IOException error) {
                throw toAbort(error);
            }
        }

        @Override
        public void writeInt(int value) throws IOException {
            try {
                out.writeInt(value);
            } catch (IOException error) {
                throw toAbort(error);
            }
        }

        @Override
        public void writeLong(long value) throws IOException {
            try {
                out.writeLong(value);
            } catch (IOException error) {
                throw toAbort(error);
            }
        }

        @Override
        public void close() throws IOException {
            try {
                super.close();
            } catch (IOException error) {
                throw toAbort(error);
            }
        }
    }
}
