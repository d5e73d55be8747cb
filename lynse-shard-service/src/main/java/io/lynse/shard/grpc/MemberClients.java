package io.lynse.shard.grpc;

import io.grpc.ManagedChannel;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.replica.GroupMetadata;
import io.lynse.shard.replica.ReplicationPeers;
import io.lynse.shard.snapshot.RemoteSnapshotSources;
import io.lynse.shard.upload.StoreCheck;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** The outgoing calls of all members of a host, over one channel per remote host. Thread-safe. */
public final class MemberClients implements AutoCloseable {

    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();
    private final Function<String, ManagedChannel> shared;
    private final GrpcPeers peers;
    private final GrpcGroupMetadata metadata;

    public MemberClients(Credentials credentials) {
        Function<String, ManagedChannel> connect = credentials.channels();
        shared = address -> channels.computeIfAbsent(address, connect);
        peers = new GrpcPeers(shared);
        metadata = new GrpcGroupMetadata(shared);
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

    /** Returns the snapshot sources of one member. They use this object's channels. */
    public RemoteSnapshotSources snapshotSources(NodeId receiver) {
        return new GrpcSnapshotSources(receiver, shared);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }
}
