package io.lynse.shard.grpc.replication;

import com.google.protobuf.UnsafeByteOperations;

import io.grpc.Context;
import io.grpc.stub.StreamObserver;
import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.model.cluster.NodeId;
import io.lynse.shard.grpc.transport.Fences;
import io.lynse.shard.grpc.transport.FlowControlledReply;
import io.lynse.shard.grpc.transport.Replies;
import io.lynse.shard.membership.Fence;
import io.lynse.shard.transfer.CheckpointFetch;
import io.lynse.shard.transfer.CheckpointLeases;
import io.lynse.storage.dataset.CheckpointFile;
import io.lynse.storage.resource.RateLimiter;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointManifest;
import io.lynse.wire.v1.CheckpointFilesGrpc;
import io.lynse.wire.v1.FetchRequest;
import io.lynse.wire.v1.FilePiece;
import io.lynse.wire.v1.HeldCheckpoint;
import io.lynse.wire.v1.HeldCheckpointReply;
import io.lynse.wire.v1.HeldFile;
import io.lynse.wire.v1.HeldFiles;
import io.lynse.wire.v1.HoldRequest;
import io.lynse.wire.v1.WantedBytes;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/** The {@code CheckpointFiles} service, which serves checkpoints of this node to other members. */
public final class CheckpointFilesService extends CheckpointFilesGrpc.CheckpointFilesImplBase {

    private static final int CHUNK_BYTES = 1 << 20;
    private static final int FILES_PER_MESSAGE = 4096;
    private static final Duration RETRY_AFTER = Duration.ofSeconds(1);

    private final CheckpointLeases leases;
    private final Consumer<Fence> requirePrimary;
    private final RateLimiter rateLimiter;
    private final Executor executor;

    /**
     * Creates the service.
     *
     * @param requirePrimary rejects a fence unless this node is the primary in its epoch
     * @param rateLimiter the rate limit, shared by all receivers
     * @param executor runs the streaming responses
     */
    public CheckpointFilesService(
            CheckpointLeases leases,
            Consumer<Fence> requirePrimary,
            RateLimiter rateLimiter,
            Executor executor) {
        this.leases = leases;
        this.requirePrimary = requirePrimary;
        this.rateLimiter = rateLimiter;
        this.executor = executor;
    }

    private interface ResponseWriter {
        void run() throws IOException, InterruptedException;
    }

    @Override
    public void hold(HoldRequest request, StreamObserver<HeldFiles> reply) {
        var out = new FlowControlledReply<HeldFiles>(reply);
        send(
                out,
                () -> {
                    requirePrimary.accept(Fences.fence(request.getFence()));
                    NodeId receiver =
                            Replies.decode("node_id", () -> new NodeId(request.getNodeId()));
                    CheckpointLeases.Lease lease = leases.acquire(receiver, request.getAnew());
                    CheckpointManifest manifest = lease.checkpoint().manifest();
                    List<CheckpointFile> files = manifest.files();
                    for (int from = 0; from < files.size(); from += FILES_PER_MESSAGE) {
                        var part =
                                HeldFiles.newBuilder()
                                        .setCheckpointId(lease.id())
                                        .setLsn(manifest.lsn().value())
                                        .setFileCount(files.size());
                        for (CheckpointFile file :
                                files.subList(
                                        from, Math.min(files.size(), from + FILES_PER_MESSAGE))) {
                            part.addFiles(
                                    HeldFile.newBuilder()
                                            .setPath(file.path())
                                            .setBytes(file.bytes())
                                            .setSummedBytes(file.checksummedBytes())
                                            .setCrc32(file.crc32()));
                        }
                        out.send(part.build());
                    }
                });
    }

    @Override
    public void fetch(FetchRequest request, StreamObserver<FilePiece> reply) {
        var out = new FlowControlledReply<FilePiece>(reply);
        send(
                out,
                () -> {
                    long bytes = 0;
                    for (WantedBytes range : request.getWantedList()) {
                        // The lengths are unsigned on the wire, so check each one before summing to
                        // prevent an overflow.
                        if (range.getBytes() < 0
                                || range.getBytes() > CheckpointFetch.BYTES_PER_CALL_MAX) {
                            throw requestTooLarge();
                        }
                        bytes += range.getBytes();
                        if (bytes > CheckpointFetch.BYTES_PER_CALL_MAX) throw requestTooLarge();
                    }
                    for (WantedBytes range : request.getWantedList()) {
                        send(request.getCheckpointId(), range, out);
                    }
                });
    }

    private static LynseException requestTooLarge() {
        return new LynseException(
                LynseError.invalid(
                        "wanted",
                        "a fetch may request at most "
                                + CheckpointFetch.BYTES_PER_CALL_MAX
                                + " bytes"));
    }

    private void send(String id, WantedBytes range, FlowControlledReply<FilePiece> out)
            throws IOException, InterruptedException {
        long end = range.getOffset() + range.getBytes();
        for (long at = range.getOffset(); at < end; ) {
            CheckpointLease checkpoint =
                    leases.renew(id).checkpoint(); // each chunk renews the lease
            ByteBuffer chunk = ByteBuffer.allocate((int) Math.min(CHUNK_BYTES, end - at));
            checkpoint.read(range.getFile(), at, chunk);
            if (!chunk.flip().hasRemaining()) {
                throw new LynseException(
                        LynseError.invalid("bytes", "the file ends at byte " + at));
            }
            Thread.sleep(rateLimiter.reserve(chunk.remaining()));
            out.send(
                    FilePiece.newBuilder()
                            .setFile(range.getFile())
                            .setOffset(at)
                            .setData(UnsafeByteOperations.unsafeWrap(chunk))
                            .build());
            at += chunk.remaining();
        }
    }

    @Override
    public void keep(HeldCheckpoint request, StreamObserver<HeldCheckpointReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    leases.renew(request.getCheckpointId());
                    return HeldCheckpointReply.getDefaultInstance();
                });
    }

    @Override
    public void release(HeldCheckpoint request, StreamObserver<HeldCheckpointReply> reply) {
        Replies.respond(
                Replies.toleratingCancel(reply),
                () -> {
                    leases.release(request.getCheckpointId());
                    return HeldCheckpointReply.getDefaultInstance();
                });
    }

    private void send(FlowControlledReply<?> out, ResponseWriter writer) {
        executor.execute(
                Context.current()
                        .wrap(() -> {
                            try {
                                writer.run();
                                out.complete();
                            } catch (InterruptedException | InterruptedIOException stopping) {
                                // Otherwise the caller would wait until its deadline.
                                out.fail(
                                        new LynseException(
                                                new LynseError.Unavailable(
                                                        "the node is stopping", RETRY_AFTER),
                                                stopping));
                                Thread.currentThread().interrupt();
                            } catch (IOException disconnected) {
                                // The call was cancelled or its deadline passed.
                            } catch (RuntimeException failure) {
                                out.fail(failure);
                            }
                        }));
    }
}
