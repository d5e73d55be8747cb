package io.lynse.coordinator.upload;

import io.lynse.coordinator.collection.SwitchGate;
import io.lynse.coordinator.lease.Leadership;
import io.lynse.coordinator.metadata.MetadataAuthority;
import io.lynse.coordinator.routing.GroupCalls;
import io.lynse.coordinator.shardclient.ShardClient;
import io.lynse.error.LynseException;
import io.lynse.maintenance.backup.BackupSource;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.ReshardingRules;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.objectstore.layout.StoredImage;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Collects the checkpoints of all primaries and the cluster image for a backup. */
public final class ClusterBackupSource implements BackupSource {
    private static final Duration METADATA_TIMEOUT = Duration.ofSeconds(30);

    private final MetadataAuthority authority;
    private final Leadership leadership;
    private final GroupCalls groups;
    private final ImageUploader images;
    private final SwitchGate switches;

    public ClusterBackupSource(
            MetadataAuthority authority,
            Leadership leadership,
            GroupCalls groups,
            ImageUploader images,
            SwitchGate switches) {
        this.authority = authority;
        this.leadership = leadership;
        this.groups = groups;
        this.images = images;
        this.switches = switches;
    }

    @Override
    public String cluster() {
        return authority.image().clusterId();
    }

    @Override
    public void requireLeader() {
        if (leadership.heldLease().isEmpty()) throw new LynseException(leadership.noLeaderError());
    }

    @Override
    public void requireSoleWriter() {
        images.requireValidClaims();
    }

    /**
     * The image is taken after the manifests, so that its id counters are above every stored row. A
     * group that is added in the meantime causes another round. So does the switch of a resharding,
     * because earlier manifests can lack the rows of the new generation. Further switches then
     * wait, so that the rounds end.
     */
    @Override
    public UploadedState upload(Deadline deadline, Consumer<String> progress) {
        try {
            return uploadInRounds(deadline, progress);
        } finally {
            switches.unblock();
        }
    }

    private UploadedState uploadInRounds(Deadline deadline, Consumer<String> progress) {
        var keys = new LinkedHashMap<ShardGroupId, String>();
        ClusterImage before = authority.confirmedImage(deadline.atMost(METADATA_TIMEOUT));
        List<ShardGroupId> pending = before.openGroupIds();
        while (true) {
            List<String> uploaded = uploadAll(pending, deadline, progress);
            for (int i = 0; i < pending.size(); i++) keys.put(pending.get(i), uploaded.get(i));
            StoredImage image = images.storeNow(deadline.atMost(METADATA_TIMEOUT));
            ClusterImage after = authority.image();
            if (ReshardingRules.hasSwitched(before, after)) {
                keys.clear();
                switches.block();
            }
            before = after;
            // A group that is still forming had no data when the image was stored.
            pending =
                    image.groups().stream()
                            .filter(group -> !keys.containsKey(group) && !after.isForming(group))
                            .toList();
            if (pending.isEmpty()) return new UploadedState(image, List.copyOf(keys.values()));
        }
    }

    private List<String> uploadAll(
            List<ShardGroupId> targets, Deadline deadline, Consumer<String> progress) {
        var done = new AtomicInteger();
        String text = "uploaded the checkpoints of %d of %d shard groups";
        progress.accept(text.formatted(0, targets.size()));
        // One attempt gets all the time. Under steady writes, a retry would start another upload.
        Duration attemptTimeout = Duration.ofNanos(deadline.remainingNanos());
        return groups.allOrThrow(
                targets,
                group -> {
                    String key =
                            groups.onPrimary(
                                    group, attemptTimeout, deadline, ShardClient::uploadCheckpoint);
                    progress.accept(text.formatted(done.incrementAndGet(), targets.size()));
                    return key;
                });
    }
}
