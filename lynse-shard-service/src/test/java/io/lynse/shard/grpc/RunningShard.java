package io.lynse.shard.grpc;

import com.google.protobuf.ByteString;
import com.google.protobuf.MessageLite;

import io.grpc.Channel;
import io.grpc.ClientInterceptors;
import io.grpc.ManagedChannel;
import io.grpc.Metadata;
import io.grpc.netty.NettyChannelBuilder;
import io.grpc.stub.MetadataUtils;
import io.grpc.stub.StreamObserver;
import io.lynse.config.settings.ApiKeys;
import io.lynse.config.settings.GrpcSettings;
import io.lynse.engine.Engine;
import io.lynse.engine.EngineSettings;
import io.lynse.memory.MemoryBudget;
import io.lynse.memory.RequestMemory;
import io.lynse.model.row.HybridClock;
import io.lynse.net.NodeHostName;
import io.lynse.shard.entry.EncodedEntry;
import io.lynse.shard.grpc.control.GrpcGroupMetadata;
import io.lynse.shard.grpc.replication.GrpcCheckpointSources;
import io.lynse.shard.grpc.replication.GrpcPeers;
import io.lynse.shard.grpc.transport.Credentials;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.shard.membership.NodeMembership;
import io.lynse.shard.metadata.MetadataOwner;
import io.lynse.shard.metadata.OwnerSettings;
import io.lynse.shard.replica.MemberDriver;
import io.lynse.shard.replica.ReplicaRebuild;
import io.lynse.shard.transfer.CatchUp;
import io.lynse.shard.transfer.CatchUpSettings;
import io.lynse.storage.resource.RateLimiter;
import io.lynse.tls.Tls;
import io.lynse.wire.v1.Chunk;
import io.lynse.wire.v1.EntryType;
import io.lynse.wire.v1.Fence;
import io.lynse.wire.v1.GroupView;
import io.lynse.wire.v1.MemberRef;
import io.lynse.wire.v1.ProbeReply;
import io.lynse.wire.v1.ProbeRequest;
import io.lynse.wire.v1.ReadFence;
import io.lynse.wire.v1.ShardGrpc;
import io.lynse.wire.v1.WriteChunk;
import io.lynse.wire.v1.WriteHeader;
import io.lynse.wire.v1.WriteReply;

import org.jspecify.annotations.Nullable;
import org.springframework.util.unit.DataSize;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/** A shard's engine and gRPC listener on a free port, with a client for it. */
public final class RunningShard implements AutoCloseable {
    private static final ScheduledExecutorService TIMER =
            Executors.newSingleThreadScheduledExecutor(Thread.ofPlatform().daemon().factory());

    static final String URI = "http://shard:7638";
    public static final String GROUP = "sg0";

    public final Engine engine;
    final NodeMembership membership;
    final MemberDriver member;
    final MetadataOwner owner;

    /** The heap budget. All requests of these tests are small enough to be on the heap. */
    final MemoryBudget budget;

    public final GrpcServer server;
    final ManagedChannel channel;
    private final @Nullable String sentKey;

    static RunningShard open(Path directory) throws IOException {
        return open(directory, ApiKeys.NONE, null);
    }

    /**
     * Starts a shard with API keys.
     *
     * @param keys the keys that the node accepts
     * @param sentKey the key that the client sends, or null
     */
    public static RunningShard open(Path directory, ApiKeys keys, @Nullable String sentKey)
            throws IOException {
        return new RunningShard(
                directory,
                keys,
                sentKey,
                new GrpcSettings(true, 0, null),
                DataSize.ofMegabytes(64));
    }

    RunningShard(
            Path directory,
            ApiKeys keys,
            @Nullable String sentKey,
            GrpcSettings settings,
            DataSize requests)
            throws IOException {
        this.sentKey = sentKey;
        engine = Engine.open(EngineSettings.of(directory));
        membership =
                NodeMembership.open(
                        engine.directory(), engine.nodeId(), engine.lastLsn().value() > 0);
        var rebuild =
                new ReplicaRebuild(
                        engine.storage(),
                        new CatchUp(engine.storage(), CatchUpSettings.DEFAULT),
                        new GrpcCheckpointSources(
                                engine.nodeId(), NodeChannels.factory(keys.own(), Tls.NONE)),
                        new HybridClock(System::currentTimeMillis));
        member =
                MemberDriver.start(
                        engine.storage(),
                        membership,
                        rebuild,
                        new GrpcPeers(NodeChannels.factory(keys.own(), Tls.NONE)),
                        new GrpcGroupMetadata(NodeChannels.factory(keys.own(), Tls.NONE)),
                        MemberDriver.SETTINGS,
                        TIMER,
                        System::nanoTime);
        owner =
                MetadataOwner.start(
                        directory.resolve("metadata"),
                        engine.nodeId(),
                        OwnerSettings.DEFAULT,
                        NodeChannels.factory(keys.own(), Tls.NONE));
        budget = new MemoryBudget("on the heap", requests.toBytes());
        server =
                GrpcServer.start(
                        engine,
                        null,
                        membership,
                        member,
                        null,
                        owner,
                        () -> new RequestMemory(budget, budget),
                        settings,
                        CatchUpSettings.DEFAULT,
                        new RateLimiter(CatchUpSettings.DEFAULT.bytesPerSecond(), System::nanoTime),
                        new Credentials(keys, Tls.NONE, NodeHostName.ANY, ""),
                        "test",
                        new InetSocketAddress("127.0.0.1", 0));
        channel = NettyChannelBuilder.forAddress("127.0.0.1", server.port()).usePlaintext().build();
    }

    public Channel authenticatedChannel() {
        if (sentKey == null) return channel;
        var headers = new Metadata();
        headers.put(
                Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER),
                "Bearer " + sentKey);
        return ClientInterceptors.intercept(
                channel, MetadataUtils.newAttachHeadersInterceptor(headers));
    }

    ShardGrpc.ShardBlockingStub stub() {
        return ShardGrpc.newBlockingStub(authenticatedChannel())
                .withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    ShardGrpc.ShardStub async() {
        return ShardGrpc.newStub(authenticatedChannel()).withDeadlineAfter(1, TimeUnit.MINUTES);
    }

    /** Makes this node the primary of its group in the given epoch. */
    public ProbeReply promote(long epoch) {
        return probe(view(epoch, epoch));
    }

    /**
     * A coordinator probes a restarted member with the current view before it promotes the member.
     */
    void promoteAfterRestart(long epoch) {
        probe(view(epoch - 1, epoch - 1));
        promote(epoch);
    }

    ProbeReply probe(GroupView view) {
        return stub().probe(ProbeRequest.newBuilder().setView(view).setUri(URI).build());
    }

    static GroupView view(long epoch, long metaEpoch) {
        return GroupView.newBuilder()
                .setClusterId("cluster-1")
                .setGroup(GROUP)
                .setPrimaryEpoch(epoch)
                .setMetaEpoch(metaEpoch)
                .setPrimary(MemberRef.newBuilder().setUri(URI))
                .setCoordinatorUri("http://door:7637")
                .build();
    }

    static ReadFence readFence(long epoch) {
        return ReadFence.newBuilder().setGroup(GROUP).setPrimaryEpoch(epoch).build();
    }

    static Fence fence(long epoch) {
        return Fence.newBuilder().setGroup(GROUP).setPrimaryEpoch(epoch).build();
    }

    public WriteReply write(long epoch, EntryType type, MessageLite message) {
        return write(epoch, EncodedEntry.of(type, message));
    }

    WriteReply write(long epoch, EncodedEntry entry) {
        ByteString bytes = ByteString.copyFrom(entry.payload().duplicate());
        return write(header(epoch, entry.type(), entry.version(), bytes.size()), chunks(bytes));
    }

    static WriteHeader header(long epoch, int type, int version, long bytes) {
        return WriteHeader.newBuilder()
                .setFence(fence(epoch))
                .setEntryType(type)
                .setEntryVersion(version)
                .setEntryBytes(bytes)
                .build();
    }

    /**
     * Sends a write as a header and data chunks.
     *
     * @throws io.grpc.StatusRuntimeException the node's error
     */
    WriteReply write(@Nullable WriteHeader header, List<ByteString> data) {
        return write(out -> {
            if (header != null) {
                out.onNext(WriteChunk.newBuilder().setHeader(header).build());
            }
            for (ByteString part : data) {
                out.onNext(WriteChunk.newBuilder().setData(part).build());
            }
            out.onCompleted();
        });
    }

    WriteReply write(Consumer<StreamObserver<WriteChunk>> sender) {
        var reply = new Collector<WriteReply>();
        sender.accept(async().write(reply));
        return reply.all().getFirst();
    }

    /** Concatenates the chunks of a response. */
    static ByteString join(Iterator<Chunk> chunks) {
        var bytes = ByteString.newOutput();
        chunks.forEachRemaining(chunk -> {
            if (chunk.getData().size() > 1 << 20) {
                throw new AssertionError("a chunk of " + chunk.getData().size() + " bytes");
            }
            try {
                chunk.getData().writeTo(bytes);
            } catch (IOException impossible) {
                throw new AssertionError(impossible);
            }
        });
        return bytes.toByteString();
    }

    static List<ByteString> chunks(ByteString bytes) {
        var chunks = new ArrayList<ByteString>();
        for (int from = 0; from < bytes.size(); from += 1 << 20) {
            chunks.add(bytes.substring(from, Math.min(bytes.size(), from + (1 << 20))));
        }
        return chunks;
    }

    @Override
    public void close() {
        channel.shutdownNow();
        server.stop(Duration.ofSeconds(5));
        owner.close();
        member.close();
        engine.close();
    }

    /** Collects all messages of a response stream. */
    public static final class Collector<T> implements StreamObserver<T> {

        private final List<T> values = new ArrayList<>();
        private final CompletableFuture<List<T>> done = new CompletableFuture<>();

        @Override
        public void onNext(T value) {
            values.add(value);
        }

        @Override
        public void onError(Throwable failure) {
            done.completeExceptionally(failure);
        }

        @Override
        public void onCompleted() {
            done.complete(values);
        }

        public List<T> all() {
            try {
                return done.get(2, TimeUnit.MINUTES);
            } catch (ExecutionException failed) {
                if (failed.getCause() instanceof RuntimeException known) throw known;
                throw new AssertionError(failed);
            } catch (Exception failed) {
                throw new AssertionError(failed);
            }
        }
    }
}
