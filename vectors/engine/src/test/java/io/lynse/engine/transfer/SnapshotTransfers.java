package io.lynse.engine.transfer;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.engine.Engine;
import io.lynse.storage.transfer.IncomingFiles.AppendResult;
import io.lynse.storage.transfer.IncomingFiles.MissingRange;
import io.lynse.storage.transfer.SnapshotContents;
import io.lynse.storage.transfer.SnapshotLease;
import io.lynse.storage.transfer.SnapshotReceiver;

import java.nio.ByteBuffer;
import java.util.Objects;

/** Transfers a snapshot between two engines in one process, chunk by chunk. */
public final class SnapshotTransfers {

    private SnapshotTransfers() {}

    /** Fetches the missing ranges and returns the number of bytes transferred. */
    public static long fetch(SnapshotLease from, SnapshotReceiver to, int chunkBytes) {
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

    /** Replaces the data of the receiver with a snapshot of the source. */
    public static SnapshotContents replace(Engine source, Engine receiver) {
        try (SnapshotLease lease = source.storage().leaseSnapshot(receiver.nodeId());
                SnapshotReceiver incoming = receiver.storage().snapshotReceiver()) {
            incoming.begin(lease.manifest());
            fetch(lease, incoming, 100_000);
            SnapshotContents contents = Objects.requireNonNull(incoming.verify(() -> false));
            receiver.storage().install(incoming);
            return contents;
        }
    }
}
