package io.lynse.engine.collection;

import io.lynse.files.MappingBudget;
import io.lynse.files.MappingUsage.Purpose;

import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.FSLockFactory;
import org.apache.lucene.store.IOContext;
import org.apache.lucene.store.IndexInput;
import org.apache.lucene.store.IndexOutput;
import org.apache.lucene.store.Lock;
import org.apache.lucene.store.LockFactory;
import org.apache.lucene.store.MMapDirectory;
import org.apache.lucene.store.OutputStreamIndexOutput;
import org.apache.lucene.store.ReadOnceHint;
import org.apache.lucene.store.SingleInstanceLockFactory;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Writes vector files in large blocks. Lucene writes 8 KiB per system call, which makes the kernel
 * allocate the page cache in small pieces.
 *
 * <p>A file for which the {@link MappingBudget} has no room is read without a mapping, so the limit
 * fails no flush, replay or start.
 */
final class LargeWriteDirectory extends MMapDirectory {

    private static final String VECTORS_SUFFIX = ".vec";
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int LARGE_FILE_BYTES_MIN = 64 << 10;

    /** Matches the segment and the generation in a name such as {@code _1_4_Lucene90_0.dvd}. */
    private static final Pattern UPDATE_PREFIX = Pattern.compile("_[0-9a-z]+_[0-9a-z]+_");

    LargeWriteDirectory(Path path) throws IOException {
        super(path, new InProcessLocks());
        setGroupingFunction(LargeWriteDirectory::groupByGeneration);
    }

    /**
     * Lucene unmaps the files of a group when the last one is closed. By default, all doc values
     * updates of a segment share a group, so the newest update keeps dozens of deleted files
     * mapped.
     */
    private static Optional<String> groupByGeneration(String name) {
        // Each scrub maps these files again, and a group would retain the mappings.
        if (name.endsWith(VECTORS_SUFFIX) || name.endsWith(CheckedDirectory.COMPOUND_SUFFIX))
            return Optional.empty();
        Matcher update = UPDATE_PREFIX.matcher(name);
        return update.lookingAt() ? Optional.of(update.group()) : GROUP_BY_SEGMENT.apply(name);
    }

    @Override
    public IndexInput openInput(String name, IOContext context) throws IOException {
        if (context.hints().contains(ReadOnceHint.INSTANCE)) return super.openInput(name, context);
        long length = fileLength(name);
        Purpose purpose = length < LARGE_FILE_BYTES_MIN ? Purpose.SMALL_FILE : Purpose.LARGE_FILE;
        return MappingBudget.ofThisProcess().tryReserve(purpose)
                ? super.openInput(name, context)
                : new UnmappedInput(directory.resolve(name), length, this::ensureOpen);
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

    /** Needs no file or descriptor. The lock of the data directory excludes other processes. */
    private static final class InProcessLocks extends FSLockFactory {

        private static final LockFactory LOCKS = new SingleInstanceLockFactory();

        @Override
        protected Lock obtainFSLock(FSDirectory directory, String name) throws IOException {
            return LOCKS.obtainLock(directory, directory.getDirectory().resolve(name).toString());
        }
    }
}
