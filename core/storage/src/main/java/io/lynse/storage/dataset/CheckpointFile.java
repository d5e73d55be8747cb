package io.lynse.storage.dataset;

import java.util.regex.Pattern;

/**
 * One file of a checkpoint. The file is immutable while the checkpoint is retained, so the checksum
 * identifies its contents.
 *
 * @param path the path relative to the data directory: {@code catalog}, {@code log/SEQUENCE.wal} or
 *     {@code collections/ID/NAME}. Any other path is rejected, so a manifest received over the
 *     network cannot name files elsewhere.
 * @param bytes the file length
 * @param checksummedBytes the length of the prefix that the checksum covers. For Lucene files, this
 *     excludes the last eight bytes, which store the checksum.
 * @param crc32 the CRC-32 checksum, as computed by Lucene
 */
public record CheckpointFile(String path, long bytes, long checksummedBytes, int crc32) {

    public static final String CATALOG = "catalog";

    private static final Pattern LOG = Pattern.compile("log/\\d{10,18}\\.wal");
    private static final Pattern COLLECTION =
            Pattern.compile("collections/\\d{1,19}/[A-Za-z0-9_][A-Za-z0-9_.-]{0,200}");

    /**
     * @throws IllegalArgumentException if the path or the lengths are invalid
     */
    public CheckpointFile {
        if (!path.equals(CATALOG)
                && !LOG.matcher(path).matches()
                && !COLLECTION.matcher(path).matches()) {
            throw new IllegalArgumentException("invalid checkpoint file path: " + path);
        }
        if (bytes < 0 || checksummedBytes < 0 || checksummedBytes > bytes) {
            throw new IllegalArgumentException(
                    "invalid lengths for "
                            + path
                            + ": "
                            + bytes
                            + " bytes, of which "
                            + checksummedBytes
                            + " are checksummed");
        }
    }
}
