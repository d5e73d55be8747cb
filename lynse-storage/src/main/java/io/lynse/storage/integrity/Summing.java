package io.lynse.storage.integrity;

import io.lynse.model.Lsn;
import io.lynse.storage.dataset.Dataset;
import io.lynse.storage.dataset.StateSum;
import io.lynse.storage.resource.TaskGroup;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Computes the checksum of all rows at one LSN while later entries are applied. The apply thread retains a view between
 * two entries, and the process's checksum thread reads it. If several views are waiting, as during catch-up, only the
 * latest is used.
 */
public final class Summing implements AutoCloseable {

    private record Taken(Lsn lsn, Dataset.ChecksumView view) implements AutoCloseable {
        @Override
        public void close() {
            view.close();
        }
    }

    private final Dataset dataset;
    private final TaskGroup tasks;
    private final AtomicReference<@Nullable Taken> next = new AtomicReference<>();
    private volatile @Nullable SumListener listener;

    public Summing(Dataset dataset, TaskGroup tasks) {
        this.dataset = dataset;
        this.tasks = tasks;
    }

    /** Sets the listener. No checksums are computed without one. */
    public void tell(SumListener member) {
        listener = member;
    }

    /** Captures read views for a checksum. Called on the apply thread between two entries. If any collection is unavailable, this LSN gets no checksum. */
    public void take(Lsn lsn) {
        if (listener == null) return;
        Dataset.ChecksumView view = dataset.checksumView();
        if (view == null) return;
        Taken overtaken = next.getAndSet(new Taken(lsn, view));
        if (overtaken != null) overtaken.close(); // a task is already queued and will find the newer capture
        else if (!tasks.execute(this::sumUp)) discardWaiting();
    }

    private void sumUp() {
        SumListener told = listener;
        try (Taken taken = next.getAndSet(null)) {
            if (taken == null || told == null) return;
            StateSum sum = taken.view.compute();
            if (sum != null) told.summed(taken.lsn, sum);
        }
    }

    private void discardWaiting() {
        Taken waiting = next.getAndSet(null);
        if (waiting != null) waiting.close();
    }

    /** Stops accepting work. A running computation keeps its views until it ends, and its result is discarded. */
    @Override
    public void close() {
        listener = null;
        tasks.close();
        discardWaiting();
    }
}
