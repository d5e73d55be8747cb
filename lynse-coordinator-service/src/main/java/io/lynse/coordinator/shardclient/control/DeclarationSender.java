package io.lynse.coordinator.shardclient.control;

import io.lynse.coordinator.shardclient.transport.CallErrors;
import io.lynse.coordinator.shardclient.transport.NodeCalls;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.GroupDeclarations;
import io.lynse.model.Checksums;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.collection.CollectionProperties;
import io.lynse.model.request.Deadline;
import io.lynse.model.version.FormatLevel;
import io.lynse.wire.DefinitionWire;
import io.lynse.wire.v1.DeclareIndexesReply;
import io.lynse.wire.v1.DeclareIndexesRequest;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;

/**
 * Sends the index declarations of the metadata to one member. The member reports the hash of its
 * declarations, so nothing is sent while they are current. A probe does not carry them, because
 * megabytes of properties could make it time out. Thread-safe.
 *
 * <p>From {@link FormatLevel#MANY_COLLECTIONS}, the member receives only the changes since its
 * hash. Before, the hash must match that of older coordinators, which hash the complete list.
 */
public final class DeclarationSender {
    private static final Logger log = LoggerFactory.getLogger(DeclarationSender.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** An attempt fails if another request has changed the member's hash meanwhile. */
    private static final int INCREMENTAL_ATTEMPTS = 3;

    private record CachedHash(long incremental, long ofList) {}

    private final BiFunction<DeclareIndexesRequest, Deadline, DeclareIndexesReply> member;
    private final AtomicBoolean isSending = new AtomicBoolean();
    private volatile @Nullable CachedHash cached;

    public DeclarationSender(NodeCalls calls) {
        this((request, deadline) ->
                calls.call(
                        CallErrors.Kind.READ, () -> calls.stub(deadline).declareIndexes(request)));
    }

    DeclarationSender(BiFunction<DeclareIndexesRequest, Deadline, DeclareIndexesReply> member) {
        this.member = member;
    }

    /**
     * Sends the declarations unless the member has reported their hash, and returns whether it did.
     */
    public boolean update(
            ClusterImage image, ShardGroupId group, long reported, Deadline deadline) {
        if (isCurrent(image, group, reported)) return false;
        if (isIncremental(image) && trySendChanges(image, group, reported, deadline)) return true;
        GroupDeclarations declared = image.catalog().declarations(group);
        DeclareIndexesRequest.Builder request = list(declared.all());
        long hash = declared.hash();
        if (!isIncremental(image)) {
            if (!declared.all().isEmpty())
                hash = Checksums.sha256Prefix(request.build().toByteArray());
            cached = new CachedHash(declared.hash(), hash);
            if (hash == reported) return false;
        }
        var _ = send(request.setDeclarationsHash(hash), image, group, deadline);
        return true;
    }

    /** Returns false if the member needs the complete list. */
    private boolean trySendChanges(
            ClusterImage image, ShardGroupId group, long reported, Deadline deadline) {
        GroupDeclarations declared = image.catalog().declarations(group);
        long base = reported;
        for (int attempt = 0; attempt < INCREMENTAL_ATTEMPTS; attempt++) {
            var changes = declared.changesSince(base);
            // An unknown hash is usually newer than the image, which an empty request confirms.
            var request =
                    list(changes.orElse(Map.of()))
                            .setBaseHash(changes.isPresent() ? base : declared.hash())
                            .setDeclarationsHash(declared.hash());
            DeclareIndexesReply reply = send(request, image, group, deadline);
            if (reply.getUpToDate()) return true;
            if (reply.getDeclarationsHash() == base) return false;
            base = reply.getDeclarationsHash();
        }
        return false;
    }

    /** Starts an {@link #update} without blocking. If it fails, the next probe starts another. */
    public void startUpdate(ClusterImage image, ShardGroupId group, long reported) {
        if (isCurrent(image, group, reported) || !isSending.compareAndSet(false, true)) return;
        Thread.startVirtualThread(() -> {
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
        long hash = image.catalog().declarations(group).hash();
        return isIncremental(image)
                ? hash == reported
                : new CachedHash(hash, reported).equals(cached);
    }

    private static boolean isIncremental(ClusterImage image) {
        return image.formatLevel() >= FormatLevel.MANY_COLLECTIONS.number();
    }

    private static DeclareIndexesRequest.Builder list(Map<Long, CollectionProperties> byId) {
        var request = DeclareIndexesRequest.newBuilder();
        byId.forEach((id, properties) ->
                request.addCollectionsBuilder()
                        .setCollectionId(id)
                        .addAllProperties(DefinitionWire.messages(properties)));
        return request;
    }

    private DeclareIndexesReply send(
            DeclareIndexesRequest.Builder request,
            ClusterImage image,
            ShardGroupId group,
            Deadline deadline) {
        request.setClusterId(image.clusterId())
                .setGroup(group.value())
                .setMetaEpoch(image.metaEpoch());
        return member.apply(request.build(), deadline);
    }
}
