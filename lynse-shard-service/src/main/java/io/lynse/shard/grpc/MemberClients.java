package io.lynse.shard.grpc;

import io.grpc.ManagedChannel;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.grpc.control.GrpcGroupMetadata;
import io.lynse.shard.grpc.replication.GrpcCheckpointSources;
import io.lynse.shard.grpc.replication.GrpcPeers;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.replica.GroupMetadata;
import io.lynse.shard.replica.ReplicationPeers;
import io.lynse.shard.transfer.RemoteCheckpointSources;
import io.lynse.shard.upload.StoreCheck;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The outgoing calls of all members of a process. Thread-safe. */
public final class MemberClients implements AutoCloseable {

    private record ChannelKey(String address, String purpose) {}

    private final Map<ChannelKey, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Function<String, ManagedChannel> connect;
    private final boolean multiplexed;
    private final GrpcPeers peers;
    private final GrpcGroupMetadata metadata;

    private MemberClients(Credentials credentials, boolean multiplexed) {
        this.connect = credentials.channels();
        this.multiplexed = multiplexed;
        peers = new GrpcPeers(channelsFor("replication"));
        metadata = new GrpcGroupMetadata(channelsFor("metadata"));
    }

    /** Returns clients that use one channel per remote node. */
    public static MemberClients multiplexed(Credentials credentials) {
        return new MemberClients(credentials, true);
    }

    /**
     * Returns clients that use separate channels for replication, metadata and checkpoint
     * transfers.
     */
    public static MemberClients separate(Credentials credentials) {
        return new MemberClients(credentials, false);
    }

    private Function<String, ManagedChannel> channelsFor(String purpose) {
        return address ->
                channels.computeIfAbsent(
                        new ChannelKey(address, multiplexed ? "" : purpose),
                        _ -> connect.apply(address));
    }

    public ReplicationPeers peers() {
        return peers;
    }

    public StoreCheck storeCheck() {
        return peers;
    }

    public GroupMetadata metadata() {
        return metadata;
    }

    /** Returns the checkpoint sources of one member. They use this object's channels. */
    public RemoteCheckpointSources checkpointSources(NodeId receiver) {
        return new GrpcCheckpointSources(receiver, channelsFor("snapshots"));
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
