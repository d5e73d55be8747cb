package io.lynse.coordinator.shardclient.control;

import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.coordinator.shardclient.transport.NodeCalls;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.CollectionImage;
import io.lynse.metadata.Generation;
import io.lynse.model.Checksums;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.index.IndexProperties;
import io.lynse.model.request.Deadline;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.v1.DeclareIndexesRequest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Sends the index declarations of the metadata to one member. The member reports the hash of its
 * declarations, so nothing is sent while they are current. A probe does not carry them, because
 * megabytes of properties could make it time out. Thread-safe.
 */
public final class DeclarationSender {
    private static final Logger log = LoggerFactory.getLogger(DeclarationSender.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private record CachedHash(long metaEpoch, ShardGroupId group, long hash) {}

    private final NodeCalls calls;
    private final AtomicBoolean isSending = new AtomicBoolean();
    private volatile @Nullable CachedHash cached;

    public DeclarationSender(NodeCalls calls) {
        this.calls = calls;
    }

    /**
     * Sends the declarations unless the member has reported their hash, and returns whether it did.
     */
    public boolean update(
            ClusterImage image, ShardGroupId group, long reported, Deadline deadline) {
        if (isCurrent(image, group, reported)) return false;
        DeclareIndexesRequest request = request(image, group);
        cached = new CachedHash(image.metaEpoch(), group, request.getDeclarationsHash());
        if (request.getDeclarationsHash() == reported) return false;
        var _ =
                calls.call(
                        CallErrors.Kind.READ, () -> calls.stub(deadline).declareIndexes(request));
        return true;
    }

    /** Starts an {@link #update} without blocking. If it fails, the next probe starts another. */
    public void startUpdate(ClusterImage image, ShardGroupId group, long reported) {
        if (isCurrent(image, group, reported) || !isSending.compareAndSet(false, true)) return;
        Thread.startVirtualThread(
                () -> {
                    try {
                        update(image, group, reported, Deadline.after(TIMEOUT));
                    } catch (RuntimeException failure) {
                        log.atDebug()
                                .addKeyValue("group", group)
                                .setCause(failure)
                                .log("failed to send index declarations");
                    } finally {
                        isSending.set(false);
                    }
                });
    }

    private boolean isCurrent(ClusterImage image, ShardGroupId group, long reported) {
        return new CachedHash(image.metaEpoch(), group, reported).equals(cached);
    }

    /** Includes the target of a resharding, so that its rows are indexed while they are copied. */
    private static DeclareIndexesRequest request(ClusterImage image, ShardGroupId group) {
        var byId = new TreeMap<Long, CollectionProperties>();
        for (CollectionImage collection : image.collections().values()) {
            for (Generation generation : collection.generations()) {
                if (generation.table().groups().contains(group))
                    byId.put(
                            generation.id().value(),
                            IndexProperties.select(collection.properties()));
            }
        }
        byId.values().removeIf(CollectionProperties::isEmpty);
        var request = DeclareIndexesRequest.newBuilder();
        byId.forEach(
                (id, properties) ->
                        request.addCollectionsBuilder()
                                .setCollectionId(id)
                                .addAllProperties(DefinitionWire.messages(properties)));
        if (!byId.isEmpty()) {
            byte[] digest = Checksums.sha256().digest(request.build().toByteArray());
            request.setDeclarationsHash(ByteBuffer.wrap(digest).getLong());
        }
        return request.setClusterId(image.clusterId())
                .setGroup(group.value())
                .setMetaEpoch(image.metaEpoch())
                .build();
    }
}
