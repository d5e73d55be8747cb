package io.lynse.storage.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.lynse.model.cluster.Lsn;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.dataset.DatasetFormat;
import io.lynse.storage.directory.DataDirectory;
import io.lynse.storage.disk.DiskBudget;
import io.lynse.storage.disk.DiskSpace;
import io.lynse.storage.disk.Watermarks;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

class CheckpointReceiverTest {

    private static final DatasetFormat UNUSED_FORMAT =
            (DatasetFormat)
                    Proxy.newProxyInstance(
                            DatasetFormat.class.getClassLoader(),
                            new Class<?>[] {DatasetFormat.class},
                            (_, _, _) -> {
                                throw new UnsupportedOperationException();
                            });

    @Test
    void progressIsVisibleBeforeAllStagedFilesAreChecked(@TempDir Path path) throws IOException {
        var manifest =
                new CheckpointManifest(
                        Lsn.NONE,
                        List.of(
                                new CheckpointFile("catalog", 3, 0, 0),
                                new CheckpointFile("collections/1/corrupt", 5, 5, 0),
                                new CheckpointFile("collections/1/partial", 20, 0, 0),
                                new CheckpointFile("collections/1/unreadable", 100, 0, 0)));
        try (var directory = DataDirectory.open(path);
                var receiver =
                        new CheckpointReceiver(
                                directory,
                                UNUSED_FORMAT,
                                new DiskBudget(),
                                DiskSpace.of(path),
                                new Watermarks(0, 0),
                                () -> {})) {
            Path staged = new IncomingFiles(path, manifest).files();
            // Reading a directory fails, which stops the check at the last file.
            Files.createDirectories(staged.resolve("collections/1/unreadable.100.00000000.part"));
            Files.write(staged.resolve("catalog"), new byte[3]);
            Files.write(staged.resolve("collections/1/corrupt"), new byte[5]);
            Files.write(staged.resolve("collections/1/partial.20.00000000.part"), new byte[10]);

            assertThatThrownBy(() -> receiver.begin(manifest))
                    .isInstanceOf(UncheckedIOException.class);

            assertThat(receiver.bytesDone()).isEqualTo(13);
            assertThat(receiver.bytesTotal()).isEqualTo(128);
        }
    }
}
