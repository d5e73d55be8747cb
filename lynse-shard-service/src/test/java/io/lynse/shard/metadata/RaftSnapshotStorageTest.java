package io.lynse.shard.metadata;

import static org.assertj.core.api.Assertions.assertThat;

import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

class RaftSnapshotStorageTest {
    @Test
    void directoryIsListedOnlyAtTheStartAndOnRequest(@TempDir Path directory) throws IOException {
        try (RaftStorage raft =
                RaftStorage.newBuilder()
                        .setDirectory(directory.toFile())
                        .setOption(RaftStorage.StartupOption.FORMAT)
                        .setStorageFreeSpaceMin(RaftServerConfigKeys.STORAGE_FREE_SPACE_MIN_DEFAULT)
                        .build()) {
            raft.initialize();
            var running = new RaftSnapshotStorage();
            running.init(raft);
            Files.createFile(running.getSnapshotFile(1, 7).toPath());
            assertThat(running.getLatestSnapshot()).isNull();

            running.loadLatestSnapshot();
            var restarted = new RaftSnapshotStorage();
            restarted.init(raft);

            assertThat(running.getLatestSnapshot()).returns(7L, SnapshotInfo::getIndex);
            assertThat(restarted.getLatestSnapshot()).returns(7L, SnapshotInfo::getIndex);
        }
    }
}
