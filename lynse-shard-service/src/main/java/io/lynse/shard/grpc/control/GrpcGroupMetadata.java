package io.lynse.shard.grpc.control;

import com.google.protobuf.ByteString;

import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.metadata.ClusterImage;
import io.lynse.metadata.Command;
import io.lynse.metadata.ShardGroupImage;
import io.lynse.metadata.wire.CommandWire;
import io.lynse.metadata.wire.ImageWire;
import io.lynse.model.cluster.ShardGroupId;
import io.lynse.model.request.Deadline;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.shard.replica.GroupMetadata;
import io.lynse.wire.v1.MetadataOwnerGrpc;
import io.lynse.wire.v1.OwnerEntry;
import io.lynse.wire.v1.ProposeRequest;
import io.lynse.wire.v1.ReadImageReply;
import io.lynse.wire.v1.ReadImageRequest;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * The primary's client for the cluster metadata. It tries the metadata owners in turn, starting
 * with the one that last responded.
 */
public final class GrpcGroupMetadata implements GroupMetadata, AutoCloseable {

    /** The timeout of a whole request. The caller re-evaluates the state afterwards. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    /** The timeout for one owner, which leaves time to try another. */
    private static final Duration ATTEMPT_TIMEOUT = Duration.ofSeconds(1);

    private static final Duration BACKOFF = Duration.ofMillis(50);

    private final Function<String, ManagedChannel> connect;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final ByteString proposer = proposer();
    private final AtomicLong proposals = new AtomicLong();
    private volatile String lastResponder = "";

    /**
     * Creates the client.
     *
     * @param connect opens an authenticated channel to {@code host:port}
     */
    public GrpcGroupMetadata(Function<String, ManagedChannel> connect) {
        this.connect = connect;
    }

    private static ByteString proposer() {
        UUID id = UUID.randomUUID();
        return ByteString.copyFrom(
                ByteBuffer.allocate(2 * Long.BYTES)
                        .putLong(id.getMostSignificantBits())
                        .putLong(id.getLeastSignificantBits())
                        .flip());
    }

    @Override
    public CompletableFuture<ShardGroupImage> submitAndRead(
            String clusterId, List<String> owners, ShardGroupId group, @Nullable Command command) {
        var result = new CompletableFuture<ShardGroupImage>();
        Thread.ofVirtual()
                .name("ask-metadata")
                .start(() -> {
                    try {
                        result.complete(requestBlocking(clusterId, owners, group, command));
                    } catch (Throwable failed) {
                        result.completeExceptionally(failed);
                    }
                });
        return result;
    }

    private ShardGroupImage requestBlocking(
            String clusterId, List<String> owners, ShardGroupId group, @Nullable Command command)
            throws InterruptedException {
        if (owners.isEmpty()) throw new IllegalStateException("no metadata owner is known");
        Deadline deadline = Deadline.after(TIMEOUT);
        if (command != null) {
            // Every owner gets the same proposal id, so the command is applied at most once.
            var request =
                    ProposeRequest.newBuilder()
                            .setClusterId(clusterId)
                            .setProposerId(proposer)
                            .setProposalId(proposals.incrementAndGet())
                            .setEntry(
                                    OwnerEntry.newBuilder()
                                            .setCommand(CommandWire.command(command)))
                            .build();
            // Whether it is accepted or rejected, the result is read below.
            callAnyOwner(owners, deadline, owner -> owner.propose(request));
        }
        return callAnyOwner(owners, deadline, owner -> read(owner, clusterId, group));
    }

    /**
     * Fails like an unreachable owner if a wiped seed has formed a second cluster at the address.
     */
    private static ShardGroupImage read(
            MetadataOwnerGrpc.MetadataOwnerBlockingStub owner,
            String clusterId,
            ShardGroupId group) {
        ReadImageReply reply =
                owner.read(
                        ReadImageRequest.newBuilder()
                                .setClusterId(clusterId)
                                .setGroup(group.value())
                                .build());
        if (reply.hasGroup()) return ImageWire.group(reply.getGroup());
        ClusterImage image = ImageWire.image(reply.getImage());
        if (image.clusterId().equals(clusterId)) return image.group(group);
        throw Status.FAILED_PRECONDITION
                .withDescription("the node stores the metadata of cluster " + image.clusterId())
                .asRuntimeException();
    }

    /** Returns the first successful response from any owner. */
    private <T> T callAnyOwner(
            List<String> owners,
            Deadline deadline,
            Function<MetadataOwnerGrpc.MetadataOwnerBlockingStub, T> call)
            throws InterruptedException {
        String lastError = "";
        while (true) {
            for (String owner : lastResponderFirst(owners)) {
                ManagedChannel channel =
                        channels.computeIfAbsent(NodeChannels.address(owner), connect);
                try {
                    long timeoutNanos = deadline.atMost(ATTEMPT_TIMEOUT).remainingNanos();
                    T response =
                            call.apply(
                                    MetadataOwnerGrpc.newBlockingStub(channel)
                                            .withDeadlineAfter(timeoutNanos, TimeUnit.NANOSECONDS));
                    lastResponder = owner;
                    return response;
                } catch (StatusRuntimeException failed) {
                    if (failed.getStatus().getCode() == Status.Code.UNAVAILABLE) {
                        channel.resetConnectBackoff();
                    }
                    lastError = owner + ": " + GrpcErrors.describe(failed.getStatus());
                }
                if (deadline.passed()) throw new IllegalStateException(lastError);
            }
            Thread.sleep(BACKOFF);
        }
    }

    private List<String> lastResponderFirst(List<String> owners) {
        if (!owners.contains(lastResponder)) return owners;
        var ordered = new ArrayList<>(owners);
        ordered.remove(lastResponder);
        ordered.addFirst(lastResponder);
        return ordered;
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
