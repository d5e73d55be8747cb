package io.lynse.shard.snapshot;

import io.lynse.error.LynseError;
import io.lynse.error.LynseException;
import io.lynse.storage.snapshot.CopyContents;
import io.lynse.storage.snapshot.DamagedCheckpointException;
import io.lynse.storage.snapshot.IncomingCopy;
import io.lynse.storage.snapshot.IncomingFiles.Arrival;
import io.lynse.storage.snapshot.IncomingFiles.Missing;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Fetches and verifies another member's snapshot, until it succeeds or is cancelled. After a failure it resumes where it stopped, with exponential backoff while there is no progress. Corrupt files are fetched again, and an expired lease is replaced by one on a newer snapshot. To switch sources, cancel this fetch and start a new one; staged data is reused. */
public final class FileFetch {

    /** The maximum number of bytes requested in one call, under one deadline. */
    public static final long BYTES_AT_ONCE = 64L << 20;

    private static final Logger log = LoggerFactory.getLogger(FileFetch.class);
    private static final Duration PAUSE_LEAST = Duration.ofMillis(500);
    private static final Duration PAUSE_MOST = Duration.ofSeconds(15);

    private final IncomingCopy copy;
    private final Giver giver;
    private volatile boolean cancelled;
    private volatile boolean verifying;
    private volatile String trouble = "";
    private Giver.@Nullable Held begun; // the lease whose manifest the staged data was checked against
    private volatile @Nullable String held;

    /** Aborts a running call. */
    private static final class Cancelled extends RuntimeException {}

    FileFetch(IncomingCopy copy, Giver giver) {
        this.copy = copy;
        this.giver = giver;
    }

    /**
     * Runs the fetch until the snapshot is staged and verified.
     *
     * @return the snapshot's contents, or null if the fetch was cancelled
     */
    @Nullable CopyContents run() throws InterruptedException {
        boolean anew = false;
        Duration pause = PAUSE_LEAST;
        long before = 0;
        while (!cancelled) {
            try {
                CopyContents contents = attempt(anew);
                anew = false;
                if (contents != null) return contents;
                continue; // cancelled
            } catch (DamagedCheckpointException damaged) {
                anew = true;
                begun = null;
                trouble = String.valueOf(damaged.getMessage());
            } catch (LynseException refused) {
                // The lease is gone. A newer snapshot shares most of its files.
                if (refused.error() instanceof LynseError.NotFound) held = null;
                trouble = String.valueOf(refused.getMessage());
            } catch (Cancelled stopped) {
                continue;
            } catch (DamagedPiece damaged) {
                trouble = String.valueOf(damaged.getMessage());
            } catch (RuntimeException failed) { // a local disk error, or an invalid response from the source
                begun = null;
                trouble = String.valueOf(failed.getMessage());
            }
            if (cancelled) break; // a cancelled call is not a failure
            verifying = false;
            boolean came = copy.bytesDone() > before;
            before = copy.bytesDone();
            pause = came ? PAUSE_LEAST : shorter(pause.multipliedBy(2), PAUSE_MOST);
            log.atWarn().addKeyValue("bytes_done", before).addKeyValue("bytes_total", copy.bytesTotal()).log("snapshot fetch failed and will be retried: {}", trouble);
            pause(pause);
        }
        return null;
    }

    private @Nullable CopyContents attempt(boolean anew) {
        Giver.Held now = giver.hold(anew);
        held = now.id();
        if (begun == null || !begun.id().equals(now.id())) copy.begin(now.list()); // reads all staged data
        begun = now;
        for (List<Missing> missing = copy.missing(); !missing.isEmpty(); missing = copy.missing()) {
            if (cancelled) return null;
            giver.fetch(now.id(), atOnce(missing), (file, offset, piece) -> {
                if (cancelled) throw new Cancelled();
                if (copy.append(file, offset, piece) == Arrival.DAMAGED) throw new DamagedPiece(now.list().files().get(file).path());
                trouble = "";
            });
        }
        verifying = true;
        return copy.verify(() -> cancelled);
    }

    /** The file is fetched again after a backoff, because the corruption recurs if the source's disk is at fault. */
    private static final class DamagedPiece extends RuntimeException {
        DamagedPiece(String path) {
            super(path + " failed checksum verification after transfer");
        }
    }

    /** Returns the leading ranges, limited to what one call may request. */
    static List<Missing> atOnce(List<Missing> missing) {
        var some = new ArrayList<Missing>();
        long left = BYTES_AT_ONCE;
        for (Missing each : missing) {
            if (left == 0) break;
            some.add(new Missing(each.file(), each.from(), Math.min(left, each.bytes())));
            left -= some.getLast().bytes();
        }
        return some;
    }

    /** Renews the lease on the source. */
    void keep() {
        String id = held;
        if (id == null) return;
        try {
            giver.keep(id);
        } catch (LynseException told) {
            // Ignored: the next fetch call gets the same error.
        }
    }

    /** Releases the lease on the source. */
    void release() {
        String id = held;
        if (id == null) return;
        try {
            giver.release(id);
        } catch (LynseException told) {
            log.atInfo().log("could not release the snapshot lease; it will expire on the source: {}", told.getMessage());
        }
    }

    /** Asks the fetch to stop. Staged data is kept. */
    synchronized void cancel() {
        cancelled = true;
        notifyAll();
    }

    CatchUpProgress progress() {
        return new CatchUpProgress(verifying ? CatchUpProgress.Phase.VERIFYING : CatchUpProgress.Phase.FETCHING, copy.bytesDone(), copy.bytesTotal(), trouble);
    }

    private static Duration shorter(Duration a, Duration b) {
        return a.compareTo(b) < 0 ? a : b;
    }

    private synchronized void pause(Duration time) throws InterruptedException {
        long until = System.nanoTime() + time.toNanos();
        for (long left = time.toNanos(); !cancelled && left > 0; left = until - System.nanoTime()) wait(left / 1_000_000, (int) (left % 1_000_000));
    }
}
