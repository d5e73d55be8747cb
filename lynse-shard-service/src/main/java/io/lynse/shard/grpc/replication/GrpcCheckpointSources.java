package io.lynse.shard.grpc.replication;

import io.grpc.Context;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.lynse.error.GrpcErrors;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.Lsn;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.grpc.transport.NodeChannels;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.transfer.RemoteCheckpointSource;
import io.lynse.shard.transfer.RemoteCheckpointSources;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.transfer.CheckpointManifest;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;
import io.lynse.wire.v1.CheckpointFilesGrpc;
import io.lynse.wire.v1.CheckpointFilesGrpc.CheckpointFilesBlockingStub;
import io.lynse.wire.v1.FetchRequest;
import io.lynse.wire.v1.FilePiece;
import io.lynse.wire.v1.HeldCheckpoint;
import io.lynse.wire.v1.HeldFile;
import io.lynse.wire.v1.HeldFiles;
import io.lynse.wire.v1.HoldRequest;
import io.lynse.wire.v1.WantedBytes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Fetches checkpoints from other members through the {@code CheckpointFiles} service, with one
 * channel per address.
 */
public final class GrpcCheckpointSources implements RemoteCheckpointSources, AutoCloseable {

    // The source must flush its memtables first.
    private static final Duration HOLD_DEADLINE = Duration.ofMinutes(2);
    // Data received before the deadline is kept.
    private static final Duration FETCH_DEADLINE = Duration.ofSeconds(30);
    private static final Duration SHORT_DEADLINE = Duration.ofSeconds(5);
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final NodeId self;
    private final Function<String, ManagedChannel> connect;
    private final Map<String, ManagedChannel> channels = new ConcurrentHashMap<>();

    /**
     * Creates the client.
     *
     * @param connect opens an authenticated channel to {@code host:port}
     */
    public GrpcCheckpointSources(NodeId self, Function<String, ManagedChannel> connect) {
        this.self = self;
        this.connect = connect;
    }

    @Override
    public RemoteCheckpointSource of(String uri, Fence fence) {
        String address = NodeChannels.address(uri);
        return new GrpcSource(
                () ->
                        CheckpointFilesGrpc.newBlockingStub(
                                NodeChannels.toMember(
                                        channels.computeIfAbsent(address, connect), uri)),
                fence,
                self);
    }

    @Override
    public void close() {
        channels.values().forEach(ManagedChannel::shutdownNow);
    }

    private record GrpcSource(Supplier<CheckpointFilesBlockingStub> stub, Fence fence, NodeId self)
            implements RemoteCheckpointSource {

        @Override
        public Lease acquireLease(boolean forceNew) {
            var request =
                    HoldRequest.newBuilder()
                            .setFence(
                                    io.lynse.wire.v1.Fence.newBuilder()
                                            .setGroup(fence.group().value())
                                            .setPrimaryEpoch(fence.epoch().value()))
                            .setNodeId(self.value())
                            .setAnew(forceNew)
                            .build();
            return translateErrors(
                    () -> readManifest(stubWithDeadline(HOLD_DEADLINE).hold(request)));
        }

        private static Lease readManifest(Iterator<HeldFiles> parts) {
            String id = "";
            long lsn = 0;
            int count = 0;
            var files = new ArrayList<CheckpointFile>();
            while (parts.hasNext()) {
                HeldFiles part = parts.next();
                id = part.getCheckpointId();
                lsn = part.getLsn();
                count = part.getFileCount();
                for (HeldFile file : part.getFilesList()) {
                    files.add(
                            new CheckpointFile(
                                    file.getPath(),
                                    file.getBytes(),
                                    file.getSummedBytes(),
                                    file.getCrc32()));
                }
            }
            if (files.size() != count) {
                throw new IllegalArgumentException(
                        "the snapshot manifest lists " + files.size() + " of " + count + " files");
            }
            return new Lease(id, new CheckpointManifest(new Lsn(lsn), files));
        }

        @Override
        public void fetch(String id, List<MissingRange> ranges, ChunkConsumer consumer) {
            var request = FetchRequest.newBuilder().setCheckpointId(id);
            for (MissingRange range : ranges) {
                request.addWanted(
                        WantedBytes.newBuilder()
                                .setFile(range.file())
                                .setOffset(range.from())
                                .setBytes(range.bytes()));
            }
            var context = Context.current().withCancellation();
            Context before = context.attach();
            try {
                translateErrors(() ->
                        receiveChunks(
                                stubWithDeadline(FETCH_DEADLINE).fetch(request.build()), consumer));
            } finally {
                context.detach(before);
                context.cancel(null); // ends the stream if the consumer stopped early
            }
        }

        /**
         * Passes the received chunks to the consumer, and returns whether all arrived before the
         * deadline.
         */
        private static boolean receiveChunks(Iterator<FilePiece> chunks, ChunkConsumer consumer) {
            boolean receivedAny = false;
            try {
                while (chunks.hasNext()) {
                    FilePiece chunk = chunks.next();
                    consumer.accept(
                            chunk.getFile(),
                            chunk.getOffset(),
                            chunk.getData().asReadOnlyByteBuffer());
                    receivedAny = true;
                }
                return true;
            } catch (StatusRuntimeException failure) {
                // The source is slow or serves many receivers.
                if (receivedAny && failure.getStatus().getCode() == Status.Code.DEADLINE_EXCEEDED) {
                    return false;
                }
                throw failure;
            }
        }

        @Override
        public void renewLease(String id) {
            translateErrors(() ->
                    stubWithDeadline(SHORT_DEADLINE)
                            .keep(HeldCheckpoint.newBuilder().setCheckpointId(id).build()));
        }

        @Override
        public void releaseLease(String id) {
            translateErrors(() ->
                    stubWithDeadline(SHORT_DEADLINE)
                            .release(HeldCheckpoint.newBuilder().setCheckpointId(id).build()));
        }

        private CheckpointFilesBlockingStub stubWithDeadline(Duration deadline) {
            return stub.get().withDeadlineAfter(deadline.toNanos(), TimeUnit.NANOSECONDS);
        }

        private static <T> T translateErrors(Supplier<T> call) {
            try {
                return call.get();
            } catch (StatusRuntimeException failed) {
                String reason = GrpcErrors.describe(failed.getStatus());
                throw new LynseException(
                        GrpcErrors.fromGrpc(failed)
                                .orElse(
                                        new LynseError.Unavailable(
                                                "the snapshot source is not responding: " + reason,
                                                RETRY_AFTER)),
                        failed);
            }
        }
    }
}
