package io.lynse.engine.index.hnsw;

import io.lynse.storage.disk.Watermarks;

import org.apache.lucene.index.IndexFileNames;
import org.apache.lucene.store.FSDirectory;
import org.apache.lucene.store.FilterDirectory;
import org.apache.lucene.util.IOUtils;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;

/**
 * Keeps each {@link GraphCodeFile} as long as its segment. The files belong to no commit, so
 * snapshots and backups omit them, and Lucene would delete them if this class did not hide them. A
 * release without this class therefore deletes them when it opens the index.
 */
public final class GraphCodeDirectory extends FilterDirectory {

    static final String SUFFIX = ".codes";
    private static final String SEGMENT_INFO_SUFFIX = ".si";

    /** Smaller codes are computed in under a second. */
    private static final long FILE_BYTES_MIN = 32 << 20;

    private final Path path;
    private final long fileBytesMin;
    private final @Nullable Watermarks watermarks;

    public GraphCodeDirectory(FSDirectory in) {
        this(in, FILE_BYTES_MIN, null);
    }

    /**
     * @param watermarks null for the defaults of the disk
     */
    GraphCodeDirectory(FSDirectory in, long fileBytesMin, @Nullable Watermarks watermarks) {
        super(in);
        path = in.getDirectory();
        this.fileBytesMin = fileBytesMin;
        this.watermarks = watermarks;
    }

    @Override
    public String[] listAll() throws IOException {
        return Arrays.stream(in.listAll())
                .filter(name -> !name.endsWith(SUFFIX))
                .toArray(String[]::new);
    }

    @Override
    public void deleteFile(String name) throws IOException {
        in.deleteFile(name);
        if (name.endsWith(SEGMENT_INFO_SUFFIX)) deleteCodes(IndexFileNames.stripExtension(name));
    }

    /** Deletes the code files whose segment is gone, as after a crash. */
    public void deleteOrphans() throws IOException {
        for (String name : in.listAll()) {
            if (!name.endsWith(SUFFIX)) continue;
            String segment = IndexFileNames.stripExtension(name);
            if (Files.notExists(path.resolve(segment + SEGMENT_INFO_SUFFIX))) deleteCodes(segment);
        }
    }

    /** Ignores failures, because a derived file must not fail the index. */
    void deleteCodes(String segment) {
        IOUtils.deleteFilesIgnoringExceptions(path.resolve(segment + SUFFIX));
    }

    boolean isWorthStoring(long bytes) {
        return bytes >= fileBytesMin;
    }

    /** Returns whether a file of this size leaves the disk above the soft watermark. */
    boolean hasSpaceFor(long bytes) throws IOException {
        FileStore disk = Files.getFileStore(path);
        Watermarks limits = watermarks != null ? watermarks : Watermarks.of(disk.getTotalSpace());
        return disk.getUsableSpace() - bytes >= limits.softFreeBytes();
    }
}
