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

    /** Until somebody listens nothing is summed up. */
    public void tell(SumListener member) {
        listener = member;
    }

    /** On the applying thread, between two entries. A collection that answers nothing has no sum, and so the state has none. */
    public void take(Lsn lsn) {
        if (listener == null) return;
        Dataset.ChecksumView view = dataset.checksumView();
        if (view == null) return;
        Taken overtaken = next.getAndSet(new Taken(lsn, view));
        if (overtaken != null) overtaken.close(); // the thread is to come for it, and finds the later one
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

    /** Takes nothing more. A sum under way keeps what it uses until it ends, and is told to nobody. */
    @Override
    public void close() {
        listener = null;
        tasks.close();
        discardWaiting();
    }
}
