package io.lynse.tests.faults;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/** A small file-backed file system for one node's data. Requires root and loop devices. */
final class Disk implements AutoCloseable {

    private static final long BYTES = 2L << 30; // the file is sparse, so unwritten blocks take no space
    private static final long PIECE_LEAST = 4096;
    private static final Duration HELD = Duration.ofMillis(150);
    private static final Duration LET_GO = Duration.ofMillis(30);

    private final Path folder;

    private Disk(Path folder) {
        this.folder = folder;
    }

    /**
     * Creates and mounts a file system.
     *
     * @param folder the mount point, which is created if necessary
     */
    static Disk mount(Path folder) throws IOException {
        Files.createDirectories(folder);
        Path image = folder.resolveSibling(folder.getFileName() + ".img");
        try (var file = new RandomAccessFile(image.toFile(), "rw")) {
            file.setLength(BYTES);
        }
        Shell.run("mkfs.ext4 -q -F -m 0 " + image);
        Shell.run("mount -o loop " + image + " " + folder);
        return new Disk(folder);
    }

    /** Unmounts the file systems that a killed test run left behind. */
    static void unmountBelow(Path folder) throws IOException {
        for (String mount : Files.readAllLines(Path.of("/proc/self/mounts"))) {
            Path place = Path.of(mount.split(" ")[1]);
            if (place.startsWith(folder)) new Disk(place).close();
        }
    }

    /** Blocks all writes and fsyncs until {@link #thaw} is called. */
    void freeze() throws IOException {
        Shell.run("fsfreeze -f " + folder);
    }

    void thaw() throws IOException {
        Shell.run("fsfreeze -u " + folder);
    }

    /** Simulates a slow disk by repeatedly freezing it for a moment. */
    void slow(Duration lasts) throws IOException {
        long end = System.nanoTime() + lasts.toNanos();
        while (System.nanoTime() < end) {
            freeze();
            try {
                LockSupport.parkNanos(HELD.toNanos());
            } finally {
                thaw();
            }
            LockSupport.parkNanos(LET_GO.toNanos());
        }
    }

    /** Uses up all free space, with files of decreasing size. */
    void fill() throws IOException {
        Files.createDirectories(filler());
        int pieces = 0;
        for (long size = Long.highestOneBit(Files.getFileStore(folder).getUsableSpace()); size >= PIECE_LEAST; size /= 2) {
            try {
                Shell.run("fallocate -l " + size + " " + filler().resolve("piece-" + pieces++));
            } catch (IOException tooLarge) {
                // A smaller file may still fit.
            }
        }
    }

    void empty() throws IOException {
        try (var pieces = Files.list(filler())) {
            for (Path piece : pieces.toList()) Files.delete(piece);
        }
        Files.delete(filler());
    }

    private Path filler() {
        return folder.resolve("filler");
    }

    /** Unmounts the file system, even if it is frozen or an exiting process still uses it. */
    @Override
    public void close() throws IOException {
        try {
            thaw();
        } catch (IOException notFrozen) {
            // The usual case.
        }
        Shell.run("umount -l " + folder);
    }
}
