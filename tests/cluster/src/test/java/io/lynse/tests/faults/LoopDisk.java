package io.lynse.tests.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A small file-backed file system for one node's data. Requires root and loop devices. */
final class LoopDisk implements AutoCloseable {

    // The file is sparse, so unwritten blocks take no space.
    private static final long BYTES = 2L << 30;
    private static final long FILLER_BYTES_MIN = 4096;
    private static final Duration FROZEN_INTERVAL = Duration.ofMillis(150);
    private static final Duration THAWED_INTERVAL = Duration.ofMillis(30);

    private final Path directory;

    private LoopDisk(Path directory) {
        this.directory = directory;
    }

    /**
     * Creates and mounts a file system.
     *
     * @param directory the mount point, which is created if necessary
     */
    static LoopDisk mount(Path directory) throws IOException {
        Files.createDirectories(directory);
        Path image = directory.resolveSibling(directory.getFileName() + ".img");
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES);
        }
        Shell.run("mkfs.ext4 -q -F -m 0 " + image);
        Shell.run("mount -o loop " + image + " " + directory);
        return new LoopDisk(directory);
    }

    /** Unmounts the file systems that a killed test run left behind. */
    static void unmountBelow(Path directory) throws IOException {
        for (String mount : Files.readAllLines(Path.of("/proc/self/mounts"))) {
            Path mountPoint = Path.of(mount.split(" ")[1]);
            if (mountPoint.startsWith(directory)) new LoopDisk(mountPoint).close();
        }
    }

    /** Blocks all writes and fsyncs until {@link #thaw} is called. */
    void freeze() throws IOException {
        Shell.run("fsfreeze -f " + directory);
    }

    void thaw() throws IOException {
        Shell.run("fsfreeze -u " + directory);
    }

    /** Simulates a slow disk by repeatedly freezing it for a moment. */
    void slowDown(Duration duration) throws IOException {
        long end = System.nanoTime() + duration.toNanos();
        while (System.nanoTime() < end) {
            freeze();
            try {
                LockSupport.parkNanos(FROZEN_INTERVAL.toNanos());
            } finally {
                thaw();
            }
            LockSupport.parkNanos(THAWED_INTERVAL.toNanos());
        }
    }

    /** Uses up all free space, with files of decreasing size. */
    void exhaustSpace() throws IOException {
        Files.createDirectories(filler());
        int pieces = 0;
        for (long size = Long.highestOneBit(Files.getFileStore(directory).getUsableSpace());
                size >= FILLER_BYTES_MIN;
                size /= 2) {
            try {
                Shell.run("fallocate -l " + size + " " + filler().resolve("piece-" + pieces++));
            } catch (IOException tooLarge) {
                // A smaller file may still fit.
            }
        }
    }

    void freeSpace() throws IOException {
        try (var pieces = Files.list(filler())) {
            for (Path piece : pieces.toList()) Files.delete(piece);
        }
        Files.delete(filler());
    }

    private Path filler() {
        return directory.resolve("filler");
    }

    /** Unmounts the file system, even if it is frozen or an exiting process still uses it. */
    @Override
    public void close() throws IOException {
        try {
            thaw();
        } catch (IOException notFrozen) {
            // The usual case.
        }
        Shell.run("umount -l " + directory);
    }
}
