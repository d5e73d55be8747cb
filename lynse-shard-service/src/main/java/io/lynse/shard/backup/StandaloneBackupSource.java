package io.lynse.shard.backup;

import io.lynse.maintenance.backup.BackupSource;
import io.lynse.model.request.Deadline;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.upload.CheckpointUploader;

import java.util.List;
import java.util.function.Consumer;

/** Backs up a standalone node. A cluster member rejects backup commands. */
public record StandaloneBackupSource(NodeMembership membership, CheckpointUploader uploader)
        implements BackupSource {

    @Override
    public String cluster() {
        return membership.self().value();
    }

    @Override
    public void requireLeader() {
        membership.requireStandalone("send backup commands");
    }

    @Override
    public void requireSoleWriter() {
        uploader.requireSoleWriter();
    }

    @Override
    public UploadedState upload(Deadline deadline, Consumer<String> progress) {
        progress.accept("uploading a checkpoint");
        return new UploadedState(null, List.of(uploader.uploadNow(deadline)));
    }
}
