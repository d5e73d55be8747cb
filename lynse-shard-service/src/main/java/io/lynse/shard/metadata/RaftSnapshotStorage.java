package io.lynse.shard.metadata;

import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.jspecify.annotations.Nullable;

import java.io.IOException;

/**
 * Caches that an owner has no Raft snapshot. Until the first snapshot, Ratis would otherwise list
 * the directory for every heartbeat. A caller that adds a snapshot must update or reload the
 * storage.
 */
final class RaftSnapshotStorage extends SimpleStateMachineStorage {
    private volatile boolean hasSnapshot;

    @Override
    public void init(RaftStorage storage) throws IOException {
        super.init(storage);
        loadLatestSnapshot();
    }

    @Override
    public @Nullable SingleFileSnapshotInfo getLatestSnapshot() {
        return hasSnapshot ? super.getLatestSnapshot() : null;
    }

    @Override
    public @Nullable SingleFileSnapshotInfo updateLatestSnapshot(
            @Nullable SingleFileSnapshotInfo snapshot) {
        if (snapshot != null) hasSnapshot = true;
        return super.updateLatestSnapshot(snapshot);
    }
}
