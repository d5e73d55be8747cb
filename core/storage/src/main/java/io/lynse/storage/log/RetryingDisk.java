package io.lynse.storage.log;

import io.lynse.files.Shortage;
import io.lynse.net.Retries;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Waits for a file descriptor instead of failing the log. An operation that gets no descriptor has
 * changed nothing, so a retry is safe at every step of an append, a truncation or a read. A failed
 * fsync is never retried. To its shard group, a waiting log looks like a stalled disk. Thread-safe.
 */
final class RetryingDisk implements LogDisk {
    private static final Logger log = LoggerFactory.getLogger(RetryingDisk.class);
    private static final Duration BACKOFF = Duration.ofMillis(100);

    private interface Operation<T> {
        T run() throws IOException;
    }

    private final LogDisk disk;
    private volatile boolean retrying;

    RetryingDisk(LogDisk disk) {
        this.disk = disk;
    }

    /** Retries are off while the log opens or closes, because nothing could end the wait. */
    void setRetrying(boolean retrying) {
        this.retrying = retrying;
    }

    @Override
    public List<String> list() throws IOException {
        return retry(disk::list);
    }

    @Override
    public File create(String name) throws IOException {
        return retry(() -> disk.create(name));
    }

    @Override
    public File open(String name) throws IOException {
        return retry(() -> disk.open(name));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        disk.rename(from, to);
    }

    @Override
    public void delete(String name) throws IOException {
        disk.delete(name);
    }

    @Override
    public void syncDirectory() throws IOException {
        retry(() -> {
            disk.syncDirectory();
            return true;
        });
    }

    @Override
    public String path(String name) {
        return disk.path(name);
    }

    private <T> T retry(Operation<T> operation) throws IOException {
        for (boolean first = true; ; first = false) {
            try {
                return operation.run();
            } catch (IOException failure) {
                if (!retrying || !Shortage.FILE_DESCRIPTORS.isCauseOf(failure)) throw failure;
                if (first)
                    log.atWarn()
                            .setCause(failure)
                            .log("the write-ahead log is waiting for a file descriptor");
                if (!Retries.backOff(BACKOFF)) throw failure;
            }
        }
    }
}
