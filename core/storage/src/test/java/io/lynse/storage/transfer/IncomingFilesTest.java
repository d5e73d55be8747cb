package io.lynse.storage.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;
import io.lynse.testkit.disk.Change;
import io.lynse.testkit.disk.DiskWatcher;
import io.lynse.testkit.disk.InterceptingFileSystem;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

class IncomingFilesTest {
    private static final CheckpointManifest MANIFEST =
            new CheckpointManifest(
                    Lsn.NONE,
                    Stream.of("catalog", "collections/1/a", "collections/1/b", "collections/2/a")
                            .map(path -> new CheckpointFile(path, 3, 0, 0))
                            .toList());

    @TempDir Path directory;

    @Test
    void smallFilesAreFsyncedOnceAtTheEndEvenIfAnEarlierAttemptStagedThem() {
        List<Path> synced = new CopyOnWriteArrayList<>();
        DiskWatcher recorder =
                change -> {
                    if (change instanceof Change.Sync) synced.add(change.path());
                    return true;
                };
        try (IncomingFiles first = begin(recorder)) {
            receive(first);
        }
        assertThat(synced).isEmpty();

        try (IncomingFiles second = begin(recorder)) {
            second.sync();
        }
        assertThat(synced).doesNotHaveDuplicates().hasSameSizeAs(MANIFEST.files());
    }

    @Test
    void aFileWhoseFsyncFailsIsFetchedAgain() {
        DiskWatcher failing =
                change -> {
                    if (change instanceof Change.Sync && change.path().endsWith("b"))
                        throw new IOException("Input/output error");
                    return true;
                };
        try (IncomingFiles files = begin(failing)) {
            receive(files);
            assertThatThrownBy(files::sync).isInstanceOf(UncheckedIOException.class);
            files.begin(MANIFEST);
            assertThat(files.missing()).containsExactly(new MissingRange(2, 0, 3));
        }
    }

    private IncomingFiles begin(DiskWatcher watcher) {
        var files = new IncomingFiles(InterceptingFileSystem.path(directory, watcher), MANIFEST);
        files.begin(MANIFEST);
        return files;
    }

    private static void receive(IncomingFiles files) {
        for (MissingRange range : files.missing())
            files.append(range.file(), 0, ByteBuffer.allocate(3));
    }
}
