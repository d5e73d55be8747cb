package io.lynse.storage.log;

import io.lynse.model.cluster.Lsn;

/**
 * Thrown when log data that was durable cannot be read back. The node's data must be quarantined
 * and rebuilt. The log must never be truncated to hide the corruption.
 */
public final class LogCorruptedException extends RuntimeException {

    private final String file;
    private final long offset;
    private final Lsn lsn;

    /**
     * @param file the path of the corrupt file
     * @param offset the file offset of the corrupt frame or header
     * @param lsn the entry expected at that offset
     */
    LogCorruptedException(String file, long offset, Lsn lsn, String problem) {
        super(
                "write-ahead log is corrupt: %s at byte %d of %s (entry %s)"
                        .formatted(problem, offset, file, lsn));
        this.file = file;
        this.offset = offset;
        this.lsn = lsn;
    }

    public String file() {
        return file;
    }

    public long offset() {
        return offset;
    }

    public Lsn lsn() {
        return lsn;
    }
}
