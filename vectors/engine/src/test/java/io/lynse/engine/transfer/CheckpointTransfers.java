package io.lynse.engine.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.storage.transfer.CheckpointContents;
import io.lynse.storage.transfer.CheckpointLease;
import io.lynse.storage.transfer.CheckpointReceiver;
import io.lynse.storage.transfer.IncomingFiles.AppendResult;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;

import java.nio.ByteBuffer;
import java.util.Objects;

/** Transfers a checkpoint between two engines in one process, chunk by chunk. */
public final class CheckpointTransfers {

    private CheckpointTransfers() {}

    /** Fetches the missing ranges and returns the number of bytes transferred. */
    public static long fetch(CheckpointLease from, CheckpointReceiver to, int chunkBytes) {
        long transferred = 0;
        ByteBuffer chunk = ByteBuffer.allocate(chunkBytes);
        for (MissingRange missing : to.missing()) {
            for (long at = missing.from(), end = at + missing.bytes();
                    at < end;
                    at += chunk.limit()) {
                from.read(missing.file(), at, chunk.clear());
                assertThat(to.append(missing.file(), at, chunk.flip()))
                        .isNotEqualTo(AppendResult.CORRUPT);
                transferred += chunk.limit();
            }
        }
        return transferred;
    }

    /** Replaces the data of the receiver with a checkpoint of the source. */
    public static CheckpointContents replace(Engine source, Engine receiver) {
        try (CheckpointLease lease = source.storage().leaseCheckpoint(receiver.nodeId());
                CheckpointReceiver incoming = receiver.storage().checkpointReceiver()) {
            incoming.begin(lease.manifest());
            fetch(lease, incoming, 100_000);
            CheckpointContents contents = Objects.requireNonNull(incoming.verify(() -> false));
            receiver.storage().install(incoming);
            return contents;
        }
    }
}
