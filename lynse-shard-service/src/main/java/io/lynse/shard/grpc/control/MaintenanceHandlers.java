package io.lynse.shard.grpc.control;

import io.lynse.engine.Engine;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.objectstore.layout.BucketLayout;
import io.lynse.shard.backup.CheckpointImage;
import io.lynse.shard.grpc.data.ReadCalls;
import io.lynse.shard.grpc.transport.Deadlines;
import io.lynse.shard.grpc.transport.Fences;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replication.Event.Consistency;
import io.lynse.shard.transfer.StoredCheckpoints.RestoreRequest;
import io.lynse.shard.upload.CheckpointUploader;
import io.lynse.wire.v1.CheckpointReply;
import io.lynse.wire.v1.CheckpointRequest;
import io.lynse.wire.v1.GiveUpCopyReply;
import io.lynse.wire.v1.GiveUpCopyRequest;
import io.lynse.wire.v1.HandOverReply;
import io.lynse.wire.v1.HandOverRequest;
import io.lynse.wire.v1.RestoreMemberReply;
import io.lynse.wire.v1.RestoreMemberRequest;
import io.lynse.wire.v1.UploadCheckpointReply;
import io.lynse.wire.v1.UploadCheckpointRequest;

import org.jspecify.annotations.Nullable;

import java.time.Instant;

/** Handles the checkpoints, handovers, rebuilds and restores of a member. */
public record MaintenanceHandlers(
        Engine engine,
        MemberDriver member,
        @Nullable CheckpointUploader uploader,
        ReadCalls calls) {

    public CheckpointReply checkpoint(CheckpointRequest request) {
        calls.requireReadable(request.getFence());
        Instant begun = Instant.now();
        Lsn lsn = engine.checkpoint();
        if (!request.getClusterImage().isEmpty()) {
            new CheckpointImage(begun, request.getClusterImage()).write(engine.directory());
        }
        if (uploader != null) uploader.uploadAfterCheckpoint();
        return CheckpointReply.newBuilder().setFoldedLsn(lsn.value()).build();
    }

    public UploadCheckpointReply uploadCheckpoint(UploadCheckpointRequest request) {
        if (uploader == null) throw CheckpointUploader.noStore();
        // A strong read rejects a deposed primary, which could lack acknowledged writes.
        member.read(Fences.fence(request.getFence()), Consistency.STRONG, Deadlines.current());
        if (request.getReplaceRestorePoint()) uploader.allowReplacement();
        return UploadCheckpointReply.newBuilder()
                .setManifestKey(uploader.uploadNow(Deadlines.current()))
                .build();
    }

    public HandOverReply handOver(HandOverRequest request) {
        boolean handedOver =
                member.handOver(
                        Fences.fence(request.getFence()), request.getBegin(), Deadlines.current());
        return HandOverReply.newBuilder().setHandedOver(handedOver).build();
    }

    public GiveUpCopyReply markForRebuild(GiveUpCopyRequest request) {
        member.markForRebuild(Fences.fence(request.getFence()), Deadlines.current());
        return GiveUpCopyReply.getDefaultInstance();
    }

    public RestoreMemberReply restoreMember(RestoreMemberRequest request) {
        ShardGroupId group = Replies.decode("group", () -> new ShardGroupId(request.getGroup()));
        var out = RestoreMemberReply.newBuilder();
        member.restore(
                        request.getClusterId(),
                        group,
                        new RestoreRequest(
                                request.getManifestKey(),
                                request.getAcceptDataLoss()
                                        ? BucketLayout.groupLosses(request.getClusterId(), group)
                                        : null),
                        Deadlines.current())
                .map(ProbeHandlers::rebuildProgress)
                .ifPresent(out::setProgress);
        return out.build();
    }
}
