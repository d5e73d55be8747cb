package io.lynse.tests.processes.equal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A tmpfs that gives a node a small disk of its own. Skips the test if it cannot be mounted. */
final class MemoryDisk implements AutoCloseable {
    private final Path directory;

    MemoryDisk(Path directory, long bytes) throws IOException {
        this.directory = Files.createDirectories(directory);
        assumeTrue(
                run(
                        "mount",
                        "-t",
                        "tmpfs",
                        "-o",
                        "mode=700,size=" + bytes,
                        "tmpfs",
                        directory.toString()),
                "mounting a tmpfs needs root");
    }

    long freeBytes() {
        return directory.toFile().getUsableSpace();
    }

    long usedBytes() {
        return directory.toFile().getTotalSpace() - freeBytes();
    }

    /** Resizes the disk so that it has this much free space. */
    void leaveFree(long bytes) throws IOException {
        assertThat(
                        run(
                                "mount",
                                "-o",
                                "remount,size=" + (usedBytes() + bytes),
                                directory.toString()))
                .isTrue();
    }

    @Override
    public void close() throws IOException {
        assertThat(run("umount", "--lazy", directory.toString())).isTrue();
    }

    private static boolean run(String... command) throws IOException {
        return new ProcessBuilder(command).inheritIO().start().onExit().join().exitValue() == 0;
    }
}
