package io.lynse.engine;

import static org.assertj.core.api.Assertions.assertThat;

import io.lynse.storage.snapshot.CopyContents;
import io.lynse.storage.snapshot.GivenCheckpoint;
import io.lynse.storage.snapshot.IncomingCopy;
import io.lynse.storage.snapshot.IncomingFiles.Arrival;
import io.lynse.storage.snapshot.IncomingFiles.Missing;
import java.nio.ByteBuffer;
import java.util.Objects;

/** Transfers a snapshot between two engines in one process, chunk by chunk. */
public final class FileCopies {

    private FileCopies() {}

    /** Fetches the missing ranges and returns the number of bytes transferred. */
    public static long fetch(GivenCheckpoint from, IncomingCopy to, int pieceBytes) {
        long carried = 0;
        ByteBuffer piece = ByteBuffer.allocate(pieceBytes);
        for (Missing missing : to.missing()) {
            for (long at = missing.from(), end = at + missing.bytes(); at < end; at += piece.limit()) {
                from.read(missing.file(), at, piece.clear());
                assertThat(to.append(missing.file(), at, piece.flip())).isNotEqualTo(Arrival.DAMAGED);
                carried += piece.limit();
            }
        }
        return carried;
    }

    /** Replaces the data of the receiver with a snapshot of the source. */
    public static CopyContents replace(Engine giver, Engine taker) {
        try (GivenCheckpoint given = giver.storage().give(taker.nodeId()); IncomingCopy copy = taker.storage().incoming()) {
            copy.begin(given.list());
            fetch(given, copy, 100_000);
            CopyContents contents = Objects.requireNonNull(copy.verify(() -> false));
            taker.storage().install(copy);
            return contents;
        }
    }
}
